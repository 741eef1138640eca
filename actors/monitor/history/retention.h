// For how long the content of former versions is kept where a directory says so. What a name stood
// for, sizes and attributes are kept for as long as everywhere, and so is told also when the
// content is gone.
//
// Former versions are judged in their order, each once it may be too old for the shortest retention
// of any directory: its content is forgotten, or held (former_content.h) and looked at again when
// its own time has come.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "actors/monitor/history/former_content.h"
#include "actors/monitor/history/snapshots.h"
#include "actors/monitor/rows/commands.h"

namespace dfs {

// The shortest of all; nothing when no directory has one.
Result<std::optional<int64_t>> shortest_retention(Rows& rows);

// How far former versions were judged, and are to be; `until` is before `from` when all were.
struct Unjudged {
  std::string from;
  std::string until;
};
Result<Unjudged> unjudged_contents(Rows& rows, const KeptRow& kept, int64_t now_ms);

class ContentExpiry {
 public:
  ContentExpiry(VersionedRows& rows, Pins& pins, FormerContent& contents, int64_t now_ms)
      : rows_(rows), pins_(pins), contents_(contents), now_ms_(now_ms) {}

  // Judges at most `limit` versions and moves `kept` on.
  Result<Pruned> run(KeptRow& kept, uint32_t limit);

 private:
  Result<void> judge(const std::string& history);
  Result<int64_t> retention_for(Ino directory, LogIndex ended);

  VersionedRows& rows_;
  Pins& pins_;
  FormerContent& contents_;
  const int64_t now_ms_;
  std::map<Ino, int64_t> retentions_;  // of directories that are there
};

}  // namespace dfs
