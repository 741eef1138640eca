// Takes a head that was started with --restore through its restore, to a cluster that works again
// (actors/archive/README.md). After an interruption it may simply be run again. On a cluster that
// works, it repeats the check of the files.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "actors/client/assembly.h"
#include "actors/client/client.h"
#include "actors/client/fsck.h"
#include "messages/cluster/backup.h"

namespace dfs {

struct RestoreOptions {
  uint32_t nodes = 0;  // wait until so many storage nodes have reported
  bool dry_run = false;
  std::string confirm = {};  // RestoreHeads::confirm
  // These are called on the client's thread.
  std::function<void(const std::string& phase)> progress = {};
  std::function<void(const RestoreState&)> loaded = {};  // or planned
  // A file in /lost+found, and the path that its writer gave it.
  std::function<void(const std::string& path, const std::string& written_to)> found = {};
  std::function<void(const std::string& path)> missing = {};  // a file that lacks blocks
  // The same for a former version in a bucket, and for what only history or a snapshot keeps.
  std::function<void(const FsckFinding&)> missing_former = {};
  // A file in /lost+found that lacks blocks, such as the rest of an upload that failed.
  std::function<void(const std::string& path, const std::string& why)> incomplete = {};
};

struct RestoreSummary {
  RestoreState state;
  uint64_t files = 0;    // that were checked
  uint64_t missing = 0;  // with `missing_former`
  uint64_t found = 0;
  uint64_t unplaceable = 0;  // unknown objects that could not become files; their blocks stay
  uint64_t missing_former = 0;
  uint64_t moved = 0;  // objects and members of packs that were found in another place
  std::vector<LeftObject> left = {};  // names the unplaceable ones
  uint64_t incomplete = 0;            // of the found files
};

Task<Result<RestoreSummary>> restore_heads(Client& client, RestoreOptions options);

}  // namespace dfs
