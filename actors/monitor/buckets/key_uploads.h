// Multipart uploads. Each is a directory BUCKET/.uploads/ID, and a part is a file in it.
#pragma once

#include "actors/monitor/buckets/key_files.h"

namespace dfs {

struct KeyUpload : Found {
  std::string path;
  BeginUpload begun;
};

// For the user who began the upload, and for the owner of the bucket.
Result<KeyUpload> find_upload(Rows& rows, const Bucket& bucket, const KeyName& name,
                              const std::string& id, const Requester& who);
Result<KeyList> list_uploads(Rows& rows, const Bucket& bucket, const ListKeys& request,
                             const Requester& who);
// The parts that PutKey::joined names, in that order.
Result<std::vector<InodeRow>> parts_to_join(Rows& rows, const KeyUpload& upload,
                                            std::string_view list, const Requester& who);
Result<void> end_upload(VersionedRows& rows, const KeyUpload& upload);

}  // namespace dfs
