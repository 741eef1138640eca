// Keeps the log short: flushes the table, then cuts the entries that nobody needs any more.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include "actors/replica/catch_up.h"
#include "actors/replica/space.h"

namespace dfs {

class LogTrimmer {
 public:
  LogTrimmer(ReplicaTools& tools, const ReplicaSeat& seat, AppliedState& applied,
             const Installation& installation, TableHealth& health, ReplicaSpace& space,
             const SnapshotSource& source, const CatchUp& catch_up)
      : tools_(tools),
        seat_(seat),
        applied_(applied),
        installation_(installation),
        health_(health),
        space_(space),
        source_(source),
        catch_up_(catch_up),
        log_kept_(tools.settings.log_bytes_kept),
        trim_at_(tools.settings.log_bytes_kept) {}

  // Begins to flush and to cut, if that is due.
  void trim();
  // Adapts the length of the log to the free space.
  void fit_log();
  // The log has grown for a member that no longer needs it.
  void return_to_usual_length() { trim_at_ = log_kept_; }
  void keep_log_after(LogReader reader, std::optional<LogIndex> index) {  // see replica.h
    lent_after_[reader] = index;
  }

  // The table holds as much in memory as it may.
  bool flush_wanted() const { return flush_wanted_; }
  void set_flush_wanted(bool wanted) { flush_wanted_ = wanted; }
  bool flushing() const { return flushing_; }

 private:
  void flushed(Result<void> outcome, LogIndex index);
  void cut_log();
  LogIndex log_needed_from() const;

  ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  AppliedState& applied_;
  const Installation& installation_;
  TableHealth& health_;
  ReplicaSpace& space_;
  const SnapshotSource& source_;
  const CatchUp& catch_up_;
  uint64_t log_kept_;  // settings.log_bytes_kept, or less when the disk is small or nearly full
  uint64_t trim_at_;   // bytes of log above which it is cut
  std::map<LogReader, std::optional<LogIndex>> lent_after_;
  bool flushing_ = false;
  bool flush_wanted_ = false;
  raft::Time flush_after_{};  // not again before, when there was no space
};

}  // namespace dfs
