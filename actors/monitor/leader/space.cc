#include "actors/monitor/leader/space.h"

#include <algorithm>
#include <cstdio>

#include "actors/monitor/leader/sweep.h"
#include "actors/monitor/rows/commands.h"
#include "actors/monitor/tree/tree.h"

namespace dfs {

namespace {

constexpr size_t kRowsCounted = 1000;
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

void SpaceKeeper::begin() {
  yield_history();
  freeing_ = std::make_unique<Freeing>(head_.bus, head_.calls, head_.table, head_.cluster,
                                       [this] { return head_.replica.time_ms(); });
  freeing_->begin();
}

void SpaceKeeper::stop() {
  stop_freeing();
  count_timer_.cancel();
  patience_.cancel();
  yield_timer_.cancel();
}

void SpaceKeeper::tell_report(const Envelope& envelope) {
  with_count(envelope, [this](const Envelope& asked) {
    head_.service.answer_with(asked, Result<SpaceReport>(report_));
  });
}

// Has `answer` answer the request when there is a count of now, or after a while with the last one.
void SpaceKeeper::with_count(const Envelope& envelope, Answerer answer) {
  Envelope asked = origin_of(envelope);
  const bool same = report_.index == head_.replica.applied();
  if (report_.index != 0 && (same || head_.bus.now() - counted_ < kRest * took_)) {
    return answer(asked);
  }
  waiting_.emplace_back(std::move(asked), std::move(answer));
  if (!patience_.is_set()) {
    patience_.set(kPatience, [this] {
      if (report_.index != 0) answer_waiting();
    });
  }
  if (count_) return;
  count_ = std::make_unique<SpaceCount>(head_.table);
  index_ = head_.replica.applied();
  time_ms_ = head_.replica.time_ms();
  began_ = head_.bus.now();
  go_on_counting();
}

void SpaceKeeper::go_on_counting() {
  const Result<bool> done = count_->go_on(kRowsCounted);
  if (done && !*done) {
    count_timer_.set(kCountPause, [this] { go_on_counting(); });
    return;
  }
  if (done) {
    report_ = count_->report();
  } else {
    head_.bus.log(Level::error, "space is not counted", {{"error", done.error().describe()}});
  }
  report_.index = index_;
  report_.time_ms = time_ms_;
  counted_ = head_.bus.now();
  took_ = counted_ - began_;
  count_.reset();
  answer_waiting();
}

void SpaceKeeper::answer_waiting() {
  patience_.cancel();
  for (const auto& [asked, answer] : std::exchange(waiting_, {})) answer(asked);
}

void SpaceKeeper::refuse_waiting(const Error& error) {
  for (const auto& waiting : std::exchange(waiting_, {})) {
    head_.service.refuse(waiting.first, error);
  }
}

void SpaceKeeper::refuse_full(const Envelope& envelope, Error error, const Requester& who) {
  const bool admin = who.admin && who.below.empty();
  with_count(envelope, [this, full = std::move(error), admin](const Envelope& asked) {
    Error error = full;
    if (makes_room()) {
      yield_history();
      return head_.service.refuse(
          asked, Error{Code::no_space,
                       "the storage nodes are full, and former versions are being freed "
                       "to make room; try again in a moment",
                       {{"makes_room", "1"}},
                       1000});
    }
    error.text += "; what would help, the largest first: ";
    for (const Help& help : help_in(report_, admin)) error.text += help.text + "; ";
    error.text += admin ? "more storage nodes" : "else ask an administrator for more storage nodes";
    error.cause["former_bytes"] = std::to_string(report_.former);
    head_.service.refuse(asked, error);
  });
}

// Whether a writer should wait: there is more that can be forgotten, or nodes free blocks of what
// died, or did a moment ago and have not told of the room yet.
bool SpaceKeeper::makes_room() const {
  if (freeing_ != nullptr && freeing_->makes_room()) return true;
  if (yielding_) return true;
  if (yielded_ != Instant() && head_.bus.now() - yielded_ < kYieldPause) return true;
  const auto now = room();
  return head_.settings.yield_percent != 0 && now && is_short(*now) && report_.former > 0;
}

bool SpaceKeeper::is_short(const Room& now) const {
  return now.free < now.total / 100 * head_.settings.yield_percent;
}

// Of all nodes that are up; nothing while one has not told.
std::optional<SpaceKeeper::Room> SpaceKeeper::room() const {
  Room room;
  for (const NodeView& node : head_.cluster.map().nodes) {
    if (node.state != NodeState::up) continue;
    const Heartbeat* const heartbeat = head_.members.last(node.node);
    if (heartbeat == nullptr || heartbeat->total_bytes == 0) return std::nullopt;
    room.total += heartbeat->total_bytes;
    room.free += head_.members.free_bytes(node.node).value_or(0);
  }
  if (room.total == 0) return std::nullopt;
  return room;
}

// When space is short, the oldest former versions go before their time: some, and more when that
// did not help.
void SpaceKeeper::yield_history() {
  if (!head_.works()) return;
  yield_timer_.set(kYieldCheck, [this] { yield_history(); });
  const auto now = room();
  if (head_.settings.yield_percent == 0 || yielding_ || !now) return;
  if (!is_short(*now)) {
    yielded_up_to_.bytes.clear();
    yield_left_ = 0;
    return;
  }
  if (head_.bus.now() < yield_again_) return;
  // How much is missing shows when the nodes have freed what died. They may be at it for ever.
  const bool frees = freeing_ != nullptr && freeing_->makes_room() && yielded_ != Instant() &&
                     head_.bus.now() - yielded_ < kFreedWithin;
  if (yield_left_ == 0 && frees) return;
  if (yield_left_ == 0) {
    const uint64_t enough = now->total / 100 * (head_.settings.yield_percent + kYieldMore);
    yield_left_ = std::max<uint64_t>(1, (enough - now->free) / head_.cluster.pool(0).replicas);
  }
  YieldHistory command;
  command.bytes = yield_left_;
  command.after = yielded_up_to_;
  command.free_percent = static_cast<uint32_t>(now->free * 100 / now->total);
  if (!any_history_after(command.after.bytes)) return;
  yielding_ = true;
  head_.service.propose(command, [this](const Result<Outcome>& outcome) {
    yielding_ = false;
    if (!outcome) return head_.command_failed("YieldHistory", outcome.error());
    const auto yielded = decode<Yielded>(outcome->body);
    if (!yielded) return;
    yielded_up_to_ = yielded->after;
    yield_left_ -= std::min(yield_left_, yielded->bytes);
    if (yielded->bytes > 0) {
      yielded_ = head_.bus.now();
      head_.bus.log(Level::warn, "old versions make room", {{"bytes", yielded->bytes}});
    }
    if (yield_left_ > 0 && yielded->more) return yield_history();
    yield_left_ = 0;
    yield_again_ = head_.bus.now() + kYieldPause;
  });
}

bool SpaceKeeper::any_history_after(const std::string& key) {
  const std::string prefix(1, keys::kHistoryByTime);
  return any_row(head_.table, std::max(prefix, key + '\0'), after_prefix(prefix));
}

}  // namespace dfs
