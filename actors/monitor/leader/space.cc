#include "actors/monitor/leader/space.h"

#include <algorithm>

#include "actors/monitor/cluster/pool_room.h"
#include "actors/monitor/tallies/space_report.h"
#include "actors/monitor/tree/tree.h"

namespace dfs {

namespace {

constexpr size_t kRowsCounted = 1000;
constexpr Duration kCountPause = std::chrono::milliseconds(5);
constexpr int kRest = 20;  // times as long as a count takes it is good enough, while the log grows
constexpr Duration kPatience = std::chrono::seconds(2);  // then the last count must do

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
  freeing_ = std::make_unique<Freeing>(head_.bus, head_.calls, head_.table, head_.cluster,
                                       [this] { return head_.replica.time_ms(); });
  freeing_->begin();
}

void SpaceKeeper::stop() {
  stop_freeing();
  count_timer_.cancel();
  patience_.cancel();
}

void SpaceKeeper::free_blocks_in_pool(ObjectId object, PoolId pool) {
  std::vector<GroupId> groups;
  for (const GroupView& group : head_.cluster.map().groups) {
    if (group.pool == pool) groups.push_back(group.group);
  }
  free_blocks(object, groups);
}

void SpaceKeeper::tell_report(const Envelope& envelope) {
  with_count(envelope, [this](const Envelope& asked, const SpaceReport& report) {
    head_.service.answer_with(asked, Result<SpaceReport>(report));
  });
}

// If the table cannot be read, the count reports why.
std::optional<SpaceCount::Scope> SpaceKeeper::scope_to_count() const {
  Rows rows(head_.table);
  const auto totals = complete_totals(rows);
  if (!totals || !*totals) return SpaceCount::Scope::all;
  Pins pins(rows);
  if (!pins.load() || pins.any()) return SpaceCount::Scope::snapshots;
  return std::nullopt;
}

SpaceReport SpaceKeeper::present_report() const {
  Rows rows(head_.table);
  const auto totals = complete_totals(rows);
  if (!totals || !*totals) return report_;
  Result<SpaceReport> report = space_report(rows, **totals, report_);
  if (!report) {
    head_.bus.log(Level::error, "space is not counted", {{"error", report.error().describe()}});
    return report_;
  }
  report->index = head_.replica.applied();
  report->time_ms = head_.replica.time_ms();
  return std::move(*report);
}

// Has `answer` answer the request when there is a count of now, or after a while with the last one.
void SpaceKeeper::with_count(const Envelope& envelope, Answerer answer) {
  Envelope asked = origin_of(envelope);
  const std::optional<SpaceCount::Scope> scope = scope_to_count();
  if (!scope) report_ = {};
  const bool same = report_.index == head_.replica.applied();
  if (!scope || (report_.index != 0 && (same || head_.bus.now() - counted_ < kRest * took_))) {
    return answer(asked, present_report());
  }
  waiting_.emplace_back(std::move(asked), std::move(answer));
  if (!patience_.is_set()) {
    patience_.set(kPatience, [this] {
      if (report_.index != 0) answer_waiting();
    });
  }
  if (count_) return;
  count_ = std::make_unique<SpaceCount>(head_.table, *scope);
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
  const SpaceReport report = present_report();
  for (const auto& [asked, answer] : std::exchange(waiting_, {})) answer(asked, report);
}

void SpaceKeeper::refuse_waiting(const Error& error) {
  for (const auto& waiting : std::exchange(waiting_, {})) {
    head_.service.refuse(waiting.first, error);
  }
}

void SpaceKeeper::refuse_full(const Envelope& envelope, Error error, const Requester& who) {
  const bool admin = who.admin && who.below.empty();
  with_count(envelope, [this, full = std::move(error), admin](const Envelope& asked,
                                                              const SpaceReport& report) {
    Error error = full;
    if (relief_(report.former) || nodes_free_blocks()) {
      return head_.service.refuse(
          asked, Error{Code::no_space,
                       "the storage nodes are full, and former versions are being freed "
                       "to make room; try again in a moment",
                       {{"makes_room", "1"}},
                       1000});
    }
    error.text += "; what would help, the largest first: ";
    for (const Help& help : help_in(report, admin)) error.text += help.text + "; ";
    error.text += admin ? "more storage nodes" : "else ask an administrator for more storage nodes";
    error.cause["former_bytes"] = std::to_string(report.former);
    head_.service.refuse(asked, error);
  });
}

}  // namespace dfs
