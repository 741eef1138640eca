#include "actors/monitor/rows/tree_leases.h"

#include <algorithm>

namespace dfs {

std::string lease_key(MountId mount, Ino ino) {
  std::string key = keys::with_u64(keys::kLease, mount);
  append_u64(key, ino);
  return key;
}

bool LeaseRow::has_room_in(std::string_view quota) const {
  return std::ranges::any_of(quotas, [&](const Blob& key) { return key.bytes == quota; });
}

bool has_room_for_queues(const QuotaRow& quota, size_t queues) {
  const auto fits = [&](int64_t used, uint64_t each, uint64_t limit) {
    return limit == 0 || static_cast<uint64_t>(std::max<int64_t>(used, 0)) + queues * each <= limit;
  };
  return fits(quota.bytes, kQueueRoomBytes, quota.bytes_max) &&
         fits(quota.files, kQueueRoomFiles, quota.files_max);
}

Result<std::vector<CachedName>> way_to(Rows& rows, Ino directory) {
  std::vector<CachedName> way;
  for (Ino at = directory; at != kRootIno; at = way.back().directory) {
    DFS_VALUE(auto inode, rows.get<InodeRow>(keys::inode(at)));
    if (!inode || way.size() == kLeaseDepthMax) {
      return Error{Code::invalid, "the directory is gone, or more than 64 names below the root"};
    }
    way.push_back({inode->parent, std::move(inode->name), at});
  }
  std::ranges::reverse(way);
  return way;
}

Result<void> TreeLeases::load(Table& table) {
  *this = {};
  const std::string prefix(1, keys::kLease);
  Result<void> decoded;
  DFS_CHECK(table.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    decoded = set(key, std::string(value));
    return decoded.ok();
  }));
  return decoded;
}

Result<void> TreeLeases::note(const Batch& changed_rows) {
  for (const auto& [key, row] : changed_rows.changes()) DFS_CHECK(set(key, row));
  return {};
}

Result<void> TreeLeases::set(std::string_view key, const std::optional<std::string>& row) {
  const MountId mount = read_u64(key, 1);
  const Ino ino = read_u64(key, 1 + sizeof mount);
  if (const auto former = all_.extract({mount, ino})) {
    on_.erase({ino, mount});
    for (const CachedName& step : former.mapped().way) below_.erase({step.directory, mount, ino});
  }
  if (!row) return {};
  DFS_VALUE(LeaseRow lease, decode<LeaseRow>(*row));
  on_.emplace(ino, mount);
  for (const CachedName& step : lease.way) below_.emplace(step.directory, mount, ino);
  all_[{mount, ino}] = {std::move(lease), mount, ino};
  return {};
}

const TreeLease* TreeLeases::find(MountId mount, Ino ino) const {
  const auto found = all_.find({mount, ino});
  return found == all_.end() ? nullptr : &found->second;
}

TreeLeases::Found TreeLeases::of_mount(MountId mount) const {
  Found found;
  for (auto at = all_.lower_bound({mount, 0}); at != all_.end() && at->first.first == mount; ++at) {
    found.push_back(&at->second);
  }
  return found;
}

TreeLeases::Found TreeLeases::on(Ino ino) const {
  Found found;
  for (auto at = on_.lower_bound({ino, 0}); at != on_.end() && at->first == ino; ++at) {
    found.push_back(find(at->second, ino));
  }
  return found;
}

TreeLeases::Found TreeLeases::below(Ino directory) const {
  Found found;
  for (auto at = below_.lower_bound({directory, 0, 0}); at != below_.end(); ++at) {
    const auto& [above, mount, ino] = *at;
    if (above != directory) break;
    found.push_back(find(mount, ino));
  }
  return found;
}

TreeLeases::Found TreeLeases::with_room_in(std::string_view quota) const {
  Found found;
  for (const auto& [key, lease] : all_) {
    if (lease.has_room_in(quota)) found.push_back(&lease);
  }
  return found;
}

bool TreeLeases::leaves_room(std::string_view key, const QuotaRow& quota, MountId mount,
                             size_t own) const {
  if (has_room_for_queues(quota, size() + own)) return true;  // needs no search
  std::set<MountId> others;
  for (const TreeLease* lease : with_room_in(key)) others.insert(lease->mount);
  others.erase(mount);
  return has_room_for_queues(quota, others.size() + own);
}

bool TreeLeases::excludes(MountId mount, LeaseKind kind, Ino directory,
                          const std::vector<CachedName>& way) const {
  const auto any_in_the_way = [&](const Found& leases) {
    return std::ranges::any_of(leases, [&](const TreeLease* other) {
      return other->mount != mount && (kind == LeaseKind::write || other->kind == LeaseKind::write);
    });
  };
  const auto is_taken = [&](const CachedName& step) { return any_in_the_way(on(step.directory)); };
  return any_in_the_way(on(directory)) || any_in_the_way(below(directory)) ||
         std::ranges::any_of(way, is_taken);
}

}  // namespace dfs
