// What a list of buckets needs besides their directories: one question for a whole page.
//
//   client → monitor:  DescribeBuckets → BucketFactsList
#pragma once

#include <string>
#include <vector>

#include "messages/namespace.h"

namespace dfs {

inline constexpr size_t kDescribedBucketsMax = 250;

struct BucketUse {
  bool known = false;  // only for the owner and administrators, and not while the heads count
  uint64_t objects = 0;
  uint64_t bytes = 0;         // of these
  uint64_t stored_bytes = 0;  // with former versions and unfinished uploads; of one copy
  DFS_FIELDS(known, objects, bytes, stored_bytes)
};

struct BucketFacts {
  bool may_enter = false;             // by the rights of its directory
  bool lends = false;                 // a policy or grants have a say too
  std::string publicity = "unknown";  // as publicity_of() says, if the asker may enter
  BucketUse use = {};
  DFS_FIELDS(may_enter, lends, publicity, use)
};

// The facts of each bucket, in the order of the request. A missing bucket has the defaults.
struct BucketFactsList {
  std::vector<BucketFacts> buckets;
  DFS_NUMBERED_MESSAGE(BucketFactsList, 581, buckets)
};
// Asks about some buckets in the directory `path`.
struct DescribeBuckets {
  std::string path;
  std::vector<std::string> names = {};
  using Reply = BucketFactsList;
  const char* invalid() const {
    if (names.size() > kDescribedBucketsMax) return "more than 250 buckets";
    return bad_path(path);
  }
  DFS_NUMBERED_MESSAGE(DescribeBuckets, 580, path, names)
};

}  // namespace dfs
