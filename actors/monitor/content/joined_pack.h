// The pack of a log entry with joined changes (packs.md). The entry makes all its members first.
// Each change may then take the member of its path. At the end, the other members die.
#pragma once

#include <map>
#include <string>

#include "actors/monitor/content/file_target.h"
#include "actors/monitor/rows/commands.h"
#include "messages/doors/packs.h"

namespace dfs {

struct JoinedPack {
  std::map<std::string, FileContent> contents;  // by path
  PoolId pool = 0;
};

// Operations, on VersionedRows::joined_pack().
Result<Done> open_joined_pack(VersionedRows& rows, const CommitPack& request);
Result<Done> close_joined_pack(VersionedRows& rows, const CommitPack& request);

// The member that the entry has for the path of `request`; else the content of `request` itself.
Result<FileContent> content_for(VersionedRows& rows, const CommitFile& request);

}  // namespace dfs
