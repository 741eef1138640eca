// How far a member has known its log to be committed. The table reaches the disk late, so without
// this a restarted member would let a leader from the past cut committed entries (timelines.md).
#pragma once

#include <optional>
#include <string>

#include "actors/replica/seat.h"

namespace dfs {

// The file of the disk probe has the hint, so each probe makes it durable.
inline constexpr const char* kProbeFile = "/probe";

struct CommittedEntry {
  LogIndex index = 0;
  uint64_t term = 0;
};
// It blocks: pool. `directory` is that of the log. Nothing if the hint does not check out.
std::optional<CommittedEntry> read_commit_hint(Disk& disk, const std::string& directory);

class CommitHint {
 public:
  static constexpr Duration kPause = std::chrono::milliseconds(100);  // between two writes

  CommitHint(ReplicaTools& tools, const ReplicaSeat& seat) : tools_(tools), seat_(seat) {}

  // Writes the hint if the commit has moved. It does not sync, and a failure does no harm.
  void tend();

 private:
  ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  LogIndex written_ = 0;
  bool pauses_ = false;
};

}  // namespace dfs
