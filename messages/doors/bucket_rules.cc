#include "messages/doors/bucket_rules.h"

#include <algorithm>
#include <charconv>

#include "messages/doors/buckets.h"
#include "messages/doors/key_events.h"

namespace dfs {

namespace {

bool has_word(const BucketDocuments& documents, const char* name, const std::string& word) {
  const auto found = documents.find(name);
  return found != documents.end() && found->second.contains(word);
}

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t") + 1);
}

}  // namespace

std::string query_value_in(std::string_view text) {
  std::string plain;
  for (size_t at = 0; at < text.size(); ++at) {
    const std::string_view digits = text.substr(at + 1, 2);
    const char* const end = digits.data() + digits.size();
    uint8_t byte = 0;
    if (text[at] == '%' && digits.size() == 2 &&
        std::from_chars(digits.data(), end, byte, 16).ptr == end) {
      plain += static_cast<char>(byte);
      at += 2;
    } else {
      plain += text[at] == '+' ? ' ' : text[at];
    }
  }
  return plain;
}

const char* bad_documents(const BucketDocuments& documents) {
  using namespace document;
  constexpr std::string_view kNames[] = {kPolicy,       kPublicPolicy, kGrants, kObjectGrants,
                                         kPublicBlocks, kOwnership,    kCors,   kLifecycle,
                                         kNotification, kEncryption};
  for (const auto& [name, text] : documents) {
    if (!std::ranges::contains(kNames, name)) return "the name of a document is not known";
    if (text.size() > kDocumentBytesMax) return "a setting of a bucket has at most 64 KiB";
    if (name == kNotification && !text.empty() && !decode<EventRules>(text)) {
      return "the notification is not a list of up to 100 valid rules";
    }
    if (name != kLifecycle || text.empty()) continue;
    const Result<Lifecycle> lifecycle = decode<Lifecycle>(text);
    if (!lifecycle || lifecycle->rules.size() > kLifecycleRulesMax) {
      return "the lifecycle is not a list of up to 1000 rules";
    }
  }
  return nullptr;
}

bool lends_rights(const BucketDocuments& documents) {
  return documents.contains(document::kPolicy) || documents.contains(document::kGrants) ||
         documents.contains(document::kObjectGrants);
}

const char* publicity_of(const BucketDocuments& documents) {
  using namespace document;
  const auto is_blocked = [&](const char* by) { return has_word(documents, kPublicBlocks, by); };
  if (documents.contains(kPublicPolicy) && !is_blocked("RestrictPublicBuckets")) return "policy";
  if (is_blocked("IgnorePublicAcls") || has_word(documents, kOwnership, "Enforced")) return "no";
  if (has_word(documents, kGrants, kEverybody) || has_word(documents, kGrants, kAllUsers)) {
    return "acl";
  }
  return documents.contains(kObjectGrants) ? "objects" : "no";
}

bool KeyFilter::fits_prefix(std::string_view key) const {
  const size_t slashes = prefix.find_first_not_of('/');
  if (slashes == std::string::npos) return prefix.empty();
  return key.starts_with(std::string_view(prefix).substr(slashes));
}

bool KeyFilter::fits(const std::string& key, uint64_t size) const {
  return fits_prefix(key) && size >= size_min && (size_below == 0 || size < size_below);
}

// Tags are stored like the query of a URL. Users may also write that attribute themselves.
bool KeyFilter::fits_tags(const std::string& text) const {
  std::map<std::string, std::string> present;
  for (std::string_view rest = text; !rest.empty();) {
    const size_t size = std::min(rest.find('&'), rest.size());
    const std::string_view pair = without_blanks(rest.substr(0, size));
    const size_t sign = std::min(pair.find('='), pair.size());
    present[query_value_in(pair.substr(0, sign))] =
        query_value_in(pair.substr(std::min(sign + 1, pair.size())));
    rest.remove_prefix(std::min(size + 1, rest.size()));
  }
  return std::ranges::includes(present, tags);
}

int64_t days_after(int64_t from_ms, uint32_t days, int64_t day_ms) {
  return ((std::max<int64_t>(from_ms, 0) + day_ms - 1) / day_ms + days) * day_ms;
}

const char* OpenBucket::invalid() const {
  return gateway.size() > kNameBytesMax ? "the key is too long" : GetBucket{bucket}.invalid();
}

}  // namespace dfs
