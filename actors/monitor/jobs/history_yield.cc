#include "actors/monitor/jobs/history_yield.h"

#include <algorithm>

#include "actors/monitor/jobs/sweep.h"
#include "actors/monitor/rows/commands.h"

namespace dfs {

namespace {

constexpr Duration kYieldCheck = std::chrono::seconds(1);
constexpr Duration kYieldPause = std::chrono::seconds(5);  // until the nodes have freed the blocks
constexpr Duration kFreedWithin = std::chrono::seconds(30);
constexpr uint32_t kYieldMore = 2;  // percent, so that it is not done at once

}  // namespace

JobPace HistoryYield::pace() const {
  return {.rest = kYieldCheck, .pause = std::chrono::milliseconds(1)};  // writers wait for it
}

// Of all nodes that are up; nothing while one has not told.
std::optional<HistoryYield::Room> HistoryYield::room_if_short() const {
  Room room;
  for (const NodeView& node : head_.cluster.map().nodes) {
    if (node.state != NodeState::up) continue;
    const Heartbeat* const heartbeat = head_.members.last(node.node);
    if (heartbeat == nullptr || heartbeat->total_bytes == 0) return std::nullopt;
    room.total += heartbeat->total_bytes;
    room.free += head_.members.free_bytes(node.node).value_or(0);
  }
  if (room.free >= room.total / 100 * head_.settings.yield_percent) return std::nullopt;
  return room;
}

bool HistoryYield::has_yielded_within(Duration time) const {
  return yielded_ && head_.bus.now() - *yielded_ < time;
}

bool HistoryYield::makes_room(uint64_t former_bytes) const {
  if (proposes_ || has_yielded_within(kYieldPause)) return true;
  return former_bytes > 0 && room_if_short() && !settings_of(head_.table, kind).paused;
}

Task<Result<JobStep>> HistoryYield::step(JobLane, JobGate&) {
  const std::optional<Room> now = room_if_short();
  if (!now) {
    done_up_to_.bytes.clear();
    bytes_left_ = 0;
  }
  if (!now || head_.bus.now() < again_) co_return JobStep();
  if (bytes_left_ == 0) {
    // How much is missing shows when the nodes have freed what died. They may be at it for ever.
    if (space_.nodes_free_blocks() && has_yielded_within(kFreedWithin)) co_return JobStep();
    const uint64_t enough = now->total / 100 * (head_.settings.yield_percent + kYieldMore);
    bytes_left_ = std::max<uint64_t>(1, (enough - now->free) / head_.cluster.pool(0).replicas);
  }
  const std::string prefix(1, keys::kHistoryByTime);
  if (!any_row(head_.table, std::max(prefix, done_up_to_.bytes + '\0'), after_prefix(prefix))) {
    co_return JobStep();
  }
  YieldHistory command;
  command.bytes = bytes_left_;
  command.after = done_up_to_;
  command.free_percent = static_cast<uint32_t>(now->free * 100 / now->total);
  const Proposal proposal(head_, command);
  proposes_ = true;
  const Result<std::string> answer = DFS_AWAIT(proposal.answer());
  proposes_ = false;
  if (!answer) co_return answer.error();
  DFS_CO_VALUE(const Yielded yielded, decode<Yielded>(*answer));
  done_up_to_ = yielded.after;
  bytes_left_ = yielded.more ? bytes_left_ - std::min(bytes_left_, yielded.bytes) : 0;
  if (yielded.bytes > 0) {
    yielded_ = head_.bus.now();
    head_.bus.log(Level::warn, "old versions make room", {{"bytes", yielded.bytes}});
  }
  if (bytes_left_ == 0) again_ = head_.bus.now() + kYieldPause;
  co_return JobStep{bytes_left_ > 0, yielded.versions, yielded.bytes};
}

}  // namespace dfs
