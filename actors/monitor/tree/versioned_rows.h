// One command's view of the monitor's rows: when it commits, each former value of a versioned row
// moves to history, and quotas are charged for what it changed (quotas.h).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "actors/lock/lock_machine.h"
#include "actors/monitor/rows/rows.h"
#include "messages/cluster/requester.h"

namespace dfs {

class TreeLeases;
struct InodeChange;
struct JoinedPack;

// Who asked for the command. The cluster itself may do anything; who cannot be read may do nothing.
Requester requester_in(const Command& command);

struct QuotaCredit {
  Ino directory = 0;
  uint32_t uid = 0;
  int64_t bytes = 0;
  bool unlimited = false;
};

class VersionedRows : public PendingRows {
 public:
  // `voters`: of the heads, as of this command. `lock`: who holds what; null: nobody anything.
  // `level`: HeadsRow::level. `leases`: as before this command; null: no mount gets one.
  VersionedRows(Table& table, const Command& command, uint32_t voters = 1,
                const lock::LockMachine* lock = nullptr, uint32_t level = 0,
                const TreeLeases* leases = nullptr)
      : PendingRows(table, command, voters, kLogActor),
        requester_(requester_in(command)),
        lock_(lock),
        level_(level),
        leases_(leases) {}

  // Changes of this command. A versioned row's since and since_ms are set here.
  template <Fielded R>
  void put(const std::string& key, R row) {
    if constexpr (std::is_same_v<R, InodeRow>) {
      if (row.links == 0) return amend(key, stamped(std::move(row)));  // it has no history
    }
    if constexpr (std::is_same_v<R, EntryRow>) {
      if (has_steps()) placed_.emplace_back(row.ino, key);
    }
    note_end<R>(key, command_.index, command_.time_ms);
    PendingRows::put(key, stamped(std::move(row)));
  }
  // A row that is new, by the rules of its key: nothing needs to be read first.
  template <Fielded R>
  void insert(const std::string& key, R row) {
    note_end<R>(key, command_.index, command_.time_ms);
    PendingRows::insert(key, stamped(std::move(row)));
  }
  template <Fielded R>
  void erase(const std::string& key) {
    note_end<R>(key, command_.index, command_.time_ms);
    PendingRows::erase(key);
  }
  // Erases a row that really ended earlier, with the removed directory that is its orphan.
  template <Fielded R>
  void erase_with(const OrphanRow& orphan, const std::string& key) {
    note_end<R>(key, orphan.ended, orphan.ended_ms);
    if constexpr (R::kVersioned) counted_with(orphan, key);
    PendingRows::erase(key);
  }

  // The file gets new content with this command.
  void date_content(InodeRow& file) const;
  // This command makes a new version of the row. The time of its content stays.
  void date_version(InodeRow& inode) const;
  // A client changes the inode with this command. Call it before amend().
  void note_writer(InodeRow& inode) const;

  // Changes or erases the present version of an inode. History gets nothing.
  void amend(const std::string& key, const InodeRow& row) { PendingRows::put(key, row); }
  void discard(const std::string& key) { PendingRows::erase(key); }
  // After put() or erase(): the former value keeps its objects by itself (former_content.h).
  void let_former_hold(const std::string& key) { ends_.at(key).holds = true; }
  // After put() or erase(): quotas counted the former value as a part of this removed tree.
  void counted_with(const OrphanRow& orphan, const std::string& key) {
    ends_.at(key).removed = orphan.ended;
    ends_.at(key).quotas = orphan.quotas;
  }

  // A command may make several changes of one file, each in a step. History then gets only the
  // version from before the first step that ends one. `stamp_ms` is the time that inodes get.
  void begin_step(int64_t stamp_ms, Ino new_ino = 0);
  Result<void> end_step();
  bool has_steps() const { return stamp_ms_ != 0; }
  int64_t stamp_ms() const { return has_steps() ? stamp_ms_ : time_ms(); }
  Ino take_new_ino() { return std::exchange(new_ino_, 0); }  // 0: the step names none
  bool ends_version(const std::string& key) const { return ends_.contains(key); }
  // The steps so far have amended the present version after all.
  void keep_version(const std::string& key) { ends_.erase(key); }
  // An earlier step gave the inode its content. History will not keep those objects alive.
  bool has_new_content(const std::string& key) const;

  // The table has other changes of the same log entry, with so many events (joined_entry.h).
  // History gets no value that they have made.
  void follow_changes(uint32_t events) {
    follows_ = true;
    number_events_from(events);
  }
  // The pack that came with the joined changes (content/joined_pack.h), or null.
  void set_joined_pack(JoinedPack* pack) { joined_pack_ = pack; }
  JoinedPack* joined_pack() const { return joined_pack_; }

  // Adds an event that tells of this command's change, and on whose behalf it was.
  void note(std::string topic, std::map<std::string, std::string> fields);
  // The events of this command are this user's own too (audiences.h).
  void involve(uint32_t uid) { involved_.push_back(uid); }

  // On whose behalf the command is: its rights decide whether it may.
  const Requester& requester() const { return requester_; }
  void act_as(Requester who) { requester_ = std::move(who); }  // from now on
  // The mount whose change the command applies from now on.
  void act_from(const ChangeOrigin& origin, bool is_late) {
    origin_ = origin;
    is_late_ = is_late;
  }
  const ChangeOrigin* late_origin() const { return is_late_ ? &origin_ : nullptr; }
  // For the rest of a command that has checked the rights by its own rules.
  void act_with_all_rights();
  // So many bytes lie in this directory, which the command removes. Quotas count them until they
  // are pruned, but they must not make the command fail.
  void credit_quotas(const InodeRow& directory, uint64_t bytes) {
    credit_ = {directory.parent, directory.uid, static_cast<int64_t>(bytes)};
  }
  // Quotas count what the command changes, but do not refuse it.
  void waive_quotas() { credit_.unlimited = true; }
  const lock::LockMachine* lock_machine() const { return lock_; }
  const TreeLeases* leases() const { return leases_; }
  uint32_t level() const { return level_; }
  bool knows_open_files() const { return level_ >= kOpenFilesLevel; }

  // What follows from the changes: files know their directory, and quotas and tallies are charged.
  Result<void> settle() override;

 protected:
  void ending(const std::string& key, std::string before, Batch& batch) override;

 private:
  struct End {
    LogIndex index = 0;
    int64_t time_ms = 0;
    std::vector<Ino> quotas = {};  // of a pruned row: OrphanRow::quotas
    LogIndex removed = 0;          // likewise: OrphanRow::ended
    bool holds = false;
    std::optional<std::string> amended = {};  // the version that ends, if a step had amended it
  };
  using Placed = std::vector<std::pair<Ino, std::string>>;  // inodes, and the keys of their entries
  Placed placed_entries() const;
  Result<void> set_parents(const Placed& placed);
  using InodeChanges = std::vector<InodeChange>;
  Result<InodeChanges> inode_changes() const;
  void drop_retentions(const InodeChanges& changes);
  Result<void> index_shares(const InodeChanges& changes);
  Result<void> charge_quotas(const InodeChanges& changes);
  Result<void> keep_tallies(const InodeChanges& changes);
  template <Fielded R>
  R stamped(R row) const {
    if constexpr (std::is_same_v<R, InodeRow>) {
      date_version(row);
      row.changed_ms = stamp_ms_;
      row.unfinished = false;
    } else if constexpr (R::kVersioned) {
      row.since = command_.index;
      row.since_ms = command_.time_ms;
    }
    return row;
  }
  template <Fielded R>
  void note_end(const std::string& key, LogIndex index, int64_t time_ms) {
    if constexpr (R::kVersioned) {
      if (!has_steps()) {
        ends_.insert_or_assign(key, End{index, time_ms});
      } else if (!ends_.contains(key)) {
        ends_.emplace(key, End{.index = index, .time_ms = time_ms, .amended = changed_value(key)});
      }
    }
  }

  Requester requester_;
  ChangeOrigin origin_;
  bool is_late_ = false;
  std::vector<uint32_t> involved_;
  QuotaCredit credit_;
  const lock::LockMachine* const lock_;
  const uint32_t level_;
  const TreeLeases* const leases_;
  std::map<std::string, End, std::less<>> ends_;  // of the former values of versioned rows
  bool follows_ = false;
  JoinedPack* joined_pack_ = nullptr;
  int64_t stamp_ms_ = 0;
  Ino new_ino_ = 0;
  Placed placed_;             // by this step
  int64_t forgotten_ms_ = 0;  // up to there history was gone through
};

}  // namespace dfs
