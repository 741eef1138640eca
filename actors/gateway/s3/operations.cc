#include "actors/gateway/s3/operations.h"

namespace dfs::gateway::s3 {

namespace {

// Other headers are no instructions to S3, or a server may ignore them by the rules of HTTP.
constexpr const char* kInstructions =
    "x-amz-* if-match if-none-match if-unmodified-since content-range";
constexpr const char* kAlwaysUnderstood =
    "x-amz-date x-amz-content-sha256 x-amz-user-agent x-amz-api-version x-amz-te "
    "x-amz-request-payer x-amz-decoded-content-length x-amz-trailer x-amz-sdk-checksum-algorithm "
    "x-amz-checksum-crc32 x-amz-checksum-crc32c x-amz-checksum-crc64nvme x-amz-checksum-sha1 "
    "x-amz-checksum-sha256 x-amz-checksum-mode";

const std::string kAcl = "x-amz-acl x-amz-grant-* ";
const std::string kNewObject =
    kAcl +
    "x-amz-meta-* x-amz-tagging x-amz-storage-class x-amz-server-side-encryption "
    "x-amz-object-lock-mode x-amz-object-lock-retain-until-date x-amz-object-lock-legal-hold "
    "x-amz-checksum-algorithm ";
const std::string kIfTag = "if-match if-none-match ";
const std::string kIfSource =
    "x-amz-copy-source-if-match x-amz-copy-source-if-none-match "
    "x-amz-copy-source-if-modified-since x-amz-copy-source-if-unmodified-since ";
const std::string kReading = kIfTag + "if-unmodified-since versionId response-*";
const std::string kListing = "prefix delimiter encoding-type ";
const std::string kBypass = "x-amz-bypass-governance-retention ";
constexpr Target kBucket = Target::bucket;
constexpr Target kObject = Target::object;

// The first row that fits counts.
const std::vector<Operation> kOperations = {
    {"ListParts", "GET", kObject, "uploadId", list_parts, "max-parts part-number-marker"},
    {"GetObjectTagging", "GET", kObject, "tagging", get_tags, "versionId"},
    {"GetObjectAcl", "GET", kObject, "acl", get_acl, "versionId"},
    {"GetObjectRetention", "GET", kObject, "retention", get_lock, "versionId"},
    {"GetObjectLegalHold", "GET", kObject, "legal-hold", get_lock, "versionId"},
    {"GetObject", "GET", kObject, "", get_object, kReading},
    {"HeadObject", "HEAD", kObject, "", get_object, kReading},
    {"UploadPartCopy", "PUT", kObject, "uploadId x-amz-copy-source", upload_part,
     kIfSource + "partNumber x-amz-copy-source-range"},
    {"UploadPart", "PUT", kObject, "uploadId", upload_part,
     "partNumber x-amz-checksum-algorithm x-amz-checksum-type"},
    {"PutObjectTagging", "PUT", kObject, "tagging", set_tags, "versionId"},
    {"PutObjectAcl", "PUT", kObject, "acl", put_acl, kAcl + "versionId"},
    {"PutObjectRetention", "PUT", kObject, "retention", put_retention, kBypass + "versionId"},
    {"PutObjectLegalHold", "PUT", kObject, "legal-hold", put_legal_hold, "versionId"},
    {"CopyObject", "PUT", kObject, "x-amz-copy-source", put_object,
     kNewObject + kIfTag + kIfSource + "x-amz-metadata-directive x-amz-tagging-directive"},
    {"PutObject", "PUT", kObject, "", put_object, kNewObject + kIfTag},
    {"CreateMultipartUpload", "POST", kObject, "uploads", create_upload,
     kNewObject + "x-amz-checksum-type"},
    {"CompleteMultipartUpload", "POST", kObject, "uploadId", complete_upload,
     kIfTag + "x-amz-checksum-algorithm x-amz-checksum-type x-amz-mp-object-size "
              "x-amz-server-side-encryption"},
    {"AbortMultipartUpload", "DELETE", kObject, "uploadId", abort_upload},
    {"DeleteObjectTagging", "DELETE", kObject, "tagging", set_tags, "versionId"},
    {"DeleteObject", "DELETE", kObject, "", delete_object, kBypass + "versionId if-match"},

    {"ListObjectsV2", "GET", kBucket, "list-type", list_objects_v2,
     kListing + "max-keys continuation-token start-after fetch-owner"},
    {"ListObjectVersions", "GET", kBucket, "versions", list_versions,
     kListing + "max-keys key-marker version-id-marker"},
    {"ListMultipartUploads", "GET", kBucket, "uploads", list_uploads,
     kListing + "max-uploads key-marker upload-id-marker"},
    {"GetBucketLocation", "GET", kBucket, "location", get_location},
    {"GetBucketVersioning", "GET", kBucket, "versioning", get_versioning},
    {"GetObjectLockConfiguration", "GET", kBucket, "object-lock", get_lock_settings},
    {"GetBucketEncryption", "GET", kBucket, "encryption", get_encryption},
    {"GetBucketTagging", "GET", kBucket, "tagging", get_tags},
    {"GetBucketAcl", "GET", kBucket, "acl", get_acl},
    {"GetBucketAccelerateConfiguration", "GET", kBucket, "accelerate", get_fixed_setting},
    {"GetBucketCors", "GET", kBucket, "cors", get_fixed_setting},
    {"GetBucketLifecycleConfiguration", "GET", kBucket, "lifecycle", get_fixed_setting},
    {"GetBucketLogging", "GET", kBucket, "logging", get_fixed_setting},
    {"GetBucketNotificationConfiguration", "GET", kBucket, "notification", get_fixed_setting},
    {"GetBucketOwnershipControls", "GET", kBucket, "ownershipControls", get_fixed_setting},
    {"GetBucketPolicy", "GET", kBucket, "policy", get_fixed_setting},
    {"GetBucketReplication", "GET", kBucket, "replication", get_fixed_setting},
    {"GetBucketRequestPayment", "GET", kBucket, "requestPayment", get_fixed_setting},
    {"GetBucketWebsite", "GET", kBucket, "website", get_fixed_setting},
    {"GetPublicAccessBlock", "GET", kBucket, "publicAccessBlock", get_fixed_setting},
    {"ListObjects", "GET", kBucket, "", list_objects, kListing + "max-keys marker"},
    {"HeadBucket", "HEAD", kBucket, "", head_bucket},
    {"PutBucketVersioning", "PUT", kBucket, "versioning", put_versioning},
    {"PutObjectLockConfiguration", "PUT", kBucket, "object-lock", put_lock_settings},
    {"PutBucketTagging", "PUT", kBucket, "tagging", set_tags},
    {"PutBucketAcl", "PUT", kBucket, "acl", put_acl, kAcl},
    {"CreateBucket", "PUT", kBucket, "", create_bucket, kAcl + "x-amz-bucket-object-lock-enabled"},
    {"DeleteObjects", "POST", kBucket, "delete", delete_objects, kBypass},
    {"DeleteBucketTagging", "DELETE", kBucket, "tagging", set_tags},
    {"DeleteBucket", "DELETE", kBucket, "", delete_bucket},
    {"ListBuckets", "GET", Target::service, "", list_buckets,
     "prefix max-buckets continuation-token"},
};

}  // namespace

const Operation* find_operation(const HttpRequest& request, Target target) {
  const auto is_there = [&](std::string_view name) {
    return (name.starts_with("x-amz-") ? request.headers : request.query).contains(name);
  };
  for (const Operation& operation : kOperations) {
    if (operation.target != target || operation.method != request.method) continue;
    const std::vector<std::string_view> selectors = items_of(operation.selectors, ' ');
    if (std::all_of(selectors.begin(), selectors.end(), is_there)) return &operation;
  }
  return nullptr;
}

Result<void> check_understood(const Operation& operation, const HttpRequest& request) {
  const auto knows = [&](const std::string& name) {
    return is_among(name, operation.selectors) || is_among(name, operation.understood);
  };
  // S3 leaves parameters with "x-" to clients, for their logs.
  for (const auto& [name, value] : request.query) {
    if (name.starts_with("x-") || (knows(name) && !is_among(name, kInstructions))) continue;
    return not_implemented("the parameter " + encoded(name) + " in this " + request.method);
  }
  for (const auto& [name, value] : request.headers) {
    if (!is_among(name, kInstructions) || is_among(name, kAlwaysUnderstood) || knows(name))
      continue;
    return not_implemented("the header " + name + " in " + operation.name);
  }
  return {};
}

}  // namespace dfs::gateway::s3
