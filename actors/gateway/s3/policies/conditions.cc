#include "actors/gateway/s3/policies/conditions.h"

#include <algorithm>

#include "actors/gateway/http/networks.h"
#include "actors/gateway/http/text.h"
#include "actors/gateway/s3/formats/errors.h"
#include "actors/gateway/s3/formats/wildcards.h"
#include "messages/crypto/hashes.h"
#include "messages/doors/buckets.h"

namespace dfs::gateway::s3 {

struct Condition::Test {
  const char* name;
  bool negated;
  bool (*is_valid)(const std::string& value);
  bool (*fits)(const std::string& value, const std::string& fact);
};

namespace {

constexpr std::string_view kVariables[] = {kUserNameVariable, kUserIdVariable};
constexpr const char* kKnownFacts =
    "aws:sourceip aws:securetransport aws:referer aws:useragent aws:username aws:userid "
    "aws:principaltype aws:currenttime aws:epochtime s3:authtype s3:signatureversion "
    "s3:signatureage s3:x-amz-content-sha256 s3:prefix s3:delimiter s3:max-keys s3:versionid "
    "s3:if-match s3:if-none-match s3:requestobjecttagkeys s3:x-amz-acl s3:x-amz-grant-read "
    "s3:x-amz-grant-write s3:x-amz-grant-read-acp s3:x-amz-grant-write-acp "
    "s3:x-amz-grant-full-control s3:x-amz-copy-source s3:x-amz-metadata-directive "
    "s3:x-amz-storage-class s3:x-amz-server-side-encryption "
    "s3:x-amz-server-side-encryption-customer-algorithm "
    "s3:x-amz-server-side-encryption-aws-kms-key-id s3:object-lock-mode s3:object-lock-legal-hold "
    "s3:object-lock-retain-until-date s3:object-lock-remaining-retention-days "
    "zdfs:action zdfs:operation";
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
// A time, a day, or seconds since 1970.
std::optional<int64_t> moment_in(Text text) {
  if (const std::optional<uint64_t> seconds = whole_number(text)) {
    return *seconds <= INT64_MAX / 1000 ? std::optional(static_cast<int64_t>(*seconds) * 1000)
                                        : std::nullopt;
  }
  return ms_of_iso_time(text.contains('T') ? text : text + "T00:00:00Z");
}
bool is_base64(Text value) {
  return from_base64(value).has_value();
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
bool equals_decoded(Text value, Text fact) {
  return from_base64(value) == fact;
}
bool is_like(Text value, Text fact) {
  return fits_pattern(value, fact);
}
bool is_in_network(Text value, Text fact) {
  const std::optional<Network> host = network_in(fact);
  return host && network_in(value)->contains(*host);
}

constexpr auto kIsNumber = is_readable<number_in>;
constexpr auto kIsTime = is_readable<moment_in>;
constexpr Condition::Test kTests[] = {
    {"StringEquals", false, is_text, equals},
    {"StringNotEquals", true, is_text, equals},
    {"StringEqualsIgnoreCase", false, is_text, equals_in_any_case},
    {"StringNotEqualsIgnoreCase", true, is_text, equals_in_any_case},
    {"StringLike", false, is_text, is_like},
    {"StringNotLike", true, is_text, is_like},
    {"BinaryEquals", false, is_base64, equals_decoded},
    {"Bool", false, is_flag, equals_in_any_case},
    {"IpAddress", false, is_network, is_in_network},
    {"NotIpAddress", true, is_network, is_in_network},
    {"NumericEquals", false, kIsNumber, compares<number_in, std::equal_to<>>},
    {"NumericNotEquals", true, kIsNumber, compares<number_in, std::equal_to<>>},
    {"NumericLessThan", false, kIsNumber, compares<number_in, std::less<>>},
    {"NumericLessThanEquals", false, kIsNumber, compares<number_in, std::less_equal<>>},
    {"NumericGreaterThan", false, kIsNumber, compares<number_in, std::greater<>>},
    {"NumericGreaterThanEquals", false, kIsNumber, compares<number_in, std::greater_equal<>>},
    {"DateEquals", false, kIsTime, compares<moment_in, std::equal_to<>>},
    {"DateNotEquals", true, kIsTime, compares<moment_in, std::equal_to<>>},
    {"DateLessThan", false, kIsTime, compares<moment_in, std::less<>>},
    {"DateLessThanEquals", false, kIsTime, compares<moment_in, std::less_equal<>>},
    {"DateGreaterThan", false, kIsTime, compares<moment_in, std::greater<>>},
    {"DateGreaterThanEquals", false, kIsTime, compares<moment_in, std::greater_equal<>>},
};

// Empty if the key is not known.
std::string fact_named(const std::string& key) {
  const std::string small = lower_case(key);
  for (const std::string_view tags : {kExistingTagFacts, kRequestTagFacts}) {
    if (small.starts_with(tags)) return std::string(tags) + key.substr(tags.size());
  }
  return is_among(small, kKnownFacts) ? small : "";
}

// As the fact has it. The marks of a pattern stay.
std::string class_in_condition(const std::string& value) {
  std::string name = storage_class_of(value);
  for (size_t i = 0; i < value.size(); ++i) {
    if (value[i] == '*' || value[i] == '?') name[i] = value[i];
  }
  return value.empty() || value.contains("${") ? value : name;
}

}  // namespace

Fact Fact::by_default(std::string value) {
  Fact fact(std::move(value));
  fact.is_named = false;
  return fact;
}

Error malformed_policy(const std::string& why) {
  return fault("MalformedPolicy", "the policy is not valid: " + why);
}

Result<void> check_variables(const std::string& text) {
  Facts samples;
  for (const std::string_view variable : kVariables) samples[std::string(variable)] = "sample";
  if (with_variables(text, samples)->find("${") == text.npos) return {};
  return malformed_policy("the only variables are ${aws:username} and ${aws:userid}");
}

std::optional<std::string> with_variables(std::string text, const Facts& facts) {
  for (const std::string_view variable : kVariables) {
    for (size_t at = 0; (at = text.find(variable, at)) != text.npos;) {
      const auto fact = facts.find(std::string(variable));
      if (fact == facts.end()) return std::nullopt;
      const std::string& value = fact->second.values.front();
      text.replace(at, variable.size(), value);
      at += value.size();
    }
  }
  return text;
}

Result<Condition> Condition::make(std::string_view test, const std::string& key,
                                  const std::vector<std::string>& values,
                                  const BoundPrincipals* bound) {
  Condition condition;
  DFS_CHECK(condition.take_operator(test));
  condition.key_ = fact_named(key);
  if (condition.key_.empty()) return malformed_policy("ZDFS does not know the key " + key);
  if (!std::ranges::all_of(values, condition.test_ ? condition.test_->is_valid : is_flag)) {
    return malformed_policy("a value of " + key + " does not fit " + std::string(test));
  }
  for (const std::string& value : values) condition.take_value(value, bound);
  return condition;
}

Result<void> Condition::take_operator(std::string_view text) {
  constexpr std::string_view kIfExists = "IfExists";
  if (text == "Null") return {};
  std::string_view name = text;
  if (name.starts_with("ForAnyValue:")) quantifier_ = Quantifier::any;
  if (name.starts_with("ForAllValues:")) quantifier_ = Quantifier::all;
  if (quantifier_ != Quantifier::none) name = cut_at(name, ':').second;
  if_exists_ = name.ends_with(kIfExists);
  if (if_exists_) name.remove_suffix(kIfExists.size());
  for (const Test& known : kTests) {
    if (name == known.name) test_ = &known;
  }
  if (test_ != nullptr) return {};
  return malformed_policy("ZDFS does not know the condition " + std::string(text));
}

// A text gets the form that its fact has.
void Condition::take_value(const std::string& value, const BoundPrincipals* bound) {
  if (test_ == nullptr || test_->is_valid != is_text) return values_.push_back(value);
  const auto user = key_ == kUserNameFact && bound ? user_in_condition(value) : std::nullopt;
  if (user) {
    if (const auto uid = bound->id_of(*user)) uids_.push_back(std::to_string(*uid));
  } else if (key_.starts_with(kGrantFacts)) {
    for (const std::string_view grantee : items_of(value, ',')) {
      std::erase(values_.emplace_back(grantee), '"');
    }
  } else {
    values_.push_back(key_ == kClassFact ? class_in_condition(value) : value);
  }
}

bool Condition::fits(const std::string& given, const Facts& facts) const {
  const auto uid = facts.find(kUserIdFact);
  if (uid != facts.end() && std::ranges::contains(uids_, uid->second.values.front())) return true;
  return std::ranges::any_of(values_, [&](Text value) {
    const std::optional<std::string> plain = with_variables(value, facts);
    return plain && test_->fits(*plain, given);
  });
}

bool Condition::holds(const Facts& facts, Effect effect) const {
  const auto found = facts.find(key_);
  const Fact none;
  const Fact& fact = found == facts.end() ? none : found->second;
  const bool is_missing = found == facts.end() || !fact.is_named;
  if (test_ == nullptr) {
    return std::ranges::any_of(
        values_, [&](Text value) { return equals_in_any_case(value, "true") == is_missing; });
  }
  const bool denies = effect == Effect::deny;
  const auto is_listed = [&](Text given) { return fits(given, facts); };
  if (denies != test_->negated && std::ranges::any_of(fact.implied, is_listed)) return denies;
  if (is_missing && if_exists_) return true;
  if (fact.values.empty() && quantifier_ == Quantifier::none) return test_->negated;
  const bool needs_all = quantifier_ == Quantifier::none ? !denies : quantifier_ == Quantifier::all;
  const auto passes = [&](Text given) { return is_listed(given) != test_->negated; };
  return needs_all ? std::ranges::all_of(fact.values, passes)
                   : std::ranges::any_of(fact.values, passes);
}

bool Condition::has_variable(std::string_view variable) const {
  return std::ranges::any_of(values_, [&](Text value) { return value.contains(variable); });
}

bool Condition::names_askers() const {
  if (test_ == nullptr || test_->negated || if_exists_ || quantifier_ == Quantifier::all) {
    return false;
  }
  if (key_ == kUserNameFact || key_ == kUserIdFact) {
    return test_->fits == equals && !has_variable("${");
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
