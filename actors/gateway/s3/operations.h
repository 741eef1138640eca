// The operations of S3, one flow each.
#pragma once

#include "actors/gateway/s3/call.h"

namespace dfs::gateway::s3 {

enum class Target : uint8_t { service, bucket, object };

// In the place of an action.
inline constexpr std::string_view kOwnName = "";
inline constexpr std::string_view kByFlow = "by the flow";  // it calls authorize() with its intent
inline constexpr std::string_view kSignedInBody = "signed in body";  // it also finds the signer

// The parameters that say what a request is about.
inline constexpr const char* kSubresources =
    "accelerate acl analytics attributes cors delete encryption events intelligent-tiering "
    "inventory legal-hold lifecycle location logging metadataConfiguration metadataTable metrics "
    "notification object-lock ownershipControls partNumber policy policyStatus publicAccessBlock "
    "renameObject replication requestPayment restore retention select session tagging torrent "
    "uploadId uploads versionId versioning versions website";

struct Operation {
  const char* name;
  const char* method;
  Target target;
  std::string selectors;  // parameters or x-amz headers that the request must have
  Reply (*answer)(Call&);
  std::string_view action = kOwnName;  // in policies
  std::string understood = {};  // further subresources and instructions, as is_among() takes them
};

// nullptr if there is none.
const Operation* find_operation(const HttpRequest& request, Target target);
// NotImplemented for a parameter or header that the operation would ignore, but must not.
Result<void> check_understood(const Operation& operation, const HttpRequest& request);

// buckets.cc
Reply list_buckets(Call& call);
Reply create_bucket(Call& call);
Reply head_bucket(Call& call);
Reply delete_bucket(Call& call);
Reply get_location(Call& call);
Reply get_versioning(Call& call);
Reply put_versioning(Call& call);

// bucket_settings.cc
Reply get_policy(Call& call);
Reply put_policy(Call& call);
Reply get_policy_status(Call& call);
Reply get_public_blocks(Call& call);
Reply put_public_blocks(Call& call);
Reply get_ownership(Call& call);
Reply put_ownership(Call& call);
Reply get_cors(Call& call);
Reply put_cors(Call& call);
Reply get_lifecycle(Call& call);
Reply put_lifecycle(Call& call);
Reply get_encryption(Call& call);
Reply put_encryption(Call& call);
Reply delete_setting(Call& call);
Reply get_fixed_setting(Call& call);
Reply put_fixed_setting(Call& call);

// listings.cc
Reply list_objects(Call& call);
Reply list_objects_v2(Call& call);
Reply list_versions(Call& call);
Reply list_uploads(Call& call);

// reads.cc, writes.cc, post_form.cc, deletions.cc
Reply get_object(Call& call);
Reply get_attributes(Call& call);
Reply post_object(Call& call);
Reply put_object(Call& call);
Reply copy_object(Call& call);
Reply upload_part(Call& call);
Reply copy_part(Call& call);
Reply delete_object(Call& call);
Reply delete_objects(Call& call);

// multipart.cc
Reply create_upload(Call& call);
Reply list_parts(Call& call);
Reply complete_upload(Call& call);
Reply abort_upload(Call& call);

// tags.cc, acls.cc: of objects and of buckets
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

// notifications.cc, listener.cc
Reply get_notification(Call& call);
Reply put_notification(Call& call);
Reply listen_to_bucket(Call& call);

// temporary_keys.cc
Reply assume_role(Call& call);

}  // namespace dfs::gateway::s3
