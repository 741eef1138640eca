#include "actors/client/recovery/pool_names.h"

#include <algorithm>

namespace dfs {

namespace {

constexpr size_t kFoundNameBytesMax = 200;

bool is_alike(const PoolView& a, const PoolView& b) {
  return a.code == b.code && a.disk_class == b.disk_class && a.encrypted == b.encrypted;
}

// Gives `pool` the name `plain`, or that with a number if an unlike pool has it.
void take_name(PoolView& pool, const std::string& plain, std::vector<PoolView>& pools) {
  pool.name = plain;
  for (int number = 2;; ++number) {
    const auto known = std::ranges::find(pools, pool.name, &PoolView::name);
    if (known == pools.end()) return pools.push_back(pool);
    if (is_alike(*known, pool)) return;
    pool.name = plain + "." + std::to_string(number);
  }
}

}  // namespace

void choose_pools_of_rebuild(Assembled& assembled) {
  std::vector<PoolView> pools{{.name = "default", .disk_class = assembled.default_class}};
  for (FoundGroup& group : assembled.groups) {
    PoolView& pool = group.pool;
    pool.encrypted = false;
    const std::string usual = group.code.is_set() ? "" : assembled.default_class;
    if (pool.name.empty() || pool.disk_class == usual) {
      pool = {};
    } else {
      take_name(pool, std::string(pool.name), pools);
    }
  }
}

void choose_pools_of_restore(Assembled& assembled, const ClusterMap& map) {
  std::vector<PoolView> pools = map.pools;
  for (FoundGroup& group : assembled.groups) {
    PoolView& pool = group.pool;
    if (find_group(map.groups, group.group) != nullptr) {
      pool = {};
      continue;
    }
    if (pool.name.empty()) {
      const PoolView& usual = map.pools.front();
      const uint32_t parity = group.code.parity;
      pool = group.code.is_set() ? PoolView{group.code.text(), parity + 1, parity}
                                 : PoolView{"copies", usual.replicas, usual.min_copies};
      pool.code = group.code;
    } else if (const auto own = std::ranges::find(map.pools, pool.name, &PoolView::name);
               own != map.pools.end() && own->code == pool.code) {
      pool = *own;
      continue;
    }
    const bool is_found = pool.name.starts_with("found-");
    const bool is_long = pool.name.size() > kFoundNameBytesMax;
    take_name(pool, (is_found ? "" : "found-") + (is_long ? std::string("pool") : pool.name),
              pools);
  }
}

}  // namespace dfs
