#include "actors/accounts/outside/oidc_provider.h"

#include <algorithm>
#include <mutex>
#include <optional>
#include <set>
#include <sstream>

#include "actors/accounts/outside/id_token.h"
#include "actors/accounts/outside/web_request.h"
#include "messages/crypto/hashes.h"
#include "messages/crypto/ticket_text.h"
#include "messages/doors/named_policies.h"
#include "messages/reasons.h"

namespace dfs::lock {

namespace {

using OidcClock = std::chrono::steady_clock;

// Strangers can begin log-ins, so the provider's description is not fetched for each.
constexpr std::chrono::seconds kDescriptionKept(5);

struct OidcEndpoints {
  std::string authorization;
  std::string token;
  std::string keys;
  std::string user_info;    // may be empty
  bool takes_basic = true;  // else the client's secret goes into the form
};

// An empty path wants no claim.
bool lacks(const json_t* claims, const std::string& path) {
  const json_t* const claim = claim_at(claims, path);
  return !path.empty() && (claim == nullptr || json_is_null(claim));
}

// Aggregated and distributed claims (Core 1.0, section 5.6.2). Entra ID may also say "hasgroups".
bool is_elsewhere(const json_t* claims, const std::string& path) {
  const json_t* const names = json_object_get(claims, "_claim_names");
  const json_t* const has_groups = json_object_get(claims, "hasgroups");
  return json_object_get(names, path.c_str()) != nullptr ||
         json_object_get(names, path.substr(0, path.find('.')).c_str()) != nullptr ||
         (path == "groups" && (json_is_true(has_groups) || json_text(has_groups) == "true"));
}

// Also inside objects that both have.
void add_missing_claims(json_t* claims, json_t* more) {
  for (void* at = json_object_iter(more); at != nullptr; at = json_object_iter_next(more, at)) {
    json_t* const own = json_object_get(claims, json_object_iter_key(at));
    json_t* const other = json_object_iter_value(at);
    if (own == nullptr || json_is_null(own)) {
      json_object_set(claims, json_object_iter_key(at), other);
    } else if (json_is_object(own) && json_is_object(other)) {
      add_missing_claims(own, other);
    }
  }
}

// Providers write a number as such, as a text, or as a list of one.
uint32_t number_in_claim(const json_t* claims, const std::string& path) {
  const json_t* claim = claim_at(claims, path);
  if (json_array_size(claim) == 1) claim = json_array_get(claim, 0);
  if (claim == nullptr || json_is_null(claim)) return kNobodyUid;
  if (json_is_integer(claim)) return outside_number(std::to_string(json_integer_value(claim)));
  return json_is_string(claim) ? outside_number(json_text(claim)) : kBadNumber;
}

// Of a list, or of one string.
std::vector<std::string> texts_in(const json_t* value) {
  if (json_is_string(value)) return {json_text(value)};
  std::vector<std::string> texts;
  texts.reserve(json_array_size(value));
  for (size_t i = 0; i < json_array_size(value); ++i) {
    texts.push_back(json_text(json_array_get(value, i)));
  }
  return texts;
}

// Keycloak writes groups as paths.
std::string without_root(const std::string& group) {
  return group.starts_with('/') ? group.substr(1) : group;
}

class OidcProvider : public IdentityProvider {
 public:
  explicit OidcProvider(OidcSettings settings) : settings_(std::move(settings)) {}

  Result<std::string> address(const OidcTies& ties) override {
    DFS_VALUE(const OidcEndpoints at, endpoints(OidcClock::now() + settings_.timeout));
    std::string scope = "openid";
    for (const std::string& more : settings_.scopes) scope += more == "openid" ? "" : " " + more;
    return at.authorization + (at.authorization.contains('?') ? "&" : "?") +
           "response_type=code&client_id=" + form_value(settings_.client_id) +
           "&redirect_uri=" + form_value(settings_.redirect) + "&scope=" + form_value(scope) +
           "&state=" + ties.state + "&nonce=" + ties.nonce + "&code_challenge_method=S256" +
           "&code_challenge=" + ticket_text(hash_bytes(HashKind::sha256, ties.verifier));
  }

  // The keys are fetched each time, so the provider may change them at any moment.
  Vouched redeem(const std::string& code, const OidcTies& ties, int64_t now_ms) override {
    const OidcClock::time_point end = OidcClock::now() + settings_.timeout;
    DFS_VALUE(const OidcEndpoints at, endpoints(end));
    DFS_VALUE(const Json keys, fetch({at.keys}, end));
    DFS_VALUE(const Json tokens, fetch(token_request(at, code, ties), end));
    const IdTokenTerms terms{settings_.issuer, settings_.client_id, ties.nonce, now_ms};
    DFS_VALUE(const Json claims,
              verified_claims(json_text(tokens.get(), "id_token"), keys.get(), terms));
    if (at.user_info.empty() || !lacks_a_claim(claims.get())) return person_of(claims.get(), {});
    const std::string bearer = "Bearer " + json_text(tokens.get(), "access_token");
    const Result<Json> more = fetch({at.user_info, "", bearer}, end);
    if (!more) return person_of(claims.get(), more.error());
    if (json_text(more->get(), "sub") != json_text(claims.get(), "sub")) {
      return outside_refusal(reason::kAnswer,
                             "the provider's user info is about another person; log in again");
    }
    add_missing_claims(claims.get(), more->get());
    return person_of(claims.get(), {});
  }

  std::vector<TrialResult> probe() override {
    const Result<void> tried = try_without_user();
    if (!tried) return {{kOidcSource, false, tried.error().text}};
    return {{kOidcSource, true,
             settings_.issuer + " answers, has keys, and does not refuse the client " +
                 settings_.client_id + "; only a log-in shows whether it allows the address " +
                 settings_.redirect}};
  }

 private:
  // Most providers check the client before the code, so a wrong code shows a wrong secret too.
  Result<void> try_without_user() {
    const OidcClock::time_point end = OidcClock::now() + settings_.timeout;
    DFS_VALUE(const OidcEndpoints at, endpoints(end));
    DFS_VALUE(const Json keys, fetch({at.keys}, end));
    if (json_array_size(json_object_get(keys.get(), "keys")) == 0) {
      return away(at.keys + " has no keys");
    }
    const OidcTies ties{"", "", std::string(43, 'a')};  // the shortest verifier of RFC 7636
    const Result<Json> tokens = fetch(token_request(at, "test", ties), end);
    if (tokens || tokens.error().has_reason(reason::kAnswer)) return {};
    return tokens.error();
  }

  Error away(const std::string& why) const {
    return outside_refusal(reason::kProviderAway, "the heads cannot ask the provider " +
                                                      settings_.issuer + " (" + why +
                                                      "); try again later");
  }

  Result<Json> fetch(WebRequest request, OidcClock::time_point end) const {
    using std::chrono::milliseconds;
    request.authorities = settings_.authorities;
    request.timeout =
        std::max(std::chrono::ceil<milliseconds>(end - OidcClock::now()), milliseconds(1));
    const Result<WebAnswer> answer = send_web_request(request);
    if (!answer) return away(answer.error().text);
    Json body = json_object_in(answer->body);
    if (answer->status == 200 && body) return body;
    const std::string error = json_text(body.get(), "error");
    if (error == "invalid_client" || error == "unauthorized_client") {
      return away("it refuses oidc-client-id or the client's secret");
    }
    // A stranger chooses the code. That must not make the provider count as away.
    if (!request.form.empty() && answer->status >= 400 && answer->status < 500) {
      return outside_refusal(reason::kAnswer,
                             "the provider refuses this code: it is wrong, used or too old; log in "
                             "again");
    }
    return away(request.url + (answer->status == 200
                                   ? " gives no JSON"
                                   : " gives the status " + std::to_string(answer->status)));
  }

  Result<OidcEndpoints> endpoints(OidcClock::time_point end) {
    {
      const std::lock_guard guard(mutex_);
      if (known_ && OidcClock::now() - known_since_ < kDescriptionKept) return *known_;
    }
    const std::string& issuer = settings_.issuer;
    const std::string base = issuer.ends_with('/') ? issuer : issuer + "/";
    DFS_VALUE(const Json told, fetch({base + ".well-known/openid-configuration"}, end));
    if (const std::string own = json_text(told.get(), "issuer"); own != issuer) {
      return away("it calls itself \"" + own.substr(0, 255) + "\", so oidc-issuer must be that");
    }
    const auto methods = texts_in(claim_at(told.get(), "token_endpoint_auth_methods_supported"));
    const OidcEndpoints at{
        json_text(told.get(), "authorization_endpoint"), json_text(told.get(), "token_endpoint"),
        json_text(told.get(), "jwks_uri"), json_text(told.get(), "userinfo_endpoint"),
        methods.empty() || std::ranges::contains(methods, "client_secret_basic")};
    for (const std::string* url : {&at.authorization, &at.token, &at.keys, &at.user_info}) {
      if (url == &at.user_info && url->empty()) continue;
      if (const auto good = check_private_line(*url); !good) return away(good.error().text);
    }
    const std::lock_guard guard(mutex_);
    known_ = at;
    known_since_ = OidcClock::now();
    return at;
  }

  WebRequest token_request(const OidcEndpoints& at, const std::string& code,
                           const OidcTies& ties) const {
    WebRequest request{at.token, "grant_type=authorization_code&code=" + form_value(code) +
                                     "&redirect_uri=" + form_value(settings_.redirect) +
                                     "&code_verifier=" + ties.verifier};
    const std::string client = form_value(settings_.client_id);
    const std::string secret = form_value(settings_.client_secret);
    if (!secret.empty() && at.takes_basic) {
      request.authorization = "Basic " + to_base64(client + ":" + secret);
    } else {
      request.form += "&client_id=" + client + (secret.empty() ? "" : "&client_secret=" + secret);
    }
    return request;
  }

  bool lacks_a_claim(const json_t* claims) const {
    return lacks(claims, settings_.name_claim) || lacks(claims, settings_.groups_claim) ||
           lacks(claims, settings_.uid_claim) || lacks(claims, settings_.gid_claim) ||
           lacks(claims, settings_.policy_claim);
  }

  // `no_user_info`: why the user info has not filled the gaps.
  Vouched person_of(const json_t* claims, const std::optional<Error>& no_user_info) const {
    const auto doubt_about = [&](const std::string& claim) -> std::string {
      if (!lacks(claims, claim)) return {};
      if (is_elsewhere(claims, claim))
        return "the provider keeps the claim " + claim + " elsewhere";
      return no_user_info ? no_user_info->text : "";
    };
    Person person{json_text(claim_at(claims, settings_.name_claim)),
                  settings_.issuer + " " + json_text(claims, "sub")};
    const json_t* const verified = json_object_get(claims, "email_verified");
    if (settings_.name_claim == "email" &&
        (json_is_false(verified) || json_text(verified) == "false")) {
      return outside_refusal(reason::kIdentity,
                             "the provider has not verified your e-mail address; do that first");
    }
    person.uid = number_in_claim(claims, settings_.uid_claim);
    person.gid = number_in_claim(claims, settings_.gid_claim);
    // A uid never changes, so a new user must not begin with a wrong one.
    person.lack = doubt_about(settings_.uid_claim);
    if (person.lack.empty()) person.lack = doubt_about(settings_.gid_claim);
    if (!person.name.empty()) {
      person.names.push_back(person.name);
    } else if (no_user_info) {
      person.lack = no_user_info->text;
    } else {
      person.lack = "the provider tells no " + settings_.name_claim +
                    " of you, so oidc-name-claim or oidc-scope may be wrong";
    }
    take_groups(person, claims, doubt_about(settings_.groups_claim));
    person.policies_unknown = !doubt_about(settings_.policy_claim).empty();
    if (!settings_.policy_claim.empty()) DFS_CHECK(take_policies(person, claims));
    return person;
  }

  // A policy may deny, so none is left out for lack of room.
  Result<void> take_policies(Person& person, const json_t* claims) const {
    std::set<std::string> names;
    for (const std::string& text : texts_in(claim_at(claims, settings_.policy_claim))) {
      std::istringstream list(text);
      for (std::string name; std::getline(list >> std::ws, name, ',');) {
        name.erase(name.find_last_not_of(' ') + 1);
        if (bad_policy_name(name) == nullptr) names.insert(name);
      }
    }
    person.policies.assign(names.begin(), names.end());
    if (names.size() <= kPoliciesOfHolderMax) return {};
    return outside_refusal(
        reason::kIdentity,
        "the provider names more than 64 policies for you; ask an administrator");
  }

  void take_groups(Person& person, const json_t* claims, std::string doubt) const {
    const json_t* const claim =
        lacks(claims, settings_.groups_claim) ? nullptr : claim_at(claims, settings_.groups_claim);
    if (claim != nullptr && !json_is_array(claim) && !json_is_string(claim)) {
      doubt = "the claim " + settings_.groups_claim + " is no list of names";
    }
    if (!doubt.empty()) {
      person.knows_groups = false;
      if (!settings_.user_group.empty()) person.lack = doubt;
      person.remark = std::move(doubt);
      return;
    }
    for (const std::string& path : texts_in(claim)) {
      const std::string name = without_root(path);
      person.groups.push_back({name, claimed_group_id(name)});
    }
    const auto is_in = [&](const std::string& group) {
      return !group.empty() &&
             std::ranges::contains(person.groups, without_root(group), &OutsideGroup::name);
    };
    person.admin = is_in(settings_.admin_group);
    person.left = !person.admin && !settings_.user_group.empty() && !is_in(settings_.user_group);
    if (!person.left) return;
    person.remark = "only members of the group " + settings_.user_group + " may log in here";
  }

  const OidcSettings settings_;
  std::mutex mutex_;
  std::optional<OidcEndpoints> known_;
  OidcClock::time_point known_since_;
};

}  // namespace

Result<std::shared_ptr<IdentityProvider>> open_oidc_provider(OidcSettings settings) {
  const auto misuse = [](const std::string& text) { return Error{Code::usage, text}; };
  if (const auto good = check_private_line(settings.issuer); !good) {
    return misuse("--oidc-issuer: " + good.error().text);
  }
  if (settings.issuer.contains("/.well-known/") || settings.issuer.contains('?')) {
    return misuse("--oidc-issuer must end before /.well-known/, and have no query");
  }
  if (settings.client_id.empty()) return misuse("--oidc-issuer needs --oidc-client-id");
  if (settings.redirect.empty()) {
    return misuse("--oidc-issuer needs --oidc-redirect, the public address of the console");
  }
  if (const auto good = parse_web_address(settings.redirect); !good) {
    return misuse("--oidc-redirect: " + good.error().text);
  }
  if (!settings.redirect.ends_with('/') || settings.redirect.contains('?')) {
    return misuse("--oidc-redirect must be the address of the console, with '/' at its end");
  }
  if (settings.name_claim.empty()) return misuse("--oidc-name-claim is empty");
  if (settings.groups_claim.empty() && !(settings.admin_group + settings.user_group).empty()) {
    return misuse("--oidc-admin-group and --oidc-user-group need --oidc-groups-claim");
  }
  return std::shared_ptr<IdentityProvider>(std::make_shared<OidcProvider>(std::move(settings)));
}

}  // namespace dfs::lock
