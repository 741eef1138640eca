// What the owner of a bucket asks besides S3: a quota, and a preview of lifecycle rules. The
// monitor answers. Other users get `denied`, except administrators.
#pragma once

#include "messages/doors/buckets.h"
#include "messages/quotas.h"

namespace dfs {

inline constexpr size_t kQuotasOfOwnersMax = 90'000;  // administrators get the rest of kQuotasMax
inline constexpr uint32_t kPreviewDaysMax = 36'500;

// Sets the quota of a bucket, or removes it if both limits are 0. Errors: `denied` also if an
// administrator has set the quota; `too_large`, the user has too many.
struct SetBucketQuota {
  std::string bucket;  // its path
  uint64_t bytes = 0;  // 0: no limit
  uint64_t files = 0;
  using Reply = SetQuotaReply;
  const char* invalid() const {
    if (bytes > INT64_MAX || files > INT64_MAX) return "a limit is above 2^63";
    return GetBucket{bucket}.invalid();
  }
  DFS_MESSAGE(SetBucketQuota, bucket, bytes, files)
};

// Where a preview goes on.
struct PreviewPlace {
  bool uploads = false;   // it has passed all versions
  std::string from = {};  // these two as in ListKeys
  std::string after_version = {};
  std::string key = {};  // the last one that it has judged
  int64_t made_ms = 0;   // of the last version of that key
  uint32_t former = 0;   // how many former versions that key has had so far
  DFS_FIELDS(uploads, from, after_version, key, made_ms, former)
};
struct ExpiryPreview {
  std::vector<KeyEntry> due;  // versions, or uploads if the request's place says so
  uint32_t judged = 0;
  bool more = false;  // ask again with `next`
  PreviewPlace next = {};
  DFS_MESSAGE(ExpiryPreview, due, judged, more, next)
};
// Judges up to 128 versions or uploads as the leader's job would with these rules, and changes
// nothing. Errors: those of ListKeys.
struct PreviewExpiry {
  std::string bucket;
  Blob lifecycle = {};  // an encoded Lifecycle
  uint32_t days = 0;    // so long from now
  PreviewPlace place = {};
  using Reply = ExpiryPreview;
  const char* invalid() const {
    if (lifecycle.bytes.size() > kDocumentBytesMax) return "the rules have more than 64 KiB";
    if (days > kPreviewDaysMax) return "a preview looks at most 36500 days ahead";
    if (place.made_ms < 0 || place.made_ms > INT64_MAX / 2) return "made_ms is no time";
    return ListKeys{bucket, Listed::keys, place.key, "", place.from, place.after_version}.invalid();
  }
  DFS_MESSAGE(PreviewExpiry, bucket, lifecycle, days, place)
};

}  // namespace dfs
