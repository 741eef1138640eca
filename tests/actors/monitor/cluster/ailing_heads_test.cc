#include "actors/monitor/cluster/ailing_heads.h"

#include <doctest/doctest.h>

namespace dfs {
namespace {

HeadStatus head_with(uint64_t free_percent, int64_t clock_off_ms = 0) {
  HeadStatus head;
  head.head = 2;
  head.disk_bytes = 1000 << 20;
  head.disk_free_bytes = free_percent * (10 << 20);
  head.clock_off_ms = clock_off_ms;
  return head;
}

NodeStatus node_with(uint64_t free_percent) {
  NodeStatus node;
  node.view.node = 3;
  node.heartbeat.total_bytes = 1000 << 20;
  node.heartbeat.used_bytes = (100 - free_percent) * (10 << 20);
  node.heartbeat.accepts_writes = true;
  return node;
}

std::string told(const std::vector<Event>& events) {
  std::string text;
  for (const Event& event : events) {
    text += (text.empty() ? "" : "; ") + event.topic;
    for (const auto& [name, value] : event.fields) text += " " + name + "=" + value;
  }
  return text;
}

}  // namespace

TEST_SUITE("monitor") {
  TEST_CASE("heads and nodes whose disks fill are told of at 85 % and at 95 %, once each") {
    AilmentWatch watch;
    const auto look = [&](uint64_t free) {
      return told(watch.look({head_with(free)}, {node_with(free)}));
    };
    CHECK(look(16).empty());
    CHECK(look(15) == "disk-filling head=2 percent=85; disk-filling node=3 percent=85");
    CHECK(look(10).empty());
    CHECK(look(5) == "disk-nearly-full head=2 percent=95; disk-nearly-full node=3 percent=95");
    CHECK(look(6).empty());
    CHECK(look(8) == "disk-filling head=2 percent=92; disk-filling node=3 percent=92");
    CHECK(look(16).empty());
    CHECK(look(20) == "disk-has-room head=2 percent=80; disk-has-room node=3 percent=80");
  }

  TEST_CASE("a clock that is off by more than a second is told of, and that it is right again") {
    AilmentWatch watch;
    CHECK(watch.look({head_with(50, 1000)}, {}).empty());
    CHECK(told(watch.look({head_with(50, -1001)}, {})) == "clock-off ahead_ms=-1001 head=2");
    CHECK(watch.look({head_with(50, -1500)}, {}).empty());
    CHECK(told(watch.look({head_with(50, 3)}, {})) == "clock-right ahead_ms=3 head=2");
  }

  TEST_CASE("the status names heads without room, wrong clocks and disks that are nearly full") {
    ClusterStatus status;
    status.heads.heads = {head_with(50)};
    status.nodes = {node_with(50)};
    const auto texts = [&] {
      std::vector<std::string> all;
      for (const Symptom& each : ailments(status)) all.push_back(each.text);
      return all;
    };
    CHECK(ailments(status).empty());
    status.heads.heads = {head_with(4, 365 * int64_t{86'400'000})};
    status.nodes = {node_with(3)};
    CHECK(texts() ==
          std::vector<std::string>{"the disk of head 2 is 96% full",
                                   "the clock of head 2 is 365 days ahead of that of the group",
                                   "storage/3 is 97% full"});
    status.heads.heads[0].full = "/srv/head";
    status.heads.heads[0].clock_off_ms = 0;
    status.nodes.clear();
    CHECK(texts() ==
          std::vector<std::string>{"head 2 takes no changes, since the disk of /srv/head is full"});
  }
}

}  // namespace dfs
