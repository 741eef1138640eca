// The way from a route of a bucket to the operations of S3.
#pragma once

#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/s3/front.h"
#include "actors/gateway/s3/owner_door.h"

namespace dfs::gateway {

inline constexpr size_t kBucketDocumentBytesMax = 1 << 20;  // as a request has it

// For the bucket that the route names.
inline s3::OwnerDoor door_to_bucket(const Call& call) {
  return {*call.s3, call.session, call.request, call.name};
}

inline void obey_default_encryption(const Call& call, TransferOptions& options) {
  options.needs_server_key = std::bind_front(&s3::Front::must_encrypt, call.s3, call.session);
}

}  // namespace dfs::gateway
