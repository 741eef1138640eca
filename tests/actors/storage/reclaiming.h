// What the tests of removals share.
#pragma once

#include "tests/actors/storage/nodes_fixture.h"

namespace dfs::reclaiming {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr size_t kSize = 5000;
constexpr GroupId kHome = 6;

inline void quick(StorageSettings& settings) {
  settings.reclaim_period = seconds(4);
  settings.reclaim_grace = seconds(1);
}

// Node 3 has been a member of the group and is no part of it any more; it still has `blocks` of
// object 1. What the others have is up to the test.
struct Surplus : Nodes {
  explicit Surplus(uint32_t blocks = 3) : Nodes(3, quick) {
    set_group({1, 2, 3});
    put_all({3}, 0, blocks, kSize);
  }
  void leave() { set_group({1, 2}); }
  void wait() { world.run_for(seconds(20)); }
  size_t kept(NodeId at = 3) { return blocks(at, kGroup).size(); }
};

inline size_t removals(const FakeMonitor& monitor, const std::string& why) {
  size_t blocks = 0;
  for (const Event& event : monitor.events) {
    if (event.topic != "blocks-reclaimed" || event.fields.at("why") != why) continue;
    blocks += std::stoul(event.fields.at("blocks"));
  }
  return blocks;
}

}  // namespace dfs::reclaiming
