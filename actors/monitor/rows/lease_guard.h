// Finds the leases that are in the way of one request. The guard stands between an operation and
// the table, and looks at the rows that the operation reads and changes. So operations need no code
// for leases, and none can forget the check.
//
// - Each way into a tree reads the inode or an entry of its top directory. That meets a write
// lease.
// - A change of an inode or entry meets each lease at or above it.
// - A new name or new rights of a directory meet each lease below it, even the requester's own.
// - A quota that grows into the room of allowances meets their leases, even the requester's own.
// - A look at the locks of a file meets the lease on them.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <vector>

#include "actors/monitor/rows/tree_leases.h"

namespace dfs {

struct LeaseConflict {
  MountId mount = 0;
  Ino ino = 0;
  bool keeps_read = false;  // the request only reads
  bool is_own = false;      // the holder itself has sent the request
  Ino top = 0;              // the request needs everything below this inode
};
Error lease_in_the_way();

class LeaseGuard final : public Table {
 public:
  LeaseGuard(Table& table, const TreeLeases& leases) : table_(table), leases_(leases) {}

  static LeaseGuard* of(Rows& rows);  // null if no mount has a lease
  // The request depends on all below the directory, but does not read it.
  static void note_whole_tree(Rows& rows, Ino directory);
  // A quota or a bucket moves to this path. The holder of a write lease above it cannot foresee
  // their refusals, even if it sends the request.
  static void note_new_rules(Rows& rows, const std::string& path);

  void spare(const LeaseHolder& holder) { holder_ = holder; }
  void spare_all() { spares_all_ = true; }
  // For a command of the leader. It tells no client what it reads, and it prunes removed trees.
  void heed_only_changes() { only_changes_ = true; }
  // For a batch. It uses the room that its own leases have set aside.
  void use_own_room() { uses_own_room_ = true; }
  // The table must not have these changes yet.
  Result<void> note_changes(const Batch& batch);
  std::vector<LeaseConflict> conflicts() const;

  Result<std::optional<std::string>> get(std::string_view key) override;
  Result<Values> get_many(const std::vector<std::string>& keys) override;
  Result<void> scan(std::string_view from, std::string_view until, const Visit& visit) override;
  Result<void> write(const Batch&, Durability) override { return only_reads(); }
  Result<void> flush() override { return only_reads(); }
  Result<std::optional<std::string>> checkpoint(Disk&, const std::string&,
                                                std::string_view) override {
    return only_reads();
  }
  Result<void> restore(Disk&, const std::string&) override { return only_reads(); }

 private:
  struct Meeting {
    bool changes = false;
    bool moves_way = false;
    Ino top = 0;
  };
  static Error only_reads() { return {Code::unsupported, "an operation only reads the table"}; }
  bool is_own(const TreeLease& lease) const;
  void meet(const TreeLease& lease, Meeting how);
  void note_read(std::string_view key);
  Result<void> note_inode(Ino ino, const std::optional<std::string>& after);
  Result<void> note_entry(const std::string& key);
  Result<void> note_quota(const std::string& key, const std::string& row_after);
  Result<void> note_change_in(Ino directory);
  void note_new_way(const TreeLeases::Found& leases, Ino top);

  Table& table_;
  const TreeLeases& leases_;
  LeaseHolder holder_;
  bool spares_all_ = false;
  bool only_changes_ = false;
  bool uses_own_room_ = false;
  std::map<std::pair<MountId, Ino>, Meeting> met_;
  std::set<Ino> climbed_;
};

// The rows for one question. They have a guard if any mount has a lease.
struct GuardedRows {
  GuardedRows(Rows& plain, const TreeLeases& leases)
      : guard(plain.table(), leases), rows(leases.empty() ? plain.table() : guard) {}
  LeaseGuard guard;
  Rows rows;
};

}  // namespace dfs
