// Finds a point in the vault, and builds its table. No actor runs yet, so all calls block.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "actors/replica/replay.h"
#include "actors/vault/store.h"
#include "broker/backoff.h"

namespace dfs::vault {

struct FoundPoint {
  VaultPoint name;
  Point point;
};

class PointReader {
 public:
  // `pause` waits for so long, before a request is repeated.
  PointReader(Store& store, std::function<void(Duration, const Error&)> pause)
      : store_(store), pause_(std::move(pause)) {}

  // The newest point that is not later than `until_ms`. `not_found` if there is none. It
  // takes the last timeline that has such a point, unless `timeline` names one.
  Result<FoundPoint> find(int64_t until_ms, uint64_t timeline = 0);
  // The same for a restore. Without `timeline`, it skips those that `vault resume` has overruled,
  // and fails with `usage` at a fork (timelines.h).
  Result<FoundPoint> choose(int64_t until_ms, uint64_t timeline);
  // Of all points that find() has listed.
  Result<std::vector<VaultTimeline>> timelines();
  // Replaces the table by that of the point. The files of the base pass through `directory`. If a
  // key is missing or damaged, the error names the newest point that does without it.
  Result<void> load(const Point& point, const SealingKeys& secret, Replay& replay, Disk& disk,
                    const std::string& directory);

  // Repeats `work` while it is `unavailable`, for about two minutes.
  template <class Work>
  std::invoke_result_t<Work&> patiently(Work work) {
    constexpr int kAttempts = 20;
    Backoff pauses(std::chrono::milliseconds(100), std::chrono::seconds(10));
    for (int attempt = 1;; ++attempt) {
      auto outcome = work();
      // A bucket that has never answered is more likely a wrong address.
      const int limit = has_answered_ ? kAttempts : kAttempts / 3;
      if (outcome.code() != Code::unavailable || attempt >= limit) {
        has_answered_ = has_answered_ || outcome.code() != Code::unavailable;
        return outcome;
      }
      pause_(pauses.next(), outcome.error());
    }
  }

 private:
  Result<void> list();
  Result<void> list_or_explain();
  Result<FoundPoint> find_listed(int64_t until_ms, uint64_t timeline);
  Result<void> unpack_base(const Chain& chain, const SealingKeys& secret, Disk& disk,
                           const std::string& directory);
  Error with_advice(Error error, uint64_t writer, LogIndex before) const;
  std::string way_back(uint64_t writer, LogIndex before) const;

  Store& store_;
  const std::function<void(Duration, const Error&)> pause_;
  bool has_answered_ = false;
  std::vector<VaultPoint> points_;  // the oldest first
};

// Of points in their order. It reads the newest point of each timeline.
Result<std::vector<VaultTimeline>> timelines_of(Store& store,
                                                const std::vector<VaultPoint>& points);
// `conflict` unless the table is that of the point.
Result<void> check_reached(const Point& point, const AppliedRow& reached);

// As --at takes it: "2026-12-30T08:42:00.125Z".
std::string moment_text(int64_t time_ms);

}  // namespace dfs::vault
