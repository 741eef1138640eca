#include "actors/gateway/s3/headers.h"

#include "actors/gateway/s3/formats/lifecycle.h"
#include "messages/reasons.h"
#include "messages/utf8.h"

namespace dfs::gateway::s3 {

namespace {

constexpr size_t kUserMetadataBytesMax = 2048;
// Without a pool of that name, ZDFS stores each of them as STANDARD.
constexpr const char* kAmazonClasses =
    "REDUCED_REDUNDANCY STANDARD_IA ONEZONE_IA INTELLIGENT_TIERING GLACIER GLACIER_IR "
    "DEEP_ARCHIVE";
constexpr std::string_view kUserMetadata = "x-amz-meta-";

std::string without_chunking(const std::string& encodings) {
  if (!encodings.contains("aws-chunked")) return encodings;
  std::string rest;
  for (const std::string_view encoding : items_of(encodings, ',')) {
    if (encoding != "aws-chunked") rest.append(rest.empty() ? "" : ", ").append(encoding);
  }
  return rest;
}

Result<Metadata> metadata_in(const HttpRequest& request) {
  Metadata metadata;
  size_t bytes = 0;
  for (const auto& [name, value] : request.headers) {
    if (name.starts_with(kUserMetadata)) {
      const bool fits = is_plain_text(name) && name.find_first_of(" :") == name.npos &&
                        value.find_first_of("\r\n") == value.npos;
      if (!fits) return fault("InvalidArgument", "metadata must fit into a header");
      bytes += name.size() - kUserMetadata.size() + value.size();
      metadata[name] = value;
    } else if (is_among(name, kContentHeaders)) {
      const std::string kept = name == "content-encoding" ? without_chunking(value) : value;
      if (!kept.empty()) metadata[name] = kept;
    }
  }
  if (bytes > kUserMetadataBytesMax) return fault("MetadataTooLarge", "metadata has 2 KiB at most");
  return metadata;
}

Result<ObjectLock> lock_in(const HttpRequest& request, int64_t now_ms) {
  const std::string mode = request.header("x-amz-object-lock-mode");
  const std::string until = request.header("x-amz-object-lock-retain-until-date");
  const std::string hold = request.header("x-amz-object-lock-legal-hold");
  ObjectLock lock;
  if (!mode.empty() || !until.empty()) {
    DFS_VALUE(lock, retention_of(mode_named(mode), until, now_ms));
  }
  lock.legal_hold = hold == "ON";
  if (hold.empty() || is_among(hold, "ON OFF")) return lock;
  return fault("InvalidArgument", "x-amz-object-lock-legal-hold is ON or OFF");
}

}  // namespace

Result<void> add_tag(Tags& tags, const std::string& name, const std::string& value, size_t most) {
  const auto letters = [](const std::string& text) {
    return std::count_if(text.begin(), text.end(), [](char c) { return (c & 0xc0) != 0x80; });
  };
  if (name.empty() || letters(name) > 128 || letters(value) > 256 || !is_plain_text(name + value)) {
    return fault("InvalidTag", "a tag has a name of 1 to 128 characters and a value of up to 256");
  }
  if (!tags.emplace(name, value).second) return fault("InvalidTag", "two tags are named " + name);
  if (tags.size() <= most) return {};
  return fault("InvalidTag", "there are more than " + std::to_string(most) + " tags");
}

Result<Tags> tags_in(std::string_view text, size_t most) {
  Tags tags;
  for (const std::string_view item : items_of(text, '&')) {
    std::string pair(item);
    std::replace(pair.begin(), pair.end(), '+', ' ');
    DFS_VALUE(const std::string name, unescaped(cut_at(pair, '=').first));
    DFS_VALUE(const std::string value, unescaped(cut_at(pair, '=').second));
    DFS_CHECK(add_tag(tags, name, value, most));
  }
  return tags;
}

Result<Tags> tags_in(const Element& tagging, size_t most) {
  if (!tagging["TagSet"].exists()) return malformed_xml("it has no TagSet");
  return tags_in_list(tagging["TagSet"], most);
}

Result<Tags> tags_in_list(const Element& list, size_t most) {
  Tags tags;
  for (const Element& tag : list.children) {
    DFS_CHECK(add_tag(tags, tag["Key"].text, tag["Value"].text, most));
  }
  return tags;
}

std::string tags_text(const Tags& tags) {
  std::string text;
  for (const auto& [name, value] : tags) {
    text += (text.empty() ? "" : "&") + encoded(name) + "=" + encoded(value);
  }
  return text;
}

Tags stored_tags(const Metadata& metadata) {
  Result<Tags> tags = tags_in(value_in(metadata, kTagsMetadata), SIZE_MAX);
  return tags ? std::move(*tags) : Tags();
}

Result<Intent> intent_in_headers(const Call& call) {
  const HttpRequest& request = call.request;
  Intent intent;
  DFS_VALUE(intent.tags, tags_in(request.header("x-amz-tagging"), kObjectTagsMax));
  DFS_VALUE(intent.acl, acl_in_headers(request, call.rules->uid));
  DFS_VALUE(intent.lock, lock_in(request, call.bus().wall_ms()));
  intent.sets_legal_hold = !request.header("x-amz-object-lock-legal-hold").empty();
  intent.storage_class = request.header(kStorageClassHeader);
  intent.cipher = request.header(kCipherHeader);
  intent.customer_cipher = request.header(std::string(kKeyHeaders) + "algorithm");
  return intent;
}

Result<std::optional<WantedAcl>> acl_in_headers(const HttpRequest& request, uint32_t owner) {
  DFS_VALUE(std::optional<Grants> grants, grants_in(request, owner));
  if (!grants) return std::optional<WantedAcl>();
  const std::string canned = request.header("x-amz-acl");
  return std::optional(WantedAcl{std::move(*grants), owner, canned, canned.empty()});
}

Result<PutKey> put_by_headers(const Call& call) {
  const HttpRequest& request = call.request;
  if (call.name.key.size() > kKeyNameBytesMax) {
    return fault("KeyTooLongError", "a key has at most 1024 bytes");
  }
  if (!is_utf8(call.name.key)) return fault("InvalidURI", "a key must be UTF-8");
  const std::string cipher = request.header(kCipherHeader);
  if (cipher.starts_with("aws:kms")) return not_implemented("KMS");
  if (!cipher.empty() && cipher != "AES256") {
    return fault("InvalidArgument", "ZDFS does not know the encryption " + encoded(cipher));
  }
  if (call.key && call.name.is_directory()) {
    return fault("InvalidRequest", "a key that ends with / is a directory, and has no encryption");
  }
  PutKey put{.name = call.name, .encrypted = !cipher.empty(), .key_check = call.key.make_check()};
  DFS_VALUE(put.metadata, metadata_in(request));
  put.conditions = {etags_in(request.header("if-match")),
                    etags_in(request.header("if-none-match"))};
  return put;
}

bool encrypts_by_default(const Call& call) {
  return !call.key && call.rules->documents.contains(document::kEncryption);
}

void note_encryption(PutKey& put, uint64_t size) {
  put.metadata.erase(kEncryptedMetadata);
  if (put.encrypted && size == 0 && !put.name.is_directory()) {
    put.metadata[kEncryptedMetadata] = "yes";
  }
}

bool is_encrypted(const KeyView& view) {
  return view.content.info.encrypted ||
         (view.entry.size == 0 && view.metadata.contains(kEncryptedMetadata));
}

Task<Result<std::string>> pool_of_class(const Call& call, std::string storage_class,
                                        bool is_needed) {
  const bool is_standard =
      storage_class.empty() || storage_class_of(storage_class) == kStandardClass;
  if (!is_standard && storage_class.size() <= kNameBytesMax) {
    GetBucket request{call.name.bucket, call.name.is_directory() ? "" : call.name.key,
                      storage_class};
    const Result<BucketView> bucket = DFS_AWAIT(call.ask(std::move(request)));
    if (!bucket && !bucket.error().has_reason(reason::kPool)) co_return bucket.error();
    if (!bucket) co_return fault("InvalidStorageClass", bucket.error().text);
    if (!bucket->class_pool.empty()) co_return bucket->class_pool;
  }
  if (!is_needed && (is_standard || is_among(storage_class, kAmazonClasses)))
    co_return std::string();
  co_return fault("InvalidStorageClass", "no pool has the name of the storage class " +
                                             encoded(storage_class) + "; see dfsctl pool list");
}

std::vector<std::string> etags_in(std::string_view list) {
  std::vector<std::string> etags;
  for (const std::string_view item : items_of(list, ',')) std::erase(etags.emplace_back(item), '"');
  return etags;
}

bool bypasses_governance(const HttpRequest& request) {
  return lower_case(request.header("x-amz-bypass-governance-retention")) == "true";
}

// "/BUCKET/KEY?versionId=ID"
Result<KeyName> copy_source(const Call& call) {
  std::string header = call.request.header("x-amz-copy-source");
  // A version id from another store may have a plus sign, and clients do not encode it.
  std::replace(header.begin(), std::ranges::find(header, '?'), '+', ' ');
  const auto [escaped, query] = cut_at(header, '?');
  DFS_VALUE(const std::string path, unescaped(escaped));
  const auto [bucket, key] = cut_at(std::string_view(path).substr(path.starts_with('/')), '/');
  if (key.empty() || !(query.empty() || query.starts_with("versionId="))) {
    return fault("InvalidArgument", "x-amz-copy-source is not BUCKET/KEY[?versionId=ID]");
  }
  DFS_VALUE(KeyName name, call.key_name(bucket, key));
  DFS_VALUE(name.version, unescaped(cut_at(query, '=').second));
  return name;
}

void add_expiration(HttpResponse& response, const Call& call, const KeyEntry& entry,
                    const Metadata& metadata, int64_t born_ms) {
  if (call.rules->lifecycle.rules.empty() || !entry.latest) return;
  const std::string header =
      expiration_of(call.rules->lifecycle, call.name.key, entry.size,
                    value_in(metadata, kTagsMetadata), born_ms != 0 ? born_ms : entry.modified_ms);
  if (!header.empty()) response.headers.emplace_back("x-amz-expiration", header);
}

Result<const Algorithm*> wanted_algorithm(const HttpRequest& request) {
  const std::string name = request.header(kAlgorithmHeader);
  const Algorithm* const algorithm = algorithm_named(name);
  if (algorithm == nullptr && !name.empty()) return not_implemented("the checksum " + name);
  return algorithm;
}

RetentionMode mode_named(const std::string& word) {
  for (const RetentionMode mode : {RetentionMode::governance, RetentionMode::compliance}) {
    if (word == mode_word(mode)) return mode;
  }
  return RetentionMode::none;
}

Result<ObjectLock> retention_of(RetentionMode mode, const std::string& until, int64_t now_ms) {
  const int64_t until_ms = ms_of_iso_time(until).value_or(0);
  if (mode != RetentionMode::none && until_ms > now_ms) return ObjectLock{mode, until_ms};
  return fault("InvalidArgument", "a retention needs GOVERNANCE or COMPLIANCE, and a future date");
}

bool is_checksum(const Metadata::value_type& pair) {
  return pair.first.starts_with("x-amz-checksum-");
}

void add_checksums(HttpResponse& response, const Metadata& metadata) {
  for (const auto& [name, value] : metadata) {
    if (name.starts_with("x-amz-checksum-")) response.headers.emplace_back(name, value);
  }
}

void add_checksums(Xml& xml, const Metadata& metadata) {
  for (const Algorithm& each : kAlgorithms)
    xml.unless_empty(each.element, value_in(metadata, each.header));
  xml.unless_empty("ChecksumType", value_in(metadata, kChecksumTypeHeader));
}

std::string value_in(const Metadata& metadata, const std::string& name) {
  const auto found = metadata.find(name);
  return found == metadata.end() ? std::string() : found->second;
}

}  // namespace dfs::gateway::s3
