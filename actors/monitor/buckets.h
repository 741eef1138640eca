// Directories as buckets and files as keys (messages/doors/buckets.h). buckets.md gives the reasons.
#pragma once

#include <optional>
#include <string>

#include "actors/monitor/operations.h"
#include "actors/monitor/reads.h"
#include "messages/doors/buckets.h"

namespace dfs {

// Operations.
Result<BucketChanged> change_bucket(VersionedRows& rows, const ChangeBucket& request);
Result<KeyChanged> put_key(VersionedRows& rows, const PutKey& request);
Result<KeyChanged> delete_key(VersionedRows& rows, const DeleteKey& request);
Result<KeyChanged> change_key(VersionedRows& rows, const ChangeKey& request);
Result<KeyChanged> begin_upload(VersionedRows& rows, const BeginUpload& request);
Result<KeyChanged> abort_upload(VersionedRows& rows, const AbortUpload& request);

// Questions.
Result<BucketView> get_bucket(Rows& rows, const GetBucket& request, const Requester& who);
Result<KeyView> open_key(Rows& rows, const ClusterView& cluster, const OpenKey& request,
                         const Requester& who, const Unwrap& unwrap);
Result<KeyList> list_keys(Rows& rows, const ListKeys& request, const Requester& who);
Result<PartList> list_parts(Rows& rows, const ListParts& request, const Requester& who);

struct Bucket : Found {
  std::string path;
  BucketSettings settings = {};
  bool has_versions() const { return settings.versioning != Versioning::off; }
};
Result<Bucket> find_bucket(Rows& rows, const std::string& path, const Requester& who);
// `what`: "may not list the versions in".
Result<void> check_bucket_owner(const Requester& who, const Bucket& bucket, const char* what);
Result<void> check_has_lock(const Bucket& bucket);

// The directory `from` gets the path `to`, or is removed if that is empty. The settings of its
// buckets follow. `not_empty` if one of them keeps versions.
Result<void> move_buckets(VersionedRows& rows, const std::string& from, const std::string& to);

}  // namespace dfs
