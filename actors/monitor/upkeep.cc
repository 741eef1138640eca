#include <algorithm>

#include "actors/monitor/forgetting.h"
#include "actors/monitor/monitor_state.h"
#include "actors/monitor/operations.h"
#include "actors/monitor/retention.h"

namespace dfs {

namespace {

// Between two batches, so that clients' requests come first.
constexpr Duration kPause = std::chrono::milliseconds(10);
constexpr Duration kBusyPause = std::chrono::milliseconds(50);  // more, if others wrote meanwhile
constexpr Duration kPeriod = std::chrono::seconds(10);
constexpr Duration kSoon = std::chrono::seconds(1);
constexpr Duration kKeptByFullHeads = std::chrono::minutes(1);  // of history
constexpr uint32_t kEventsTrimmed = 256;                        // by one command
constexpr uint32_t kRowsForgotten = 256;

int64_t in_ms(Duration time) {
  return time / std::chrono::milliseconds(1);
}

// Often enough that what is to be forgotten after a short time does not stay for a long one.
Duration period_for(Duration retention) {
  return std::clamp<Duration>(retention / 4, 10 * kPause, kPeriod);
}

// Pruning copies rows into the history, and their old space returns a little later. It must leave
// the table the room for that.
Duration prune_pause(uint32_t reserve_percent) {
  return reserve_percent >= 75 ? kPause : reserve_percent >= 40 ? kSoon : kSoon * 4;
}

bool any_row(Table& table, const std::string& from, const std::string& until) {
  bool any = false;
  const Result<void> scanned = table.scan(from, until, [&](auto, auto) {
    any = true;
    return false;
  });
  return scanned && any;
}

}  // namespace

// One batch after the other until no removed directory is left.
void Monitor::State::prune_orphans() {
  if (stopping || !serving() || reign.pruning) return;
  bus.cancel(std::exchange(reign.prune_timer, 0));
  bool any = false;
  const std::string prefix(1, keys::kOrphan);
  const Result<void> scanned = table.scan(prefix, after_prefix(prefix), [&](auto, auto) {
    any = true;
    return false;
  });
  if (!scanned || !any) return;
  reign.pruning = true;
  propose(PruneOrphans(), [this](const Result<Outcome>& outcome) {
    reign.pruning = false;
    if (!outcome) command_failed("PruneOrphans", outcome.error());
    const auto go_on = [this, entries = replica.status().log_entries] {
      if (replica.status().log_entries == entries) return prune_orphans();
      reign.prune_timer = bus.after(kBusyPause, [this] { prune_orphans(); });
    };
    const Duration pause = outcome.code() == Code::busy ? kSoon : kPeriod;
    reign.prune_timer = bus.after(outcome ? prune_pause(replica.reserve_percent()) : pause, go_on);
  });
}

Result<LogIndex> Monitor::State::events_to_trim() {
  Rows rows(table);
  const int64_t now_ms = std::min(replica.logged_ms(), replica.steady_ms(settings.events_kept_for));
  const int64_t oldest_ms = now_ms - in_ms(settings.events_kept_for);
  return dfs::events_to_trim(rows, replica.applied(),
                             {settings.events_entries_max, oldest_ms, kEventsTrimmed});
}

// One batch; the next one soon when there is more to do, else with the period. A batch may outlast
// the period, so each caller sets its timer again before it looks at `running`.
template <Message M>
void Monitor::State::propose_sweep(const char* name, const M& command, Sweep Reign::*sweep,
                                   void (State::*again)()) {
  (reign.*sweep).running = true;
  propose(command, [=, this, limit = command.limit](const Result<Outcome>& outcome) {
    (reign.*sweep).running = false;
    if (!outcome) return command_failed(name, outcome.error());
    const auto pruned = decode<Pruned>(outcome->body);
    if (!pruned || !(pruned->more || pruned->rows >= limit)) return;
    bus.cancel((reign.*sweep).timer);
    (reign.*sweep).timer = bus.after(kPause, [this, again] { (this->*again)(); });
  });
}

void Monitor::State::trim_events() {
  if (stopping || !serving()) return;
  bus.cancel(reign.trim.timer);
  reign.trim.timer = bus.after(kPeriod, [this] { trim_events(); });
  if (reign.trim.running) return;
  if (replica.doubts_time()) return;
  const Result<LogIndex> before = events_to_trim();
  if (!before || *before == 0) return;
  propose_sweep("TrimEvents", TrimEvents{*before, kEventsTrimmed}, &Reign::trim,
                &State::trim_events);
}

// By the time of the heads, and not of the last entry: that stands still while nothing changes.
void Monitor::State::expire_history() {
  if (stopping || !serving()) return;
  bus.cancel(reign.expiry.timer);
  Rows rows(table);
  const auto shortest = shortest_retention(rows);
  const Duration retention =
      shortest && *shortest
          ? std::min<Duration>(settings.history_retention, std::chrono::milliseconds(**shortest))
          : settings.history_retention;
  reign.expiry.timer = bus.after(period_for(retention), [this] { expire_history(); });
  if (reign.expiry.running) return;
  if (replica.doubts_time()) return;
  // A mount takes an open file from history when it learns that the file was removed.
  const auto tree = rows.get<TreeRow>(keys::tree());
  const bool mounted = tree && *tree && (*tree)->mounts > 0;
  if (mounted && !reign.mounts.complete()) return;
  const int64_t delay_ms = mounted ? 3 * in_ms(settings.mount_lease) : 0;
  const int64_t now_ms = replica.steady_ms(settings.history_retention) - delay_ms;
  // Only this frees the space of names that were removed.
  const bool early = settings.yield_percent != 0 && replica.is_filled_by_rows();
  if (!std::exchange(reign.expires_early, early) && early) {
    bus.log(Level::warn, "the heads are full, so the oldest history expires early");
  }
  const Duration kept =
      std::min(settings.history_retention, early ? kKeptByFullHeads : Duration::max());
  const int64_t before_ms = now_ms - in_ms(kept);
  if (before_ms <= 0) return;
  const auto any = any_history_to_expire(rows, before_ms, now_ms);
  if (!any || !*any) return;
  propose_sweep("ExpireHistory", ExpireHistory{before_ms, kRowsForgotten, now_ms}, &Reign::expiry,
                &State::expire_history);
}

// Whatever a directory says, what happened is forgotten after the setting of the heads.
Result<void> Monitor::State::check_retention(const SetAttributes& request) const {
  const auto most = static_cast<uint64_t>(in_ms(settings.history_retention));
  if (!request.set_retention || request.retention_ms <= most) return {};
  const std::string seconds = std::to_string(most / 1000);
  return Error{Code::invalid,
               "the heads keep what was for " + seconds +
                   " s, and a directory cannot have it kept for longer; raise their setting "
                   "history-retention first",
               {{"path", request.path}, {"limit_ms", std::to_string(most)}}};
}

// One batch after the other until all quotas are counted.
void Monitor::State::count_quotas() {
  if (stopping || !serving()) return;
  bus.cancel(reign.counting.timer);
  reign.counting.timer = bus.after(kPeriod, [this] { count_quotas(); });
  if (reign.counting.running) return;
  const std::string prefix(1, keys::kUncounted);
  if (!any_row(table, prefix, after_prefix(prefix))) return;
  propose_sweep("CountQuotas", CountQuotas(), &Reign::counting, &State::count_quotas);
}

// One batch after the other until all is forgotten that somebody asked for.
void Monitor::State::forget_former() {
  if (stopping || !serving()) return;
  bus.cancel(reign.former.timer);
  const std::string prefix(1, keys::kForgetting);
  reign.former.timer = bus.after(kSoon, [this] { forget_former(); });
  if (reign.former.running) return;
  if (!any_row(table, prefix, after_prefix(prefix))) return;
  propose_sweep("ForgetFormer", ForgetFormer(), &Reign::former, &State::forget_former);
}

void Monitor::State::sweep_for_mounts() {
  if (stopping || !serving() || reign.after_mounts.running) return;
  const auto sweep = [this](char kind, const auto& command) {
    const std::string prefix(1, kind);
    if (!any_row(table, prefix, after_prefix(prefix))) return false;
    propose_sweep(command.kName, command, &Reign::after_mounts, &State::sweep_for_mounts);
    return true;
  };
  if (sweep(keys::kUnindexed, IndexNames()) || sweep(keys::kEndedMount, ClearMounts())) return;
  sweep(keys::kDeadIndex, ReleaseIndexes());
}

void Monitor::State::forget_objects() {
  if (stopping || !serving()) return;
  bus.cancel(reign.forgetting.timer);
  reign.forgetting.timer =
      bus.after(period_for(settings.object_retention), [this] { forget_objects(); });
  if (reign.forgetting.running) return;
  Rows rows(table);
  const auto content = rows.get<ContentRow>(keys::content());
  const auto kept = rows.get<KeptRow>(keys::kept());
  if (!content || !kept) return;
  const ObjectId lowest = lowest_upload(rows);
  const int64_t before_ms =
      std::max<int64_t>(replica.time_ms() - in_ms(settings.object_retention), 0);
  const bool settles = lowest > content->value_or(ContentRow()).settled;
  if (!settles &&
      !any_row(table, keys::died(kept->value_or(KeptRow()).dead_ms), keys::died(before_ms)))
    return;
  propose_sweep("ForgetObjects", ForgetObjects{before_ms, kRowsForgotten, lowest},
                &Reign::forgetting, &State::forget_objects);
}

}  // namespace dfs
