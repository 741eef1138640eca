// The settings of buckets, as far as a rename or a removal must know them (buckets.md).
#pragma once

#include <string>

#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/buckets.h"

namespace dfs {

// Only a bucket with versioning or documents has one.
struct BucketRow {
  static constexpr bool kVersioned = false;
  Ino ino = 0;
  BucketSettings settings;
  BucketDocuments documents = {};
  bool rules_belong = false;  // the lifecycle was given to a bucket in this directory of buckets
  DFS_FIELDS(ino, settings, documents, rules_belong)
};

// Also the prefix of all buckets below the path.
inline std::string bucket_key(const std::string& path) {
  return keys::kBucket + path + "/";
}

// Whether the directory at `path` has a lifecycle, and is still a bucket where it got that.
Result<bool> obeys_lifecycle(Rows& rows, const std::string& path, const BucketRow& row);

// The directory `from` gets the path `to`, or is removed if that is empty. The settings of its
// buckets follow, but a lifecycle only to another bucket name in the same directory. `not_empty` if
// one of the buckets keeps versions.
Result<void> move_buckets(VersionedRows& rows, const std::string& from, const std::string& to);

}  // namespace dfs
