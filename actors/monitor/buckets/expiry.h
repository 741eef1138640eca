// Applies the lifecycle rules of buckets (buckets.md). The leader looks for what has expired, a
// page at a time. Each removal is a command, which checks that nothing has changed since.
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/buckets/quiet_buckets.h"
#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/rows/commands.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/bucket_owners.h"

namespace dfs {

// One pass over all buckets. It skips those that are still quiet, by what an earlier pass has seen.
class ExpiryPass {
 public:
  static constexpr uint32_t kPageEntries = 128;

  explicit ExpiryPass(QuietBuckets known = {}) : known_(std::move(known)) {}
  // This pass finds what transitions want to move. The caller ignores what has expired.
  static ExpiryPass for_transitions(QuietBuckets known = {});
  // For the next pass. Those of transitions hold only if all cold files have moved.
  QuietBuckets take_quiet_buckets() { return std::exchange(quiet_, {}); }
  std::vector<ColdFile> take_cold_files() { return std::exchange(cold_, {}); }

  // Judges one page of one bucket by the rules of the request. It lists with the rights of `who`.
  static Result<ExpiryPreview> preview(Rows& rows, const PreviewExpiry& request,
                                       const Requester& who, LifecycleClock clock);

  bool has_ended() const { return ended_; }
  // After a failure, the pass goes on with the next bucket.
  Result<std::vector<ExpireKey>> next_page(Rows& rows, const LifecycleClock& clock);

 private:
  // What the listing has shown of the present key so far.
  struct Newer {
    std::string key = {};
    int64_t made_ms = 0;  // of the version just before; never earlier than the truth
    uint32_t former = 0;  // versions that are neither the latest nor a delete marker
  };
  class Judge;

  Result<std::vector<ExpireKey>> read_page(Rows& rows, const LifecycleClock& clock);
  // False if the bucket cannot have work.
  Result<bool> enter_bucket(Rows& rows, const LifecycleClock& clock, const Bucket& bucket,
                            const Lifecycle& lifecycle, uint32_t rules);
  void leave_bucket();

  std::string row_ = std::string(1, keys::kBucket);  // of the bucket, or below that of the next
  ListKeys next_{.bucket = {}, .listed = Listed::versions, .limit = kPageEntries};
  Newer newer_;
  bool ended_ = false;
  bool finds_cold_ = false;
  std::vector<ColdFile> cold_;
  QuietBuckets known_;
  QuietBuckets quiet_;
  std::optional<QuietBucket> present_;  // of the bucket that the pass is in
};

// The entry in the reply has a key only if the command has deleted something.
Result<KeyChanged> expire_key(VersionedRows& rows, const ExpireKey& command);

}  // namespace dfs
