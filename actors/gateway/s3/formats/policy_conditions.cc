#include "actors/gateway/s3/formats/policy_conditions.h"

#include <algorithm>

#include "actors/gateway/http/networks.h"
#include "actors/gateway/http/text.h"
#include "actors/gateway/s3/formats/errors.h"
#include "actors/gateway/s3/formats/wildcards.h"

namespace dfs::gateway::s3 {

struct Condition::Test {
  const char* name;
  bool negated;
  bool (*is_valid)(const std::string& value);
  bool (*fits)(const std::string& value, const std::string& fact);
};

namespace {

constexpr std::string_view kUserNameVariable = "${aws:username}";
constexpr const char* kOtherFacts =
    "aws:sourceip aws:securetransport aws:referer aws:useragent aws:username aws:currenttime "
    "s3:prefix s3:delimiter s3:max-keys s3:versionid";
// As with Amazon, a wider network counts as the public.
constexpr size_t kNarrowIpv4Bits = 8;
constexpr size_t kNarrowIpv6Bits = 32;

using Text = const std::string&;

bool is_text(Text value) {
  return check_variables(value).ok();
}
bool is_flag(Text value) {
  return is_among(lower_case(value), "true false");
}
bool is_network(Text value) {
  return network_in(value).has_value();
}
std::optional<uint64_t> number_in(Text text) {
  return whole_number(text);
}
template <auto Read>
bool is_readable(Text value) {
  return Read(value).has_value();
}
template <auto Read, class Order>
bool compares(Text value, Text fact) {
  const auto given = Read(fact);
  return given && Order()(*given, *Read(value));
}
bool equals(Text value, Text fact) {
  return value == fact;
}
bool equals_in_any_case(Text value, Text fact) {
  return lower_case(value) == lower_case(fact);
}
bool is_like(Text value, Text fact) {
  return fits_pattern(value, fact);
}
bool is_in_network(Text value, Text fact) {
  const std::optional<Network> host = network_in(fact);
  return host && network_in(value)->contains(*host);
}

constexpr auto kIsNumber = is_readable<number_in>;
constexpr auto kIsTime = is_readable<ms_of_iso_time>;
constexpr Condition::Test kTests[] = {
    {"StringEquals", false, is_text, equals},
    {"StringNotEquals", true, is_text, equals},
    {"StringEqualsIgnoreCase", false, is_text, equals_in_any_case},
    {"StringNotEqualsIgnoreCase", true, is_text, equals_in_any_case},
    {"StringLike", false, is_text, is_like},
    {"StringNotLike", true, is_text, is_like},
    {"Bool", false, is_flag, equals_in_any_case},
    {"IpAddress", false, is_network, is_in_network},
    {"NotIpAddress", true, is_network, is_in_network},
    {"NumericEquals", false, kIsNumber, compares<number_in, std::equal_to<>>},
    {"NumericNotEquals", true, kIsNumber, compares<number_in, std::equal_to<>>},
    {"NumericLessThan", false, kIsNumber, compares<number_in, std::less<>>},
    {"NumericLessThanEquals", false, kIsNumber, compares<number_in, std::less_equal<>>},
    {"NumericGreaterThan", false, kIsNumber, compares<number_in, std::greater<>>},
    {"NumericGreaterThanEquals", false, kIsNumber, compares<number_in, std::greater_equal<>>},
    {"DateLessThan", false, kIsTime, compares<ms_of_iso_time, std::less<>>},
    {"DateGreaterThan", false, kIsTime, compares<ms_of_iso_time, std::greater<>>},
};

// Empty if the key is not known.
std::string fact_named(const std::string& key) {
  const std::string small = lower_case(key);
  for (const std::string_view tags : {kExistingTagFacts, kRequestTagFacts}) {
    if (small.starts_with(tags)) return std::string(tags) + key.substr(tags.size());
  }
  const bool is_header = small.starts_with("s3:") && is_among(small.substr(3), kHeaderFacts);
  return is_header || is_among(small, kOtherFacts) ? small : "";
}

}  // namespace

Error malformed_policy(const std::string& why) {
  return fault("MalformedPolicy", "the policy is not valid: " + why);
}

Result<void> check_variables(const std::string& text) {
  if (with_variables(text, {{kUserNameFact, "user"}})->find("${") == text.npos) return {};
  return malformed_policy("the only variable is " + std::string(kUserNameVariable));
}

std::optional<std::string> with_variables(std::string text, const Facts& facts) {
  for (size_t at = 0; (at = text.find(kUserNameVariable, at)) != text.npos;) {
    const auto name = facts.find(kUserNameFact);
    if (name == facts.end()) return std::nullopt;
    text.replace(at, kUserNameVariable.size(), name->second);
    at += name->second.size();
  }
  return text;
}

Result<Condition> Condition::make(std::string_view test, const std::string& key,
                                  std::vector<std::string> values) {
  constexpr std::string_view kIfExists = "IfExists";
  Condition condition;
  condition.if_exists_ = test.ends_with(kIfExists);
  const std::string name(
      test.substr(0, test.size() - (condition.if_exists_ ? kIfExists.size() : 0)));
  for (const Test& known : kTests) {
    if (name == known.name) condition.test_ = &known;
  }
  if (condition.test_ == nullptr && test != "Null") {
    return malformed_policy("ZDFS does not know the condition " + std::string(test));
  }
  condition.key_ = fact_named(key);
  if (condition.key_.empty()) return malformed_policy("ZDFS does not know the key " + key);
  if (!std::ranges::all_of(values, condition.test_ ? condition.test_->is_valid : is_flag)) {
    return malformed_policy("a value of " + key + " does not fit " + name);
  }
  condition.values_ = std::move(values);
  return condition;
}

bool Condition::holds(const Facts& facts) const {
  const auto fact = facts.find(key_);
  const bool is_missing = fact == facts.end();
  if (test_ == nullptr) {
    return std::ranges::any_of(
        values_, [&](Text value) { return equals_in_any_case(value, "true") == is_missing; });
  }
  if (is_missing) return if_exists_ || test_->negated;
  const auto fits = [&](Text value) {
    const std::optional<std::string> plain = with_variables(value, facts);
    return plain && test_->fits(*plain, fact->second);
  };
  return std::ranges::any_of(values_, fits) != test_->negated;
}

bool Condition::names_askers() const {
  if (test_ == nullptr || test_->negated || if_exists_) return false;
  if (key_ == kUserNameFact) {
    return test_->fits == equals &&
           std::ranges::none_of(values_, [](Text value) { return value.find("${") != value.npos; });
  }
  const auto is_narrow = [](Text value) {
    const Network network = *network_in(value);
    const Network ipv4 = *network_in("0.0.0.0/0");
    const bool has_ipv4 = ipv4.contains(network) || network.contains(ipv4);
    return network.bits >= (has_ipv4 ? kIpv4InIpv6Bits + kNarrowIpv4Bits : kNarrowIpv6Bits);
  };
  return key_ == "aws:sourceip" && test_->fits == is_in_network &&
         std::ranges::all_of(values_, is_narrow);
}

}  // namespace dfs::gateway::s3
