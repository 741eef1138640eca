// The leases of mounts (messages/doors/leases.h): their rows, and an index of them in memory. Each
// head has the index, so followers and new leaders know all leases.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "actors/monitor/rows/rows.h"
#include "messages/doors/leases.h"

namespace dfs {

struct LeaseRow {
  static constexpr bool kVersioned = false;
  LeaseKind kind = LeaseKind::none;
  LogIndex since = 0;
  LogIndex stamp = 0;
  uint64_t epoch = 0;                // LeaseHolder::epoch
  std::vector<CachedName> way = {};  // empty for a lease on locks
  // Of its allowance (mounts/allowances.h).
  std::vector<uint32_t> owners = {};
  std::vector<Blob> quotas = {};  // the keys of those that have set room aside
  DFS_FIELDS(kind, since, stamp, epoch, way, owners, quotas)

  bool has_allowance() const { return !owners.empty(); }
  bool has_room_in(std::string_view quota) const;
};
std::string lease_key(MountId mount, Ino ino);

// The room of one queue. A mount has one, so all its leases share this room.
inline constexpr uint64_t kQueueRoomBytes = 8 << 20;
inline constexpr uint64_t kQueueRoomFiles = 1024;
bool has_room_for_queues(const QuotaRow& quota, size_t queues);

// The names from the root to a directory. `invalid` if there are more than kLeaseDepthMax.
Result<std::vector<CachedName>> way_to(Rows& rows, Ino directory);

struct TreeLease : LeaseRow {
  Lease lease() const { return {ino, kind, since, stamp}; }
  MountId mount = 0;
  Ino ino = 0;
};

class TreeLeases {
 public:
  using Found = std::vector<const TreeLease*>;  // good until the next change

  Result<void> load(Table& table);
  Result<void> note(const Batch& changed_rows);

  bool empty() const { return all_.empty(); }
  size_t size() const { return all_.size(); }
  const TreeLease* find(MountId mount, Ino ino) const;
  Found of_mount(MountId mount) const;
  Found on(Ino ino) const;
  Found below(Ino directory) const;  // without those on the directory itself
  Found with_room_in(std::string_view quota) const;
  // Whether the quota has room for the queues of all its other holders, and for `own` queues.
  bool leaves_room(std::string_view key, const QuotaRow& quota, MountId mount, size_t own) const;
  const auto& all() const { return all_; }

  // Whether another mount has a lease that excludes this one.
  bool excludes(MountId mount, LeaseKind kind, Ino directory,
                const std::vector<CachedName>& way) const;

 private:
  Result<void> set(std::string_view key, const std::optional<std::string>& row);

  std::map<std::pair<MountId, Ino>, TreeLease> all_;
  std::set<std::pair<Ino, MountId>> on_;
  std::set<std::tuple<Ino, MountId, Ino>> below_;  // by each directory on their way
};

}  // namespace dfs
