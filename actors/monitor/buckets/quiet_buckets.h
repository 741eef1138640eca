// What a pass over the lifecycle rules has learned of a bucket, so that later passes can skip it.
#pragma once

#include <algorithm>
#include <map>
#include <string>

#include "actors/monitor/buckets/buckets.h"
#include "messages/doors/bucket_rules.h"

namespace dfs {

struct LifecycleClock {
  int64_t now_ms = 0;
  int64_t day_ms = kDayMs;
};

// A pass over rules trusts the earlier ones for so many days. That covers what the tallies do not
// see, such as a change through a hard link in another tree.
inline constexpr int64_t kRuleTrustDays = 7;
// An entry that is applied during a pass may have a time from before it.
inline constexpr int64_t kRuleMarginMs = 60'000;

struct QuietBucket {
  // A pass begins with the bucket. `rules` changes with all but the keys that decides its work.
  static QuietBucket at(const LifecycleClock& clock, uint32_t rules, const Bucket& bucket,
                        const Lifecycle& lifecycle);

  // Something has work at that time. A time that has passed means: the next pass must look.
  void wake_at(int64_t time_ms) { until_ms = std::min(until_ms, time_ms); }
  // Whether a pass that began now would find no work.
  Result<bool> still_holds(Rows& rows, const LifecycleClock& clock, uint32_t present_rules,
                           Ino bucket) const;

  uint32_t rules = 0;
  int64_t since_ms = 0;       // the pass has seen all changes before this time
  int64_t until_ms = 0;       // nothing that it has seen is due before
  int64_t news_until_ms = 0;  // no later change can make anything due before
};

using QuietBuckets = std::map<std::string, QuietBucket>;  // by the keys of their rows

}  // namespace dfs
