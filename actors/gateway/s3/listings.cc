// The four listings of a bucket. They differ in their markers and in the names of their elements.
#include "actors/gateway/s3/listed_metadata.h"
#include "actors/gateway/s3/operations.h"
#include "actors/table.h"

namespace dfs::gateway::s3 {

namespace {

class Listing {
 public:
  Listing(const Call& call, Listed listed, const char* root)
      : xml(root),
        call_(call),
        request_{call.name.bucket, listed, prefix_of(call.request), parameter("delimiter")},
        in_url_form_(parameter("encoding-type") == "url"),
        with_metadata_(listed != Listed::uploads && call.request.flag("metadata")) {}

  std::string parameter(const char* name) const { return call_.request.parameter(name); }
  std::string shown(const std::string& key) const { return in_url_form_ ? encoded_path(key) : key; }

  // Fetches the page after this key or version, and writes what all listings have.
  Task<Result<void>> fetch(std::string after, std::string after_version = {}) {
    const bool uploads = request_.listed == Listed::uploads;
    DFS_CO_VALUE(const uint32_t limit,
                 call_.limit(uploads ? "max-uploads" : "max-keys", kListEntriesMax));
    if (!in_url_form_ && !parameter("encoding-type").empty()) {
      co_return fault("InvalidArgument", "the only encoding-type is url");
    }
    more = start_after(after, std::move(after_version)) && limit > 0;
    if (!more) DFS_AWAIT_OK(call_.find_bucket());
    const uint32_t most = with_metadata_ ? std::min(limit, kEntriesWithMetadataMax) : limit;
    while (more && entries.size() < most) {
      request_.limit = most - static_cast<uint32_t>(entries.size());
      DFS_AWAIT_VALUE(KeyList page, call_.ask(request_));
      std::move(page.entries.begin(), page.entries.end(), std::back_inserter(entries));
      more = page.more;
      request_.from = std::move(page.from);
      request_.after_version = std::move(page.after_version);
    }
    xml.add(uploads ? "Bucket" : "Name", call_.bucket)
        .add(uploads ? "MaxUploads" : "MaxKeys", limit);
    xml.add("Prefix", shown(parameter("prefix")))
        .unless_empty("Delimiter", shown(request_.delimiter));
    xml.unless_empty("EncodingType", parameter("encoding-type")).flag("IsTruncated", more);
    co_return Result<void>();
  }

  Reply finish(bool with_owners) {
    std::vector<uint32_t> uids;
    for (const KeyEntry& entry : entries) {
      if (with_owners && entry.kind != KeyKind::prefix) uids.push_back(entry.uid);
    }
    const OwnerNames names = DFS_AWAIT(call_.names_of(uids));
    std::vector<Metadata> metadata;
    if (with_metadata_) {
      DFS_AWAIT_VALUE(metadata, metadata_of_entries(call_, entries));
    }
    for (size_t i = 0; i < entries.size(); ++i) {
      const KeyEntry& entry = entries[i];
      if (entry.kind == KeyKind::prefix) continue;
      request_.listed == Listed::uploads ? open_upload(entry, names) : open_object(entry);
      if (with_owners) add_owner(xml.open("Owner"), entry.uid, names).close();
      if (with_metadata_) add_listed_metadata(xml, metadata[i]);
      xml.close();
    }
    for (const KeyEntry& entry : entries) {
      if (entry.kind != KeyKind::prefix) continue;
      xml.open("CommonPrefixes").add("Prefix", shown(entry.key)).close();
    }
    co_return xml_response(xml);
  }

  Xml xml;
  std::vector<KeyEntry> entries;
  bool more = false;

 private:
  // False if no key can follow.
  bool start_after(const std::string& key, std::string version) {
    if (key.empty()) return true;
    const std::string common = common_prefix(key, request_.prefix, request_.delimiter);
    if (common.empty()) {
      request_.from = version.empty() ? key + '\1' : key;
      request_.after_version = std::move(version);
    } else {
      request_.from = after_prefix(common);
    }
    return !request_.from.empty();
  }

  void open_object(const KeyEntry& entry) {
    const bool versions = request_.listed == Listed::versions;
    const bool marker = entry.kind == KeyKind::marker;
    xml.open(marker ? "DeleteMarker" : versions ? "Version" : "Contents");
    xml.add("Key", shown(entry.key));
    if (versions) xml.add("VersionId", entry.version).flag("IsLatest", entry.latest);
    xml.add("LastModified", iso_seconds(entry.modified_ms));
    if (marker) return;
    xml.add("ETag", in_quotes(entry.etag)).add("Size", entry.size);
    xml.add("StorageClass", storage_class_of(entry.pool));
  }

  void open_upload(const KeyEntry& entry, const OwnerNames& names) {
    xml.open("Upload").add("Key", shown(entry.key)).add("UploadId", entry.version);
    xml.add("Initiated", iso_seconds(entry.modified_ms));
    xml.add("StorageClass", storage_class_of(entry.pool));
    add_owner(xml.open("Initiator"), entry.uid, names).close();
  }

  const Call& call_;
  ListKeys request_;
  const bool in_url_form_;
  const bool with_metadata_;
};

// Versions and uploads have a second marker.
struct IdMarker {
  const char* parameter;
  const char* element;
  const char* next;
};

Reply list_with_ids(Listing listing, IdMarker marker) {
  const std::string key = listing.parameter("key-marker");
  const std::string id = listing.parameter(marker.parameter);
  DFS_AWAIT_OK(listing.fetch(key, id));
  listing.xml.add("KeyMarker", listing.shown(key)).add(marker.element, id);
  if (listing.more) {
    const KeyEntry& last = listing.entries.back();
    listing.xml.add("NextKeyMarker", listing.shown(last.key)).add(marker.next, last.version);
  }
  co_return DFS_AWAIT(listing.finish(true));
}

}  // namespace

Reply list_objects(Call& call) {
  Listing listing(call, Listed::keys, "ListBucketResult");
  DFS_AWAIT_OK(listing.fetch(listing.parameter("marker")));
  listing.xml.add("Marker", listing.shown(listing.parameter("marker")));
  if (listing.more) listing.xml.add("NextMarker", listing.shown(listing.entries.back().key));
  co_return DFS_AWAIT(listing.finish(true));
}

Reply list_objects_v2(Call& call) {
  Listing listing(call, Listed::keys, "ListBucketResult");
  const std::string token = listing.parameter("continuation-token");
  const std::string start = listing.parameter("start-after");
  const std::optional<std::string> after = token.empty() ? start : from_base64(token);
  if (!after)
    co_return fault("InvalidArgument", "the continuation-token is not one of this server");
  DFS_AWAIT_OK(listing.fetch(*after));
  Xml& xml = listing.xml;
  xml.add("KeyCount", listing.entries.size()).unless_empty("StartAfter", listing.shown(start));
  if (call.request.query.contains("continuation-token")) xml.add("ContinuationToken", token);
  if (listing.more) xml.add("NextContinuationToken", to_base64(listing.entries.back().key));
  co_return DFS_AWAIT(listing.finish(lower_case(listing.parameter("fetch-owner")) == "true"));
}

Reply list_versions(Call& call) {
  return list_with_ids({call, Listed::versions, "ListVersionsResult"},
                       {"version-id-marker", "VersionIdMarker", "NextVersionIdMarker"});
}

Reply list_uploads(Call& call) {
  return list_with_ids({call, Listed::uploads, "ListMultipartUploadsResult"},
                       {"upload-id-marker", "UploadIdMarker", "NextUploadIdMarker"});
}

}  // namespace dfs::gateway::s3
