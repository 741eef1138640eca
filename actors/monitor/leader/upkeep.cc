#include "actors/monitor/leader/upkeep.h"

#include <algorithm>

#include "actors/monitor/history/forgetting.h"
#include "actors/monitor/history/operations.h"
#include "actors/monitor/history/retention.h"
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
  return std::clamp<Duration>(retention / 4, 10 * Sweep::kPause, kPeriod);
}

// Pruning copies rows into the history, and their old space returns a little later. It must leave
// the table the room for that.
Duration prune_pause(uint32_t reserve_percent) {
  return reserve_percent >= 75 ? Sweep::kPause : reserve_percent >= 40 ? kSoon : kSoon * 4;
}

}  // namespace

Upkeep::Upkeep(const Leadership& head, const UploadKeeper& uploads, const MountLeases& mounts)
    : head_(head),
      uploads_(uploads),
      mounts_(mounts),
      prune_timer_(head.bus),
      trim_(head, [this] { trim_events(); }),
      expiry_(head, [this] { expire_history(); }),
      counting_(head, [this] { count_quotas(); }),
      former_(head, [this] { forget_former(); }),
      forgetting_(head, [this] { forget_objects(); }),
      sharing_(head, [this] { index_sharing(); }) {}

void Upkeep::begin() {
  prune_orphans();
  trim_events();
  expire_history();
  count_quotas();
  forget_former();
  index_sharing();
  lifecycles_.begin();
}

void Upkeep::stop() {
  lifecycles_.stop();
  prune_timer_.cancel();
  for (Sweep* sweep : {&trim_, &expiry_, &counting_, &former_, &forgetting_}) sweep->stop();
  sharing_.stop();
}

// One batch after the other until no removed directory is left.
void Upkeep::prune_orphans() {
  if (!head_.works() || pruning_) return;
  prune_timer_.cancel();
  if (!any_row(head_.table, keys::kOrphan)) return;
  pruning_ = true;
  head_.service.propose(PruneOrphans(), [this](const Result<Outcome>& outcome) {
    pruning_ = false;
    if (!outcome) head_.command_failed("PruneOrphans", outcome.error());
    const auto go_on = [this, entries = head_.replica.status().log_entries] {
      if (head_.replica.status().log_entries == entries) return prune_orphans();
      prune_timer_.set(kBusyPause, [this] { prune_orphans(); });
    };
    const Duration pause = outcome.code() == Code::busy ? kSoon : kPeriod;
    prune_timer_.set(outcome ? prune_pause(head_.replica.reserve_percent()) : pause, go_on);
  });
}

Result<LogIndex> Upkeep::events_to_trim() {
  Rows rows(head_.table);
  const int64_t now_ms =
      std::min(head_.replica.logged_ms(), head_.replica.steady_ms(head_.settings.events_kept_for));
  const int64_t oldest_ms = now_ms - in_ms(head_.settings.events_kept_for);
  return dfs::events_to_trim(rows, head_.replica.applied(),
                             {head_.settings.events_entries_max, oldest_ms, kEventsTrimmed});
}

void Upkeep::trim_events() {
  if (!head_.works()) return;
  trim_.look_after(kPeriod);
  if (trim_.running()) return;
  if (head_.replica.doubts_time()) return;
  const Result<LogIndex> before = events_to_trim();
  if (!before || *before == 0) return;
  trim_.propose(TrimEvents{*before, kEventsTrimmed});
}

// By the time of the heads, and not of the last entry: that stands still while nothing changes.
void Upkeep::expire_history() {
  if (!head_.works()) return;
  Rows rows(head_.table);
  const auto shortest = shortest_retention(rows);
  const Duration retention = shortest && *shortest
                                 ? std::min<Duration>(head_.settings.history_retention,
                                                      std::chrono::milliseconds(**shortest))
                                 : head_.settings.history_retention;
  expiry_.look_after(period_for(retention));
  if (expiry_.running()) return;
  if (head_.replica.doubts_time()) return;
  // A mount takes an open file from history when it learns that the file was removed.
  const auto tree = rows.get<TreeRow>(keys::tree());
  const bool mounted = tree && *tree && (*tree)->mounts > 0;
  if (mounted && !mounts_.all_have_told()) return;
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
  if (before_ms <= 0) return;
  const auto any = any_history_to_expire(rows, before_ms, now_ms);
  if (!any || !*any) return;
  expiry_.propose(ExpireHistory{before_ms, kRowsForgotten, now_ms});
}

// One batch after the other until all quotas are counted.
void Upkeep::count_quotas() {
  if (!head_.works()) return;
  counting_.look_after(kPeriod);
  if (counting_.running()) return;
  if (!any_row(head_.table, keys::kUncounted)) return;
  counting_.propose(CountQuotas());
}

// One batch after the other until all is forgotten that somebody asked for.
void Upkeep::forget_former() {
  if (!head_.works()) return;
  former_.look_after(kSoon);
  if (former_.running()) return;
  if (!any_row(head_.table, keys::kForgetting)) return;
  former_.propose(ForgetFormer());
}

// One batch after the other until the index has the shares from before an upgrade.
void Upkeep::index_sharing() {
  if (!head_.works()) return;
  sharing_.look_after(kSoon);
  if (sharing_.running()) return;
  const std::string backlog = keys::sharing_backlog();
  if (any_row(head_.table, backlog, after_prefix(backlog))) sharing_.propose(IndexSharing());
}

void Upkeep::forget_objects() {
  if (!head_.works()) return;
  forgetting_.look_after(period_for(head_.settings.object_retention));
  if (forgetting_.running()) return;
  Rows rows(head_.table);
  const auto content = rows.get<ContentRow>(keys::content());
  const auto kept = rows.get<KeptRow>(keys::kept());
  if (!content || !kept) return;
  const ObjectId lowest = uploads_.lowest_upload(rows);
  const int64_t before_ms =
      std::max<int64_t>(head_.replica.time_ms() - in_ms(head_.settings.object_retention), 0);
  const bool settles = lowest > content->value_or(ContentRow()).settled;
  if (!settles &&
      !any_row(head_.table, keys::died(kept->value_or(KeptRow()).dead_ms), keys::died(before_ms)))
    return;
  forgetting_.propose(ForgetObjects{before_ms, kRowsForgotten, lowest});
}

void Upkeep::turn_grant_key() {
  const int64_t step_ms = head_.cluster.grant_step_ms();
  if (step_ms == 0 || head_.replica.time_ms() < step_ms) return;
  if (head_.stopping || std::exchange(turning_, true)) return;
  head_.service.propose(TurnGrantKey{head_.replica.time_ms()},
                        [this](const Result<Outcome>& outcome) {
                          turning_ = false;
                          if (!outcome) head_.command_failed("TurnGrantKey", outcome.error());
                        });
}

}  // namespace dfs
