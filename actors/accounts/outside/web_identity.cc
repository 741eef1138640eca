#include "actors/accounts/outside/web_identity.h"

#include <fnmatch.h>

#include <algorithm>
#include <charconv>
#include <sstream>

#include "actors/accounts/outside/id_token.h"
#include "actors/accounts/outside/outside.h"
#include "actors/accounts/outside/web_request.h"
#include "messages/doors/access_keys.h"
#include "messages/reasons.h"

namespace dfs::lock {

namespace {

using RuleWords = std::map<std::string, std::string>;

constexpr std::string_view kClaimWord = "claim.";
constexpr std::chrono::milliseconds kIssuerWaitMax(4000);  // for each of its two answers

bool has_keys(const json_t* set) {
  return json_array_size(json_object_get(set, "keys")) > 0;
}

// Where the public keys of an issuer come from.
class IssuerKeys {
 public:
  IssuerKeys(std::string issuer, const WebRoleSettings& settings)
      : issuer_(std::move(issuer)), fixed_(settings.keys), authorities_(settings.authorities) {}

  std::string source() const { return fixed_.empty() ? issuer_ + " " + authorities_ : ""; }
  Result<std::string> get() const { return fixed_.empty() ? ask() : Result<std::string>(fixed_); }

 private:
  Error away(const std::string& why) const {
    return outside_refusal(reason::kProviderAway, "the heads cannot get the keys of " + issuer_ +
                                                      " (" + why + "); try again later");
  }

  Result<std::string> fetch(const std::string& url) const {
    if (const auto good = check_private_line(url); !good) return away(good.error().text);
    Result<WebAnswer> answer = send_web_request({url, "", "", authorities_, kIssuerWaitMax});
    if (!answer) return away(answer.error().text);
    if (answer->status == 200) return std::move(answer->body);
    return away(url + " gives the status " + std::to_string(answer->status));
  }

  Result<std::string> ask() const {
    const std::string base = issuer_.ends_with('/') ? issuer_ : issuer_ + "/";
    DFS_VALUE(const std::string text, fetch(base + ".well-known/openid-configuration"));
    const Json told = json_object_in(text);
    if (json_text(told.get(), "issuer") != issuer_) return away("it has another name for itself");
    DFS_VALUE(std::string keys, fetch(json_text(told.get(), "jwks_uri")));
    if (!has_keys(json_object_in(keys).get())) return away("it tells no keys");
    return keys;
  }

  const std::string issuer_;
  const std::string fixed_;
  const std::string authorities_;
};

// Of a list, one element must fit.
bool claim_fits(const json_t* claim, const std::string& pattern) {
  for (size_t i = 0; i < json_array_size(claim); ++i) {
    if (claim_fits(json_array_get(claim, i), pattern)) return true;
  }
  std::string text = json_text(claim);
  if (json_is_integer(claim)) text = std::to_string(json_integer_value(claim));
  if (json_is_boolean(claim)) text = json_is_true(claim) ? "true" : "false";
  return !text.empty() && ::fnmatch(pattern.c_str(), text.c_str(), 0) == 0;
}

class RuleJudge : public WebTokenJudge {
 public:
  RuleJudge(IdTokenTerms terms, RuleWords patterns, const WebRoleSettings& settings)
      : terms_(std::move(terms)), patterns_(std::move(patterns)), keys_(terms_.issuer, settings) {}

  std::string source_of_keys() const override { return keys_.source(); }
  Result<std::string> fetch_keys() const override { return keys_.get(); }

  Result<std::string> subject_of(const std::string& token, const std::string& keys,
                                 int64_t now_ms) const override {
    IdTokenTerms terms = terms_;
    terms.now_ms = now_ms;
    const Result<Json> claims = verified_claims(token, json_object_in(keys).get(), terms);
    if (!claims) return claims.error();
    const std::string subject = json_text(claims->get(), "sub");
    for (const auto& [path, pattern] : patterns_) {
      if (claim_fits(claim_at(claims->get(), path), pattern)) continue;
      return outside_refusal(reason::kIdentity, "the role is not for " + subject + ": the claim " +
                                                    path +
                                                    " does not fit its rule; ask an administrator");
    }
    return subject;
  }

 private:
  const IdTokenTerms terms_;
  const RuleWords patterns_;  // by the path of a claim
  const IssuerKeys keys_;
};

Error bad_rule(std::string why) {
  return {Code::usage, std::move(why)};
}

Result<RuleWords> words_of_rule(const std::string& rule) {
  RuleWords words;
  std::istringstream stream(rule);
  for (std::string word; stream >> word;) {
    const size_t sign = word.find('=');
    if (sign == word.npos || sign + 1 == word.size()) return bad_rule(word + " is not WORD=VALUE");
    const std::string name = word.substr(0, sign);
    if (!words.emplace(name, word.substr(sign + 1)).second) return bad_rule(name + " is repeated");
  }
  return words;
}

std::string take_word(RuleWords& words, const char* name) {
  auto word = words.extract(name);
  return word ? std::move(word.mapped()) : std::string();
}

Result<std::optional<uint32_t>> take_number(RuleWords& words, const char* name) {
  const std::string text = take_word(words, name);
  if (text.empty()) return std::optional<uint32_t>();
  uint32_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error == std::errc() && end == text.data() + text.size()) return std::optional(number);
  return bad_rule(std::string(name) + " is no number");
}

// All words that are left.
Result<RuleWords> patterns_in(const RuleWords& words) {
  RuleWords patterns;
  bool narrows = false;
  for (const auto& [name, pattern] : words) {
    if (name != "subject" && (!name.starts_with(kClaimWord) || name == kClaimWord)) {
      return bad_rule("the word " + name +
                      " is none of issuer, audience, subject, claim.NAME, user and seconds-max");
    }
    const std::string path = name == "subject" ? "sub" : name.substr(kClaimWord.size());
    if (!patterns.emplace(path, pattern).second) return bad_rule("subject is repeated");
    narrows = narrows || pattern.find_first_not_of("*?") != pattern.npos;
  }
  if (narrows) return patterns;
  return bad_rule("it would let in each customer of the provider; add a subject or a claim");
}

}  // namespace

Result<WebRole> open_web_role(const WebRoleSettings& settings) {
  DFS_VALUE(RuleWords words, words_of_rule(settings.rule));
  WebRole role{settings.rule};
  role.issuer = take_word(words, "issuer");
  role.user = normal_user(take_word(words, "user"));
  const std::string audience = take_word(words, "audience");
  DFS_VALUE(role.uid, take_number(words, "uid"));
  DFS_VALUE(const std::optional<uint32_t> seconds, take_number(words, "seconds-max"));
  DFS_VALUE(RuleWords patterns, patterns_in(words));
  if (role.issuer.empty() || audience.empty() || (role.user.empty() && !role.uid)) {
    return bad_rule("it lacks one of issuer=, audience= and user=");
  }
  if (seconds) role.lasts_ms_max = *seconds * int64_t{1000};
  if (role.lasts_ms_max == 0 || role.lasts_ms_max > kTemporaryMsMax) {
    return bad_rule("seconds-max is between 1 and 604800");
  }
  if (settings.keys.empty()) {
    if (const auto good = check_private_line(role.issuer); !good) {
      return bad_rule(good.error().text);
    }
  } else if (!has_keys(json_object_in(settings.keys).get())) {
    return bad_rule("its file in --sts-role-keys is no JSON with a list \"keys\"");
  }
  role.judge = std::make_shared<RuleJudge>(IdTokenTerms{role.issuer, audience, "", 0, true},
                                           std::move(patterns), settings);
  return role;
}

}  // namespace dfs::lock
