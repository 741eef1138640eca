#include "actors/gateway/s3/formats/form_policy.h"

#include <algorithm>
#include <set>

#include "actors/gateway/http/http.h"
#include "actors/gateway/http/text.h"
#include "actors/gateway/s3/formats/errors.h"
#include "messages/codec.h"
#include "messages/encoding/json.h"

namespace dfs::gateway::s3 {

namespace {

// A checksum can only make the upload fail.
constexpr const char* kFreeFields =
    "awsaccesskeyid signature policy x-amz-signature x-amz-checksum-* x-ignore-*";

Error invalid_policy(const std::string& why) {
  return fault("InvalidPolicyDocument", "the policy of the form is not valid: " + why);
}

Result<std::string> word_in(Value value) {
  std::string_view text;
  uint64_t number = 0;
  if (value.as_str(text)) return std::string(text);
  if (value.as_uint(number)) return std::to_string(number);
  return invalid_policy("a text or a number is missing");
}

class FormCheck {
 public:
  explicit FormCheck(const FormFields& fields) : fields_(fields) {}

  Result<void> apply(Value condition) {
    const bool is_pair = condition.is_map() && condition.size() == 1;
    if (!is_pair && !(condition.is_array() && condition.size() == 3)) {
      return invalid_policy("a condition is one pair, or a list of three");
    }
    DFS_VALUE(const std::string first, word_in(is_pair ? condition.key_at(0) : condition.at(0)));
    DFS_VALUE(const std::string second, word_in(is_pair ? condition.value_at(0) : condition.at(1)));
    if (is_pair) return compare(lower_case(first), second, false);
    DFS_VALUE(const std::string third, word_in(condition.at(2)));
    const std::string test = lower_case(first);
    if (test == "content-length-range") return limit(whole_number(second), whole_number(third));
    if (!is_among(test, "eq starts-with") || !second.starts_with('$')) {
      return invalid_policy("the tests are eq, starts-with and content-length-range");
    }
    return compare(lower_case(second.substr(1)), third, test == "starts-with");
  }

  Result<FileSizes> finish() const {
    for (const auto& [name, value] : fields_) {
      if (named_.contains(name) || is_among(name, kFreeFields)) continue;
      return fault("AccessDenied", "the policy has no condition for the field " + encoded(name));
    }
    return sizes_;
  }

 private:
  Result<void> compare(const std::string& name, const std::string& wanted, bool is_prefix) {
    named_.insert(name);
    const auto field = fields_.find(name);
    const std::string value = field == fields_.end() ? "" : field->second;
    const auto fits = [&](std::string_view text) { return text.starts_with(wanted); };
    // A browser takes the last type of a list.
    const bool all_fit = name != "content-type" || std::ranges::all_of(items_of(value, ','), fits);
    if (is_prefix ? fits(value) && all_fit : value == wanted) return {};
    return fault("AccessDenied", "the field " + encoded(name) + " breaks the policy of the form");
  }

  Result<void> limit(std::optional<uint64_t> least, std::optional<uint64_t> most) {
    if (!least || !most) return invalid_policy("content-length-range needs two numbers");
    sizes_ = {std::max(sizes_.least, *least), std::min(sizes_.most, *most)};
    return {};
  }

  const FormFields& fields_;
  std::set<std::string> named_;
  FileSizes sizes_;
};

}  // namespace

Result<FileSizes> check_form_policy(std::string_view json, const FormFields& fields,
                                    int64_t now_ms) {
  const Result<std::string> bytes = msgpack_of(json);
  if (!bytes) return invalid_policy(bytes.error().text);
  const Result<Document> document = Document::parse(*bytes);
  if (!document) return invalid_policy(document.error().text);
  std::string_view expiration;
  document->root().find("expiration").as_str(expiration);
  const std::optional<int64_t> end_ms = ms_of_iso_time(std::string(expiration));
  const Value conditions = document->root().find("conditions");
  if (!end_ms || !conditions.is_array()) {
    return invalid_policy("it needs conditions, and an expiration such as 2026-12-25T09:30:00Z");
  }
  if (*end_ms <= now_ms) return fault_at(now_ms, "AccessDenied", "the form has expired");
  FormCheck check(fields);
  for (size_t i = 0; i < conditions.size(); ++i) DFS_CHECK(check.apply(conditions.at(i)));
  return check.finish();
}

}  // namespace dfs::gateway::s3
