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
  DFS_FIELDS(ino, settings, documents)
};

// Also the prefix of all buckets below the path.
inline std::string bucket_key(const std::string& path) {
  return keys::kBucket + path + "/";
}

// The directory `from` gets the path `to`, or is removed if that is empty. The settings of its
// buckets follow. `not_empty` if one of them keeps versions.
Result<void> move_buckets(VersionedRows& rows, const std::string& from, const std::string& to);

}  // namespace dfs
