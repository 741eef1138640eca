#include "actors/monitor/jobs/upkeep.h"

#include <algorithm>

#include "actors/monitor/history/forgetting.h"
#include "actors/monitor/history/operations.h"
#include "actors/monitor/history/retention.h"
#include "actors/monitor/rows/commands.h"
#include "actors/monitor/rows/tally_rows.h"
#include "actors/monitor/tree/sharing_index.h"

namespace dfs {

namespace {

constexpr Duration kBusyPause = std::chrono::milliseconds(50);  // if others wrote meanwhile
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
  return std::clamp<Duration>(retention / 4, 10 * JobPace().pause, kPeriod);
}

// Pruning copies rows into the history, and their old space returns a little later. It must leave
// the table the room for that.
Duration prune_pause(uint32_t reserve_percent) {
  return reserve_percent >= 75 ? JobPace().pause : reserve_percent >= 40 ? kSoon : kSoon * 4;
}

}  // namespace

void Upkeep::begin() {
  run(job::kPrune, &Upkeep::prune_orphans, [this] {
    return JobPace{.rest = kPeriod, .pause = prune_pause(head_.replica.reserve_percent())};
  });
  run(job::kEvents, &Upkeep::trim_events, kPeriod);
  run(job::kQuotas, &Upkeep::count_quotas, kPeriod);
  run(job::kIndex, &Upkeep::build_indexes, kSoon);
  run(job::kGrantKey, &Upkeep::turn_grant_key, head_.settings.check_interval);
}

void Upkeep::begin_work() {
  run(job::kHistory, &Upkeep::expire_history,
      [this] { return JobPace{period_for(shortest_history())}; });
  run(job::kForget, &Upkeep::forget_former, kSoon);
  run(job::kRelease, &Upkeep::release, head_.settings.mount_lease / kLeaseTicks);
  run(job::kObjects, &Upkeep::forget_objects, period_for(head_.settings.object_retention));
}

void Upkeep::run(const JobKind& kind, SweepStep (Upkeep::*look)(), std::function<JobPace()> pace) {
  runner_.run(sweeps_.emplace_back(kind, std::move(pace), std::bind_front(look, this)));
}

void Upkeep::run(const JobKind& kind, SweepStep (Upkeep::*look)(), Duration rest) {
  run(kind, look, [rest] { return JobPace{rest}; });
}

// One batch after the other until no removed directory is left.
SweepStep Upkeep::prune_orphans() {
  const std::optional<uint64_t> before = std::exchange(pruned_at_, std::nullopt);
  if (!any_row(head_.table, keys::kOrphan)) co_return JobStep();
  if (before && *before != head_.replica.status().log_entries) {
    DFS_AWAIT(sleep(head_.bus, kBusyPause));
  }
  DFS_AWAIT_VALUE(JobStep step, batch_of(head_, PruneOrphans()));
  pruned_at_ = head_.replica.status().log_entries;
  step.more = true;
  co_return step;
}

SweepStep Upkeep::trim_events() {
  if (head_.replica.doubts_time()) return no_batch();
  Rows rows(head_.table);
  const int64_t now_ms =
      std::min(head_.replica.logged_ms(), head_.replica.steady_ms(head_.settings.events_kept_for));
  const int64_t oldest_ms = now_ms - in_ms(head_.settings.events_kept_for);
  const Result<LogIndex> before =
      events_to_trim(rows, head_.replica.applied(),
                     {head_.settings.events_entries_max, oldest_ms, kEventsTrimmed});
  if (!before || *before == 0) return no_batch();
  return batch_of(head_, TrimEvents{*before, kEventsTrimmed});
}

Duration Upkeep::shortest_history() const {
  Rows rows(head_.table);
  const auto shortest = shortest_retention(rows);
  const Duration usual = head_.settings.history_retention;
  if (!shortest || !*shortest) return usual;
  return std::min<Duration>(usual, std::chrono::milliseconds(**shortest));
}

// By the time of the heads, and not of the last entry: that stands still while nothing changes.
SweepStep Upkeep::expire_history() {
  if (head_.replica.doubts_time()) return no_batch();
  Rows rows(head_.table);
  // A mount takes an open file from history when it learns that the file was removed.
  const auto tree = rows.get<TreeRow>(keys::tree());
  const bool mounted = tree && *tree && (*tree)->mounts > 0;
  if (mounted && !mounts_.all_have_told()) return no_batch();
  const int64_t delay_ms = mounted ? 3 * in_ms(head_.settings.mount_lease) : 0;
  const int64_t now_ms = head_.replica.steady_ms(head_.settings.history_retention) - delay_ms;
  // Only this frees the space of names that were removed.
  const bool early = head_.settings.yield_percent != 0 && head_.replica.is_filled_by_rows();
  if (!std::exchange(expires_early_, early) && early) {
    head_.bus.log(Level::warn, "the heads are full, so the oldest history expires early");
  }
  const Duration kept =
      std::min(head_.settings.history_retention, early ? kKeptByFullHeads : Duration::max());
  const int64_t before_ms = now_ms - in_ms(kept);
  if (before_ms <= 0) return no_batch();
  const auto any = any_history_to_expire(rows, before_ms, now_ms);
  if (!any || !*any) return no_batch();
  return batch_of(head_, ExpireHistory{before_ms, kRowsForgotten, now_ms});
}

SweepStep Upkeep::count_quotas() {
  return any_row(head_.table, keys::kUncounted) ? batch_of(head_, CountQuotas()) : no_batch();
}

SweepStep Upkeep::forget_former() {
  return any_row(head_.table, keys::kForgetting) ? batch_of(head_, ForgetFormer()) : no_batch();
}

// The names, for the first mount; the shares and the tallies from before an upgrade.
SweepStep Upkeep::build_indexes() {
  if (any_row(head_.table, keys::kUnindexed)) return batch_of(head_, IndexNames());
  const std::string backlog = keys::sharing_backlog();
  if (any_row(head_.table, backlog, after_prefix(backlog))) return batch_of(head_, IndexSharing());
  if (head_.replica.level() < kServersLevel) return no_batch();
  const auto totals = Rows(head_.table).get<TotalsRow>(keys::kTotals);
  const bool has_work = totals && (!*totals || !(*totals)->complete || (*totals)->has_late_indexes);
  return has_work ? batch_of(head_, BuildTallies()) : no_batch();
}

SweepStep Upkeep::release() {
  if (any_row(head_.table, keys::kEndedMount)) return batch_of(head_, ClearMounts());
  return any_row(head_.table, keys::kDeadIndex) ? batch_of(head_, ReleaseIndexes()) : no_batch();
}

SweepStep Upkeep::forget_objects() {
  Rows rows(head_.table);
  const auto content = rows.get<ContentRow>(keys::content());
  const auto kept = rows.get<KeptRow>(keys::kept());
  if (!content || !kept) return no_batch();
  const ObjectId lowest = uploads_.lowest_upload(rows);
  const int64_t before_ms =
      std::max<int64_t>(head_.replica.time_ms() - in_ms(head_.settings.object_retention), 0);
  const bool settles = lowest > content->value_or(ContentRow()).settled;
  const std::string first = keys::died(kept->value_or(KeptRow()).dead_ms);
  if (!settles && !any_row(head_.table, first, keys::died(before_ms))) return no_batch();
  return batch_of(head_, ForgetObjects{before_ms, kRowsForgotten, lowest});
}

SweepStep Upkeep::turn_grant_key() {
  const int64_t step_ms = head_.cluster.grant_step_ms();
  if (step_ms == 0 || head_.replica.time_ms() < step_ms) co_return JobStep();
  DFS_AWAIT_OK(apply_command(head_, TurnGrantKey{head_.replica.time_ms()}));
  co_return JobStep();
}

}  // namespace dfs
