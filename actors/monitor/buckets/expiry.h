// Applies the lifecycle rules of buckets (buckets.md). The leader looks for what has expired, a
// page at a time. Each removal is a command, which checks that nothing has changed since.
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/rows/commands.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/bucket_owners.h"

namespace dfs {

struct LifecycleClock {
  int64_t now_ms = 0;
  int64_t day_ms = kDayMs;
};

// One pass over all buckets. It holds no more than the place of the next page.
class ExpiryPass {
 public:
  static constexpr uint32_t kPageEntries = 128;

  // This pass finds what transitions want to move. The caller ignores what has expired.
  static ExpiryPass for_transitions();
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
  void leave_bucket();

  std::string row_ = std::string(1, keys::kBucket);  // of the bucket, or below that of the next
  ListKeys next_{.bucket = {}, .listed = Listed::versions, .limit = kPageEntries};
  Newer newer_;
  bool ended_ = false;
  bool finds_cold_ = false;
  std::vector<ColdFile> cold_;
};

// The entry in the reply has a key only if the command has deleted something.
Result<KeyChanged> expire_key(VersionedRows& rows, const ExpireKey& command);

}  // namespace dfs
