// The operations of S3, one flow each.
#pragma once

#include "actors/gateway/s3/call.h"

namespace dfs::gateway::s3 {

enum class Target : uint8_t { service, bucket, object };

struct Operation {
  const char* name;
  const char* method;
  Target target;
  std::string selectors;  // parameters or x-amz headers that the request must have
  Reply (*answer)(Call&);
  std::string understood = {};  // further parameters and headers, as is_among() takes them
};

// nullptr if there is none.
const Operation* find_operation(const HttpRequest& request, Target target);
// NotImplemented for a parameter or header that the operation would ignore.
Result<void> check_understood(const Operation& operation, const HttpRequest& request);

// buckets.cc
Reply list_buckets(Call& call);
Reply create_bucket(Call& call);
Reply head_bucket(Call& call);
Reply delete_bucket(Call& call);
Reply get_location(Call& call);
Reply get_versioning(Call& call);
Reply put_versioning(Call& call);
Reply get_encryption(Call& call);
Reply get_fixed_setting(Call& call);

// listings.cc
Reply list_objects(Call& call);
Reply list_objects_v2(Call& call);
Reply list_versions(Call& call);
Reply list_uploads(Call& call);

// reads.cc, writes.cc, deletions.cc
Reply get_object(Call& call);
Reply put_object(Call& call);
Reply upload_part(Call& call);
Reply delete_object(Call& call);
Reply delete_objects(Call& call);

// multipart.cc
Reply create_upload(Call& call);
Reply list_parts(Call& call);
Reply complete_upload(Call& call);
Reply abort_upload(Call& call);

// attributes.cc: of objects and of buckets
Reply get_tags(Call& call);
Reply set_tags(Call& call);
Reply get_acl(Call& call);
Reply put_acl(Call& call);

// object_lock.cc
Reply get_lock_settings(Call& call);
Reply put_lock_settings(Call& call);
Reply get_lock(Call& call);
Reply put_retention(Call& call);
Reply put_legal_hold(Call& call);

}  // namespace dfs::gateway::s3
