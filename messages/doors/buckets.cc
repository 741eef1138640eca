#include "messages/doors/buckets.h"

#include <algorithm>

#include "messages/crypto/customer_key.h"

namespace dfs {

namespace {

constexpr size_t kMetadataBytesMax = 48 * 1024;
constexpr int64_t kYear10000Ms = 253'402'300'800'000;
constexpr size_t kPartNameBytes = 5;

bool has_only(const std::string& text, const char* letters) {
  return text.find_first_not_of(letters) == std::string::npos;
}

const char* bad_bucket_path(const std::string& path) {
  return first_reason({bad_path(path), bad_bucket(path.substr(path.rfind('/') + 1))});
}

const char* bad_metadata(const Metadata& metadata) {
  size_t bytes = 0;
  for (const auto& [name, value] : metadata) {
    if (const char* why = bad_xattr(kMetadataPrefix + name)) return why;
    bytes += name.size() + value.size();
  }
  const bool fits = metadata.size() <= kXattrsMax && bytes <= kMetadataBytesMax;
  return fits ? nullptr : "the metadata has more than 256 names or 48 KiB";
}

const char* bad_new_key(const KeyName& name) {
  if (name.key.size() > kKeyNameBytesMax) return "the key is longer than 1024 bytes";
  return name.version.empty() ? name.invalid() : "the heads choose the id of a new version";
}

const char* bad_key_range(const FileRange& range) {
  const bool fits = range.offset <= kFileBytesMax && range.length <= kFileBytesMax;
  return fits ? nullptr : "the range is beyond 1 PiB";
}

}  // namespace

const char* bad_bucket(const std::string& name) {
  const std::string labels = "." + name + ".";
  const auto has = [&](const char* text) { return labels.contains(text); };
  if (name.size() < 3 || name.size() > 63 ||
      !has_only(name, "abcdefghijklmnopqrstuvwxyz0123456789.-")) {
    return "a bucket name has 3 to 63 small letters, digits, dots and hyphens";
  }
  if (has("..") || has(".-") || has("-.")) {
    return "a bucket name has a letter or digit at both ends, and beside each dot";
  }
  const bool is_address =
      has_only(name, "0123456789.") && std::count(name.begin(), name.end(), '.') == 3;
  return is_address ? "a bucket name must not look like an IP address" : nullptr;
}

const char* bad_key(const std::string& key) {
  if (key.empty() || key[0] == '/') return "a key must not be empty or begin with /";
  if (key.substr(0, key.find('/')) == kUploadsDirectory) {
    return "the directory .uploads is reserved for multipart uploads";
  }
  return bad_path(KeyName{"", key}.path());
}

const char* bad_etag(const std::string& etag) {
  const bool fits = !etag.empty() && etag.size() <= 64 && has_only(etag, "0123456789abcdef-");
  return fits ? nullptr : "an entity tag has 1 to 64 hex digits and hyphens";
}

std::string common_prefix(const std::string& key, const std::string& prefix,
                          const std::string& delimiter) {
  if (delimiter.empty() || !key.starts_with(prefix)) return {};
  const size_t at = key.find(delimiter, prefix.size());
  return at == key.npos ? std::string() : key.substr(0, at + delimiter.size());
}

std::string storage_class_of(const std::string& pool) {
  std::string name = pool.empty() ? kStandardClass : pool;
  for (char& c : name) {
    if (c >= 'a' && c <= 'z') c = static_cast<char>(c - 'a' + 'A');
    if ((c < 'A' || c > 'Z') && (c < '0' || c > '9')) c = '_';
  }
  return name;
}

std::string part_name(uint32_t part) {
  const std::string digits = std::to_string(part);
  return std::string(kPartNameBytes - std::min(kPartNameBytes, digits.size()), '0') + digits;
}

std::string KeyName::path() const {
  return bucket + "/" + key.substr(0, key.size() - (is_directory() ? 1 : 0));
}

const char* KeyName::invalid() const {
  if (version.size() > kNameBytesMax) return "the version id is longer than 255 bytes";
  return first_reason({bad_bucket_path(bucket), bad_key(key), bad_path(path())});
}

const char* ObjectLock::invalid() const {
  if (mode > RetentionMode::compliance) return "the retention mode is not known";
  if (until_ms < 0 || until_ms >= kYear10000Ms)
    return "the retention ends before 1970 or after 9999";
  const bool complete = (mode == RetentionMode::none) == (until_ms == 0);
  return complete ? nullptr : "a retention needs both a mode and a date";
}

const char* KeyOrigin::invalid() const {
  if (!is_set()) return made_ms == 0 ? nullptr : "an origin needs a version id";
  const auto is_visible = [](char c) { return c > ' ' && c <= '~'; };
  if (version.size() > kNameBytesMax || !std::ranges::all_of(version, is_visible)) {
    return "a version id has 1 to 255 visible ASCII characters";
  }
  return made_ms > 0 && made_ms < kYear10000Ms ? nullptr
                                               : "an origin needs a time from 1970 to 9999";
}

const char* GetBucket::invalid() const {
  return key.empty() ? bad_bucket_path(bucket) : KeyName{bucket, key}.invalid();
}

const char* ChangeBucket::invalid() const {
  if (action < BucketAction::create || action > BucketAction::set_documents ||
      settings.versioning > Versioning::suspended || settings.mode > RetentionMode::compliance) {
    return "the action or a setting is not known";
  }
  if (action == BucketAction::set_versioning && settings.versioning == Versioning::off) {
    return "versioning can be suspended, but not turned off";
  }
  if (settings.days > 36'500 || settings.years > 100) return "a retention lasts at most 100 years";
  return first_reason({bad_bucket_path(bucket), bad_documents(documents)});
}

const char* OpenKey::invalid() const {
  return first_reason({name.invalid(), bad_key_range(range)});
}

const char* PutKey::invalid() const {
  const size_t joins = joined.bytes.empty() ? 0 : 1;
  const size_t record = kPartNameBytes + kPartEtagBytes;
  if (stored.size() + copied.size() + joins != 1) return "there is not exactly one content";
  if (joins + (part != 0 ? 1 : 0) != (upload.empty() ? 0u : 1u)) {
    return "an upload needs either a part or parts to join";
  }
  if (part > kPartsMax || joined.bytes.size() > kPartsMax * record) return "over 10000 parts";
  if (joined.bytes.size() % record != 0) return "the list of parts is cut";
  if (const char* why = first_reason({bad_etag(etag), origin.invalid()})) return why;
  const bool has_check = !key_check.bytes.empty();
  if (has_check && key_check.bytes.size() != kKeyCheckBytes) return "the key check is not 88 bytes";
  for (const CommitFile& content : stored) {
    if (has_check && content.size > 0 && !has_customer_key(content.seal)) {
      return "the content is not sealed with a customer's key";
    }
    if (content.path != name.path()) return "the content is for another path";
    if (const char* why = content.invalid()) return why;
  }
  for (const KeySource& source : copied) {
    if (const char* why = OpenKey{source.name, source.range}.invalid()) return why;
  }
  return first_reason({bad_new_key(name), bad_metadata(metadata), lock.invalid()});
}

const char* ChangeKey::invalid() const {
  if (action < KeyAction::set_tags || action > KeyAction::set_grants) {
    return "the action is not known";
  }
  return first_reason({name.invalid(), bad_metadata({{kTagsMetadata, tags}}), lock.invalid()});
}

const char* ListKeys::invalid() const {
  if (listed < Listed::keys || listed > Listed::uploads) return "the kind of listing is not known";
  if (limit == 0 || limit > kListEntriesMax) return "limit is not between 1 and 1000";
  for (const std::string* text : {&prefix, &delimiter, &from, &after_version}) {
    if (text->size() > kPathBytesMax) return "a prefix, delimiter or marker is over 4096 bytes";
  }
  return bad_bucket_path(bucket);
}

const char* BeginUpload::invalid() const {
  if (name.is_directory()) return "a key that ends with / is a directory, and has no content";
  return first_reason({bad_new_key(name), bad_metadata(metadata), lock.invalid()});
}

const char* ListParts::invalid() const {
  return after > kPartsMax || limit > kListEntriesMax ? "after or limit is too high"
                                                      : name.invalid();
}

}  // namespace dfs
