#include "actors/monitor/buckets/quiet_buckets.h"

#include "actors/monitor/rows/tally_rows.h"

namespace dfs {

namespace {

// A key ages from its arrival. But a new tag, a date or a newer version can make it due at once.
int64_t first_due_of_news(const Bucket& bucket, const Lifecycle& lifecycle, int64_t since_ms,
                          int64_t day_ms) {
  if (bucket.has_versions()) return 0;
  int64_t first_ms = INT64_MAX;
  const auto after = [&](uint32_t days) {
    first_ms = std::min(first_ms, days_after(since_ms, days, day_ms));
  };
  for (const LifecycleRule& rule : lifecycle.rules) {
    if (!rule.enabled) continue;
    if (!rule.filter.tags.empty()) return 0;
    if (rule.date_ms != 0) first_ms = std::min(first_ms, rule.date_ms);
    if (rule.days > 0) after(rule.days);
    if (rule.upload_days > 0) after(rule.upload_days);
    for (const Transition& each : rule.transitions) {
      if (each.date_ms != 0) first_ms = std::min(first_ms, each.date_ms);
      if (each.date_ms == 0) after(each.days);
    }
  }
  return first_ms;
}

}  // namespace

QuietBucket QuietBucket::at(const LifecycleClock& clock, uint32_t rules, const Bucket& bucket,
                            const Lifecycle& lifecycle) {
  const int64_t since_ms = clock.now_ms - kRuleMarginMs;
  return {rules, since_ms, clock.now_ms + kRuleTrustDays * clock.day_ms,
          first_due_of_news(bucket, lifecycle, since_ms, clock.day_ms)};
}

Result<bool> QuietBucket::still_holds(Rows& rows, const LifecycleClock& clock,
                                      uint32_t present_rules, Ino bucket) const {
  if (present_rules != rules || clock.now_ms >= until_ms || clock.now_ms < since_ms) return false;
  if (clock.now_ms < news_until_ms) return true;
  DFS_VALUE(const auto tally, complete_tally(rows, bucket));
  return tally && tally->changed_ms < since_ms;
}

}  // namespace dfs
