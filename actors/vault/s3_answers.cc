#include "actors/vault/s3_answers.h"

#include <algorithm>
#include <charconv>
#include <ctime>

#include "actors/common/xml_reader.h"
#include "actors/vault/names.h"

namespace dfs::vault {

namespace {

constexpr size_t kToldBytesMax = 200;
constexpr size_t kAnswerDepthMax = 16;
constexpr size_t kAnswerElementsMax = 200'000;  // a key of a list has about ten
constexpr uint32_t kSlowDownMs = 1000;

struct AnswerElement {
  std::string name = {};
  std::string text = {};
  std::vector<AnswerElement> children = {};

  // The first such child, or an empty element.
  const AnswerElement& operator[](std::string_view wanted) const {
    static const AnswerElement none;
    const auto found = std::ranges::find(children, wanted, &AnswerElement::name);
    return found == children.end() ? none : *found;
  }
  bool has(std::string_view wanted) const { return !(*this)[wanted].name.empty(); }
};

// It keeps what came before a flaw.
class AnswerTree final : public XmlReader {
 public:
  explicit AnswerTree(std::string_view body) : XmlReader(Names::as_written) {
    // A slow server keeps its connection alive with blanks.
    body.remove_prefix(std::min(body.find_first_not_of(" \t\r\n"), body.size()));
    flaw = read(body);
  }

  AnswerElement root;
  const char* flaw = nullptr;

 private:
  void on_begin(std::string_view name, Attributes) override {
    open_.push_back(open_.empty() ? &root : &open_.back()->children.emplace_back());
    open_.back()->name = name.substr(name.find(':') + 1);
    if (open_.size() > kAnswerDepthMax || ++elements_ > kAnswerElementsMax)
      refuse("it is too large");
  }
  void on_end() override { open_.pop_back(); }
  void on_text(std::string_view text) override { open_.back()->text += text; }

  std::vector<AnswerElement*> open_;
  size_t elements_ = 0;
};

// The server is a stranger, and its words reach terminals.
std::string told_in(const AnswerElement& element) {
  std::string text = element.text.substr(0, kToldBytesMax);
  std::ranges::replace_if(
      text, [](char c) { return c < ' ' || c > '~'; }, ' ');
  return text;
}

std::optional<uint64_t> told_number(std::string_view text, int base = 10) {
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number, base);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

// "2026-12-30T08:42:00.125Z", without the part of a second.
std::optional<int64_t> told_time_ms(const std::string& text) {
  std::tm parts{};
  if (strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts) == nullptr) return std::nullopt;
  return int64_t{timegm(&parts)} * 1000;
}

std::string decoded_key(std::string_view text) {
  std::string key;
  while (!text.empty()) {
    const auto byte =
        text[0] == '%' && text.size() >= 3 ? told_number(text.substr(1, 2), 16) : std::nullopt;
    key += byte ? static_cast<char>(*byte) : text[0] == '+' ? ' ' : text[0];
    text.remove_prefix(byte ? 3 : 1);
  }
  return key;
}

// GLACIER_IR and Google's ARCHIVE answer at once.
bool names_archive_class(const AnswerElement& parent) {
  const std::string& name = parent["StorageClass"].text;
  return name == "GLACIER" || name == "DEEP_ARCHIVE";
}

bool may_pass(const S3Call& call, long status, const std::string& code) {
  // Any other conflict is a lock.
  if (status == 409) {
    return call.method == "GET" || code == "OperationAborted" ||
           code == "ConditionalRequestConflict" || code == "ConcurrentModification";
  }
  return (status >= 500 && status != 501) || status == 408 || code == "RequestTimeout" ||
         code == "BadDigest" || code == "IncompleteBody";
}

const char* right_for(const S3Call& call) {
  if (call.name.empty()) return "s3:ListBucket";
  if (call.method == "GET") return "s3:GetObject and s3:ListBucket";
  return call.method == "PUT" ? "s3:PutObject" : "s3:DeleteObject";
}

// The keys of a vault have no tags.
bool rule_meets_vault(const S3Address& address, const AnswerElement& rule) {
  const AnswerElement& outer = rule.has("Filter") ? rule["Filter"] : rule;
  const AnswerElement& filter = outer.has("And") ? outer["And"] : outer;
  if (rule["Status"].text != "Enabled" || filter.has("Tag")) return false;
  const std::string& prefix = filter["Prefix"].text;
  return std::ranges::any_of(std::array{kWriters, kPoints, kHeads, kObjects},
                             [&](const char* each) {
                               const std::string folder = address.prefix + each;
                               return folder.starts_with(prefix) || prefix.starts_with(folder);
                             });
}

void note_rule(const AnswerElement& rule, BucketProtection& protection) {
  for (const AnswerElement& action : rule.children) {
    if (action.name == "Expiration" && (action.has("Days") || action.has("Date")))
      protection.expires_keys = true;
    if (action.name == "Transition" && names_archive_class(action)) protection.archives_keys = true;
  }
}

}  // namespace

// Only the server's own word makes a key missing. A proxy may say 404 for other reasons.
Error error_of_answer(const S3Address& address, const S3Call& call, long status,
                      std::string_view body) {
  const AnswerTree answer(body);
  const std::string code = told_in(answer.root["Code"]);
  const std::string message = told_in(answer.root["Message"]);
  const std::string said = address.origin + " answers " + call.method + " with " +
                           std::to_string(status) + (code.empty() ? "" : " " + code) +
                           (message.empty() ? "" : " (" + message + ")") +
                           (address.proxy.empty() ? "" : " through the proxy " + address.proxy);
  if (code == "NoSuchKey" && !call.name.empty()) return {Code::not_found, said};
  if (code == "NoSuchBucket") {
    return {Code::invalid,
            address.origin + " has no bucket " + address.bucket + "; create it there first"};
  }
  // MinIO says SlowDownRead for a key that has lost too many of its parts.
  if (status == 429 || code == "SlowDown" || code == "TooManyRequests" ||
      code == "RequestRateLimitExceeded") {
    return {Code::unavailable, said, {}, kSlowDownMs};
  }
  if (code == "InvalidObjectState") {
    return {Code::denied,
            said +
                "; a vault needs a storage class that answers at once, so thaw its keys and remove "
                "the lifecycle rule",
            {{"reason", kArchivedKey}}};
  }
  if (may_pass(call, status, code)) return {Code::unavailable, said};
  if (code == "RequestTimeTooSkewed") return {Code::denied, said + "; set the clock of the head"};
  if ((code + message).contains("uota")) {
    return {Code::denied, said + "; the bucket is full, so raise its quota"};
  }
  if (status == 401 || status == 403) {
    return {Code::denied,
            said + "; check the key for the bucket, and its rights: " + right_for(call)};
  }
  if (status == 413) return {Code::invalid, said + "; let the server and its proxy take 32 MiB"};
  const bool is_lock = status == 405 || status == 409 || status == 412 || status == 423;
  if (call.method == "DELETE" || (call.method == "PUT" && is_lock)) {
    return {Code::denied, said + "; check the locks of the bucket"};
  }
  return {Code::invalid, said + "; check the endpoint and the region"};
}

// MinIO names its region in each error, so only one code asks for another region.
std::string region_in(std::string_view body) {
  const AnswerTree answer(body);
  const std::string region = told_in(answer.root["Region"]);
  return answer.root["Code"].text == "AuthorizationHeaderMalformed" && is_region(region)
             ? region
             : std::string();
}

Result<NamePage> parse_list(const S3Address& address, const S3Call& call, std::string_view body) {
  const AnswerTree answer(body);
  const AnswerElement& list = answer.root;
  // A slow server has sent its status before it fails.
  if (list.name == "Error") {
    return Error{Code::unavailable, address.origin + " ends a list with " + told_in(list["Code"])};
  }
  if (!list.name.empty() && list.name != "ListBucketResult") {
    return Error{Code::invalid, address.origin + " does not answer as S3 does; check the endpoint"};
  }
  if (answer.flaw != nullptr) {
    return Error{Code::unavailable, address.origin + " gives no whole list (" + answer.flaw +
                                        "); if that stays, check the endpoint"};
  }
  NamePage page{.token = list["NextContinuationToken"].text};
  const std::string& truncated = list["IsTruncated"].text;
  page.more = truncated == "true" || (truncated != "false" && !page.token.empty());
  const bool is_encoded = list["EncodingType"].text == "url";
  std::string last;
  for (const AnswerElement& entry : list.children) {
    if (entry.name != "Contents") continue;
    std::string key = is_encoded ? decoded_key(entry["Key"].text) : entry["Key"].text;
    if (key <= last || !key.starts_with(call.query.at("prefix"))) {
      return Error{
          Code::invalid,
          address.origin +
              " does not list keys in their order; a vault needs a general-purpose bucket"};
    }
    page.names.push_back(key.substr(address.prefix.size()));
    page.facts.push_back({told_number(entry["Size"].text), names_archive_class(entry),
                          told_time_ms(entry["LastModified"].text)});
    last = std::move(key);
  }
  return page;
}

void note_protection(const S3Address& address, std::string_view body,
                     BucketProtection& protection) {
  const AnswerTree answer(body);
  if (answer.flaw != nullptr) return;
  const AnswerElement& root = answer.root;
  const std::string& kind = root.name == "Error" ? root["Code"].text : root.name;
  if (kind == "VersioningConfiguration") {
    protection.has_versions = root["Status"].text == "Enabled";
  } else if (kind == "ObjectLockConfiguration" || kind == "ObjectLockConfigurationNotFoundError") {
    const AnswerElement& retention = root["Rule"]["DefaultRetention"];
    protection.lock_days = told_number(retention["Days"].text).value_or(0) +
                           365 * told_number(retention["Years"].text).value_or(0);
    protection.lock_has_bypass = retention["Mode"].text == "GOVERNANCE";
  } else if (kind == "LifecycleConfiguration" || kind == "NoSuchLifecycleConfiguration") {
    // Google has rules of another form under the same name.
    protection.tells_lifecycle = !root["Rule"].has("Action");
    for (const AnswerElement& rule : root.children) {
      if (rule_meets_vault(address, rule)) note_rule(rule, protection);
    }
  }
}

}  // namespace dfs::vault
