// Asks the heads what lifecycle rules would delete in a bucket.
#pragma once

#include "actors/client/client.h"
#include "messages/doors/bucket_owners.h"

namespace dfs {

inline constexpr size_t kDueShownMax = 100;

struct DueEntry {
  KeyEntry entry;
  bool is_upload = false;
};
struct DueSummary {
  std::vector<DueEntry> first = {};  // up to kDueShownMax
  uint64_t count = 0;
  uint64_t bytes = 0;
  uint64_t judged = 0;
  bool complete = false;
  std::string trouble = {};  // why it has stopped before its limit
};

// Stops after about `judged_max` versions and uploads, or at a directory that the asker may not
// read.
Task<Result<DueSummary>> summarize_expiry(Client& client, PreviewExpiry request,
                                          uint64_t judged_max);

}  // namespace dfs
