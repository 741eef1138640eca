// What a replica does about disks that are full: its own, and those of the others.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <utility>

#include "actors/replica/table_health.h"

namespace dfs {

class ReplicaSpace {
 public:
  // `measured` is called after each look at the disk.
  ReplicaSpace(ReplicaTools& tools, const ReplicaSeat& seat, AppliedState& applied,
               const Installation& installation, const TableHealth& health,
               std::function<void()> measured)
      : tools_(tools),
        seat_(seat),
        applied_(applied),
        installation_(installation),
        health_(health),
        measured_(std::move(measured)) {}

  // Measures now, and again and again while the replica runs.
  void watch();
  void measure();
  void count_written(uint64_t bytes);
  void tell_room();  // to the core

  // Whether the last attempt to save entries, or to flush the table, found no space.
  bool log_full() const { return log_full_; }
  bool table_full() const { return table_full_; }
  void set_log_full(bool full) { log_full_ = full; }
  void set_table_full(bool full) { table_full_ = full; }
  void table_removed() { table_use_ = TableUse(); }

  bool is_known() const { return space_.total_bytes != 0; }
  bool tight() const { return tight_; }  // there is less than settings.room_bytes
  raft::Room room() const;
  uint64_t room_of_majority() const;
  uint64_t room_of_all() const;
  // What the table and the log together may still take, if the log were empty.
  uint64_t room_with_log() const;
  uint64_t share_of_log() const;  // the bytes that the log may keep
  bool fits_only_without_table(uint64_t snapshot_bytes) const;
  // Why a command cannot be taken: a majority has no room for it, or this member's log and table
  // have none for anything. `flush_wanted`: the table holds as much in memory as it may.
  Result<void> room_for(const Command& command, bool flush_wanted) const;

  // As in replica.h.
  bool is_filled_by_rows() const;
  uint32_t reserve_percent() const;

 private:
  void looked_at(const DiskSpace& found);
  std::optional<uint64_t> told_room(MemberId id) const;  // to the leader, by another member
  uint64_t least_room() const;
  uint64_t reserve_bytes() const;
  uint64_t usable_bytes() const;

  ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  AppliedState& applied_;
  const Installation& installation_;
  const TableHealth& health_;
  const std::function<void()> measured_;

  DiskSpace space_;     // as seen last; zeros: never
  TableUse table_use_;  // as seen last
  bool tight_ = false;
  bool log_full_ = false;
  bool table_full_ = false;
  bool measuring_ = false;
  bool has_reserve_ = false;
  raft::Time free_again_{};           // Disk::free_removed() is not called before
  raft::Time reserve_helps_until_{};  // it was released a moment before
  raft::Time gives_way_until_{};      // changes without room wait, and are not refused
  uint64_t unmeasured_ = 0;           // bytes of entries and rows since `space_` was seen
  uint64_t unmeasured_max_ = UINT64_MAX;
};

}  // namespace dfs
