#include "actors/gateway/s3/headers.h"

#include "messages/utf8.h"

namespace dfs::gateway::s3 {

namespace {

constexpr size_t kUserMetadataBytesMax = 2048;
constexpr std::string_view kUserMetadata = "x-amz-meta-";

std::string without_chunking(const std::string& encodings) {
  if (encodings.find("aws-chunked") == encodings.npos) return encodings;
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
  DFS_VALUE(const Tags tags, tags_in(request.header("x-amz-tagging"), kObjectTagsMax));
  if (!tags.empty()) metadata[kTagsMetadata] = tags_text(tags);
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

std::string tags_text(const Tags& tags) {
  std::string text;
  for (const auto& [name, value] : tags) {
    text += (text.empty() ? "" : "&") + encoded(name) + "=" + encoded(value);
  }
  return text;
}

Result<PutKey> put_by_headers(const Call& call) {
  const HttpRequest& request = call.request;
  if (call.name.key.size() > kKeyNameBytesMax) {
    return fault("KeyTooLongError", "a key has at most 1024 bytes");
  }
  if (!is_utf8(call.name.key)) return fault("InvalidURI", "a key must be UTF-8");
  DFS_CHECK(check_no_acl(request));
  const std::string kind = request.header("x-amz-storage-class");
  if (!kind.empty() && kind != "STANDARD") return not_implemented("the storage class " + kind);
  const std::string cipher = request.header("x-amz-server-side-encryption");
  if (!cipher.empty() && cipher != "AES256") return not_implemented("the encryption " + cipher);
  PutKey put{.name = call.name, .encrypted = !cipher.empty()};
  DFS_VALUE(put.metadata, metadata_in(request));
  DFS_VALUE(put.lock, lock_in(request, call.bus().wall_ms()));
  put.conditions = {etags_in(request.header("if-match")),
                    etags_in(request.header("if-none-match"))};
  return put;
}

std::vector<std::string> etags_in(std::string_view list) {
  std::vector<std::string> etags;
  for (const std::string_view item : items_of(list, ',')) std::erase(etags.emplace_back(item), '"');
  return etags;
}

bool bypasses_governance(const HttpRequest& request) {
  return lower_case(request.header("x-amz-bypass-governance-retention")) == "true";
}

Error acl_refusal() {
  return fault("AccessControlListNotSupported",
               "the rights are those of the files; change them with dfsctl chmod or dfsctl acl");
}

Result<void> check_no_acl(const HttpRequest& request) {
  for (const auto& [name, value] : request.headers) {
    const bool opens = name == "x-amz-acl" && !is_among(value, "private bucket-owner-full-control");
    if (opens || name.starts_with("x-amz-grant-")) return acl_refusal();
  }
  return {};
}

Result<const Algorithm*> wanted_algorithm(const HttpRequest& request) {
  const std::string name = request.header(kAlgorithmHeader);
  const Algorithm* const algorithm = algorithm_named(name);
  if (algorithm == nullptr && !name.empty()) return not_implemented("the checksum " + name);
  return algorithm;
}

const char* mode_word(RetentionMode mode) {
  return mode == RetentionMode::compliance ? "COMPLIANCE" : "GOVERNANCE";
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
