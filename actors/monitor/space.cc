// What takes the nodes' space, and how it comes back: questions, what the leader does by itself
// when it is short, and what a writer is told then.
#include <algorithm>
#include <cstdio>

#include "actors/monitor/monitor_state.h"
#include "actors/monitor/tree.h"

namespace dfs {

namespace {

constexpr size_t kRowsAtOnce = 1000;
constexpr Duration kCountPause = std::chrono::milliseconds(5);
constexpr int kRest = 20;  // times as long as a count takes it is good enough, while the log grows
constexpr Duration kPatience = std::chrono::seconds(2);  // then the last count must do

constexpr Duration kYieldCheck = std::chrono::seconds(1);
constexpr Duration kYieldPause = std::chrono::seconds(5);  // until the nodes have freed the blocks
constexpr Duration kFreedWithin = std::chrono::seconds(30);
constexpr uint32_t kYieldMore = 2;  // percent, so that it is not done at once

std::string amount(uint64_t bytes) {
  constexpr const char* kUnits[] = {"B", "KiB", "MiB", "GiB", "TiB", "PiB"};
  size_t unit = 0;
  auto value = static_cast<double>(bytes);
  for (; value >= 1024 && unit + 1 < std::size(kUnits); ++unit) value /= 1024;
  char text[32];
  std::snprintf(text, sizeof text, value < 10 && unit > 0 ? "%.1f %s" : "%.0f %s", value,
                kUnits[unit]);
  return text;
}

struct Help {
  uint64_t bytes = 0;
  std::string text;
};

// The largest first. Snapshots and directories are named to administrators alone.
std::vector<Help> help_in(const SpaceReport& report, bool admin) {
  std::vector<Help> help;
  if (report.former > 0) {
    help.push_back({report.former, "former versions and removed files hold " +
                                       amount(report.former) +
                                       " (dfsctl history forget PATH frees that)"});
  }
  if (!admin) return help;
  if (!report.largest_snapshots.empty()) {
    const SpaceHolder& first = report.largest_snapshots.front();
    help.push_back({first.bytes, "only the snapshot " + shown(first.name) + " needs " +
                                     amount(first.bytes) + " (dfsctl snapshot delete)"});
  }
  if (!report.largest_directories.empty()) {
    const SpaceHolder& first = report.largest_directories.front();
    help.push_back({first.bytes, shown(first.name) + " holds " + amount(first.bytes) +
                                     " (remove files, then dfsctl history forget " +
                                     shown(first.name) + ")"});
  }
  std::stable_sort(help.begin(), help.end(),
                   [](const Help& a, const Help& b) { return a.bytes > b.bytes; });
  return help;
}

}  // namespace

void Monitor::State::on(const Envelope& envelope, const ForgetHistory&) {
  change(envelope);
}

void Monitor::State::on(const Envelope& envelope, const GetSpace&) {
  with_space(envelope, [this](const Envelope& asked) {
    answer_with(asked, Result<SpaceReport>(reign.space.report));
  });
}

// Has `answer` answer the request when there is a count of now, or after a while with the last one.
void Monitor::State::with_space(const Envelope& envelope, SpaceAnswer answer) {
  Space& space = reign.space;
  Envelope asked = origin_of(envelope);
  const bool same = space.report.index == replica.applied();
  if (space.report.index != 0 && (same || bus.now() - space.counted < kRest * space.took))
    return answer(asked);
  space.waiting.emplace_back(std::move(asked), std::move(answer));
  if (space.patience == 0) {
    space.patience = bus.after(kPatience, [this] {
      reign.space.patience = 0;
      if (reign.space.report.index != 0) tell_space();
    });
  }
  if (space.count) return;
  space.count = std::make_unique<SpaceCount>(table);
  space.index = replica.applied();
  space.time_ms = replica.time_ms();
  space.began = bus.now();
  count_space();
}

void Monitor::State::count_space() {
  Space& space = reign.space;
  const Result<bool> done = space.count->go_on(kRowsAtOnce);
  if (done && !*done) {
    space.timer = bus.after(kCountPause, [this] { count_space(); });
    return;
  }
  if (done) {
    space.report = space.count->report();
  } else {
    bus.log(Level::error, "space is not counted", {{"error", done.error().describe()}});
  }
  space.report.index = space.index;
  space.report.time_ms = space.time_ms;
  space.counted = bus.now();
  space.took = space.counted - space.began;
  space.count.reset();
  tell_space();
}

void Monitor::State::tell_space() {
  bus.cancel(std::exchange(reign.space.patience, 0));
  for (const auto& [asked, answer] : std::exchange(reign.space.waiting, {})) answer(asked);
}

void Monitor::State::refuse_waiting_for_space(const Error& error) {
  for (const auto& waiting : std::exchange(reign.space.waiting, {})) refuse(waiting.first, error);
}

// A writer for whom there is no room learns what would make some.
void Monitor::State::refuse_full(const Envelope& envelope, Error error, const Requester& who) {
  const bool admin = who.admin && who.below.empty();
  with_space(envelope, [this, full = std::move(error), admin](const Envelope& asked) {
    Error error = full;
    if (makes_room()) {
      yield_history();
      return refuse(asked, Error{Code::no_space,
                                 "the storage nodes are full, and former versions are being freed "
                                 "to make room; try again in a moment",
                                 {{"makes_room", "1"}},
                                 1000});
    }
    error.text += "; what would help, the largest first: ";
    for (const Help& help : help_in(reign.space.report, admin)) error.text += help.text + "; ";
    error.text += admin ? "more storage nodes" : "else ask an administrator for more storage nodes";
    error.cause["former_bytes"] = std::to_string(reign.space.report.former);
    refuse(asked, error);
  });
}

// Whether a writer should wait: there is more that can be forgotten, or nodes free blocks of what
// died, or did a moment ago and have not told of the room yet.
bool Monitor::State::makes_room() const {
  if (reign.freeing != nullptr && reign.freeing->makes_room()) return true;
  const Space& space = reign.space;
  if (space.yielding) return true;
  if (space.yielded != Instant() && bus.now() - space.yielded < kYieldPause) return true;
  const auto now = room();
  return settings.yield_percent != 0 && now && is_short(*now) && space.report.former > 0;
}

bool Monitor::State::is_short(const Room& now) const {
  return now.free < now.total / 100 * settings.yield_percent;
}

// Of all nodes that are up; nothing while one has not told.
std::optional<Monitor::State::Room> Monitor::State::room() const {
  Room room;
  for (const NodeView& node : cluster().map().nodes) {
    if (node.state != NodeState::up) continue;
    const Heartbeat* const heartbeat = members.last(node.node);
    if (heartbeat == nullptr || heartbeat->total_bytes == 0) return std::nullopt;
    room.total += heartbeat->total_bytes;
    room.free += members.free_bytes(node.node).value_or(0);
  }
  if (room.total == 0) return std::nullopt;
  return room;
}

// When space is short, the oldest former versions go before their time: some, and more when that
// did not help.
void Monitor::State::yield_history() {
  if (stopping || !serving()) return;
  Space& space = reign.space;
  bus.cancel(space.yield_timer);
  space.yield_timer = bus.after(kYieldCheck, [this] { yield_history(); });
  const auto now = room();
  if (settings.yield_percent == 0 || space.yielding || !now) return;
  if (!is_short(*now)) {
    space.yielded_up_to.bytes.clear();
    space.yield_left = 0;
    return;
  }
  if (bus.now() < space.yield_again) return;
  // How much is missing shows when the nodes have freed what died. They may be at it for ever.
  const bool frees = reign.freeing != nullptr && reign.freeing->makes_room() &&
                     space.yielded != Instant() && bus.now() - space.yielded < kFreedWithin;
  if (space.yield_left == 0 && frees) return;
  if (space.yield_left == 0) {
    const uint64_t enough = now->total / 100 * (settings.yield_percent + kYieldMore);
    space.yield_left = std::max<uint64_t>(1, (enough - now->free) / cluster().pool(0).replicas);
  }
  YieldHistory command;
  command.bytes = space.yield_left;
  command.after = space.yielded_up_to;
  command.free_percent = static_cast<uint32_t>(now->free * 100 / now->total);
  if (!any_history_after(command.after.bytes)) return;
  space.yielding = true;
  propose(command, [this](const Result<Outcome>& outcome) {
    Space& its = reign.space;
    its.yielding = false;
    if (!outcome) return command_failed("YieldHistory", outcome.error());
    const auto yielded = decode<Yielded>(outcome->body);
    if (!yielded) return;
    its.yielded_up_to = yielded->after;
    its.yield_left -= std::min(its.yield_left, yielded->bytes);
    if (yielded->bytes > 0) {
      its.yielded = bus.now();
      bus.log(Level::warn, "old versions make room", {{"bytes", yielded->bytes}});
    }
    if (its.yield_left > 0 && yielded->more) return yield_history();
    its.yield_left = 0;
    its.yield_again = bus.now() + kYieldPause;
  });
}

bool Monitor::State::any_history_after(const std::string& key) {
  bool any = false;
  const std::string prefix(1, keys::kHistoryByTime);
  const Result<void> scanned =
      table.scan(std::max(prefix, key + '\0'), after_prefix(prefix), [&](auto, auto) {
        any = true;
        return false;
      });
  return scanned && any;
}

}  // namespace dfs
