// The operations and questions of S3.
#pragma once

#include "actors/monitor/buckets/key_files.h"
#include "actors/monitor/mounts/operations.h"
#include "messages/doors/bucket_lists.h"
#include "messages/doors/bucket_owners.h"

namespace dfs {

// Operations.
Result<BucketChanged> change_bucket(VersionedRows& rows, const ChangeBucket& request);
Result<KeyChanged> put_key(VersionedRows& rows, const PutKey& request);
Result<KeyChanged> delete_key(VersionedRows& rows, const DeleteKey& request);
Result<KeyChanged> delete_and_prune(VersionedRows& rows, const DeleteKey& request, Pruning pruning);
Result<KeyChanged> change_key(VersionedRows& rows, const ChangeKey& request);
Result<KeyChanged> begin_upload(VersionedRows& rows, const BeginUpload& request);
Result<KeyChanged> abort_upload(VersionedRows& rows, const AbortUpload& request);

// Questions.
Result<SetQuotaReply> set_bucket_quota(VersionedRows& rows, const SetBucketQuota& request);
Result<BucketView> get_bucket(Rows& rows, const GetBucket& request, const Requester& who);
Result<BucketFactsList> describe_buckets(Rows& rows, const DescribeBuckets& request,
                                         const Requester& who);
Result<KeyView> open_key(Rows& rows, const ClusterView& cluster, const OpenKey& request,
                         const Requester& who, const Unwrap& unwrap);
Result<KeyList> list_keys(Rows& rows, const ListKeys& request, const Requester& who);
Result<PartList> list_parts(Rows& rows, const ListParts& request, const Requester& who);

}  // namespace dfs
