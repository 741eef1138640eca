#include "cli/views/top_view.h"

#include <doctest/doctest.h>

#include <algorithm>

using namespace dfs;
using namespace dfs::cli;

namespace {

using std::chrono::milliseconds;

NodeStatus busy_node(NodeId number, uint64_t written, uint64_t read, uint32_t silent_ms = 0) {
  NodeStatus status;
  status.view.node = number;
  status.view.host = "h" + std::to_string(number);
  status.heartbeat.boot = 1;
  status.heartbeat.total_bytes = 1000;
  status.heartbeat.used_bytes = 100 * number;
  status.heartbeat.bytes_written = written;
  status.heartbeat.bytes_read = read;
  status.silent_ms = silent_ms;
  return status;
}

Look look(int64_t at_ms, LogIndex applied, std::vector<NodeStatus> nodes) {
  Look look;
  look.taken = Instant(milliseconds(at_ms));
  look.status.applied = applied;
  look.status.health = "ok";
  look.status.nodes = std::move(nodes);
  return look;
}

size_t line_with(const std::vector<std::string>& lines, const std::string& part) {
  const auto found = std::find_if(lines.begin(), lines.end(), [&](const std::string& line) {
    return line.find(part) != std::string::npos;
  });
  return static_cast<size_t>(found - lines.begin());
}

}  // namespace

TEST_SUITE("cli") {
  TEST_CASE("rates are those between the heartbeats that two looks know") {
    const Look before =
        look(1000, 50, {busy_node(1, 1000, 0, 400), busy_node(2, 0, 0), busy_node(4, 9, 9)});
    Look now =
        look(3000, 250, {busy_node(1, 5000, 800, 400), busy_node(2, 0, 0), busy_node(3, 7, 7)});
    const ClusterRates rates = rates_between(before, now);
    CHECK(rates.changes == doctest::Approx(100));
    REQUIRE(rates.nodes.size() == 3);
    CHECK(rates.nodes[0].written == 2000);
    CHECK(rates.nodes[0].read == 400);
    CHECK(rates.nodes[1].written == 0);
    CHECK(rates.nodes[2].written == 0);  // nothing is known of before
    // It began to count anew.
    now.status.nodes[0].heartbeat.boot = 2;
    CHECK(rates_between(before, now).nodes[0].written == 0);
    CHECK(rates_between(now, now).changes == 0);
  }

  TEST_CASE("nodes are in the order that was asked for, and as many as there is room for") {
    const Look before = look(0, 0, {busy_node(1, 0, 0), busy_node(2, 0, 0), busy_node(3, 0, 0)});
    const Look now = look(1000, 0, {busy_node(1, 5, 0), busy_node(2, 9, 1), busy_node(3, 7, 2)});
    const ClusterRates rates = rates_between(before, now);
    const auto first_of = [&](TopOrder order) {
      const auto lines = top_lines(now, rates, order, 1);
      CHECK(line_with(lines, "and 2 more nodes") < lines.size());
      return lines[line_with(lines, "NODE") + 1];
    };
    CHECK(first_of(TopOrder::node).find("h1") != std::string::npos);
    CHECK(first_of(TopOrder::full).find("h3") != std::string::npos);
    CHECK(first_of(TopOrder::written).find("h2") != std::string::npos);
    CHECK(first_of(TopOrder::read).find("h3") != std::string::npos);
    const auto all = top_lines(now, rates, TopOrder::written, 10);
    CHECK(line_with(all, "h2") < line_with(all, "h3"));
    CHECK(line_with(all, "h3") < line_with(all, "h1"));
    CHECK(line_with(all, "more node") == all.size());
  }
}
