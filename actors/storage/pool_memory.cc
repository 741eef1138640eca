#include "actors/storage/pool_memory.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>

#include "messages/encoding/crc32c.h"

namespace dfs::storage {

namespace {

constexpr const char* kPoolsFile = "/pools";
constexpr Duration kPoolsRetry = std::chrono::seconds(5);

// The checksum is apart from the list, so that it also fits when a later version has more fields.
struct PoolsFile {
  Blob list;
  uint32_t crc32c = 0;
  DFS_FIELDS(list, crc32c)
};

std::string pools_file_of(const std::vector<PoolHint>& pools) {
  const std::string list = encode(HintList{{}, pools});
  return encode(PoolsFile{Blob{list}, crc32c(list)});
}

Result<HintList> list_in(std::string_view bytes) {
  DFS_VALUE(const PoolsFile file, decode<PoolsFile>(bytes));
  if (crc32c(file.list.bytes) != file.crc32c) return Error{Code::corrupt, "wrong checksum"};
  return decode<HintList>(file.list.bytes);
}

}  // namespace

// A head that is being rebuilt makes up groups, and gives them no members.
std::vector<PoolHint> remembered_pools(const std::vector<PoolHint>& before, const ClusterMap& map,
                                       const std::vector<GroupId>& held) {
  std::map<PoolId, std::vector<GroupId>> groups;
  std::set<GroupId> forgotten(held.begin(), held.end());
  for (const GroupView& group : map.groups) {
    if (group.members.empty()) continue;
    groups[group.pool].push_back(group.group);
    forgotten.erase(group.group);
  }
  if (groups.empty()) return before;
  std::vector<PoolHint> pools;
  for (const PoolView& pool : map.pools) {
    if (groups.contains(pool.id)) pools.push_back({pool, std::move(groups[pool.id])});
  }
  for (PoolHint hint : before) {
    std::erase_if(hint.groups, [&](GroupId group) { return !forgotten.contains(group); });
    if (!hint.groups.empty() && pools.size() < kBatchMax) pools.push_back(std::move(hint));
  }
  return pools;
}

void PoolMemory::map_changed() {
  is_stale_ = true;
  news_.notify();
}

std::vector<PoolHint> PoolMemory::hints() const {
  const std::vector<GroupId> groups = store_.groups();
  const std::set<GroupId> held(groups.begin(), groups.end());
  std::vector<PoolHint> hints = pools_;
  for (PoolHint& hint : hints) {
    std::erase_if(hint.groups, [&](GroupId group) { return !held.contains(group); });
  }
  return hints;
}

Task<void> PoolMemory::keep() {
  DFS_AWAIT(load());
  while (true) {
    while (!std::exchange(is_stale_, false)) DFS_AWAIT(news_.wait());
    pools_ = remembered_pools(pools_, membership_.map(), store_.groups());
    const std::string bytes = pools_file_of(pools_);
    if (pools_.empty() || bytes == saved_) continue;
    const Result<void> saved = DFS_AWAIT(save(bytes));
    if (saved) {
      saved_ = bytes;
      continue;
    }
    bus_.log(Level::debug, "pools not saved", {{"why", saved.error().text}});
    DFS_AWAIT(sleep(bus_, kPoolsRetry));
    is_stale_ = true;
  }
}

// Any directory will do. Without one, the next map tells all that the heads know.
Task<void> PoolMemory::load() {
  const auto pools = std::make_shared<std::vector<PoolHint>>();
  const std::function<void()> read = [pools, &disk = disk_, paths = store_.usable_paths()] {
    for (const std::string& path : paths) {
      const Result<std::string> bytes = read_file(disk, path + kPoolsFile);
      Result<HintList> list = bytes ? list_in(*bytes) : bytes.error();
      if (list && pools->empty()) *pools = std::move(list->pools);
    }
  };
  while (true) {
    const Result<void> ran = DFS_AWAIT(run(bus_, read));
    if (ran) break;
    DFS_AWAIT(sleep(bus_, kPoolsRetry));
  }
  pools_ = std::move(*pools);
}

Task<Result<void>> PoolMemory::save(std::string bytes) {
  const auto outcome = std::make_shared<Result<void>>();
  const std::function<void()> write = [=, &disk = disk_, paths = store_.usable_paths()] {
    for (const std::string& path : paths) {
      const Result<void> written = write_file_atomically(disk, path + kPoolsFile, bytes);
      if (!written) *outcome = written;
    }
  };
  DFS_AWAIT_OK(run(bus_, write));
  co_return *outcome;
}

}  // namespace dfs::storage
