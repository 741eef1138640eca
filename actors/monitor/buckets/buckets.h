// Directories as buckets and files as keys (messages/doors/buckets.h). buckets.md gives the
// reasons.
#pragma once

#include <optional>
#include <string>

#include "actors/monitor/tree/tree.h"
#include "messages/doors/buckets.h"

namespace dfs {

struct Bucket : Found {
  std::string path;
  BucketSettings settings = {};
  BucketDocuments documents = {};
  bool rules_belong = false;  // as in BucketRow
  bool has_versions() const { return settings.versioning != Versioning::off; }
  bool encrypts() const { return documents.contains(document::kEncryption); }
  // Whether quotas count its former versions.
  bool counts_versions() const { return inode.stays || inode.by_put; }
};
Result<Bucket> find_bucket(Rows& rows, const std::string& path, const Requester& who);
// `what`: "may not list the versions in".
Result<void> check_bucket_owner(const Requester& who, const Bucket& bucket, const char* what);
Result<void> check_has_lock(const Bucket& bucket);

}  // namespace dfs
