// What the lock actor needs from an LDAP directory and from a provider of OpenID Connect.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/accounts/outside/person.h"
#include "actors/accounts/outside/web_role.h"
#include "messages/cluster/log_in_trial.h"
#include "messages/result.h"

namespace dfs::lock {

// The person for whom a server vouches. The lock actor checks the names.
// Errors are `denied`, with the reason "password", "answer", "identity" or "provider-away".
using Vouched = Result<Person>;

inline Error outside_refusal(const char* why, std::string text) {
  return Error{Code::denied, std::move(text), {{"reason", why}}};
}

// A user about whom the heads ask again.
struct Sought {
  std::string name;
  std::string subject;  // empty: the name counts
  bool left = false;    // as far as the heads know
};
// One for each user. An error means that the heads learn nothing: with `not_found` the directory
// lacks the person, but also so many others that it may be incomplete.
using Findings = std::vector<Result<Person>>;

// The methods of both classes block. Several threads of the pool call them at the same time.
class PasswordDirectory {
 public:
  virtual ~PasswordDirectory() = default;
  virtual Vouched check(const std::string& user, const std::string& password) = 0;
  // `witnesses` were there lately. Errors: `denied` with the reason "provider-away".
  virtual Result<Findings> look_up(const std::vector<Sought>& users,
                                   [[maybe_unused]] const std::vector<Sought>& witnesses) {
    return Findings(users.size(), Error{Code::unsupported, "the directory only checks passwords"});
  }
  // Tries each server as far as that works without a user.
  virtual std::vector<TrialResult> probe() { return {}; }
};

// What ties the answer of a provider to one log-in.
struct OidcTies {
  std::string state;
  std::string nonce;
  std::string verifier;  // of PKCE (RFC 7636)
};

class IdentityProvider {
 public:
  virtual ~IdentityProvider() = default;
  // The address at which a browser logs in.
  virtual Result<std::string> address(const OidcTies& ties) = 0;
  // `now_ms`: Unix time.
  virtual Vouched redeem(const std::string& code, const OidcTies& ties, int64_t now_ms) = 0;
  // Tries the provider as far as that works without a browser.
  virtual std::vector<TrialResult> probe() { return {}; }
};

struct OutsideLogIns {
  // Questions to each server at the same time. The pool needs a thread for each.
  static constexpr size_t kQuestionsMax = 4;
  static constexpr size_t kThreads = 3 * kQuestionsMax;

  std::shared_ptr<PasswordDirectory> directory = {};  // null: there is none
  std::shared_ptr<IdentityProvider> provider = {};    // likewise
  std::string provider_name = "single sign-on";
  std::string console = {};  // the provider sends browsers back to this address
  // Then the user logs in again, so the heads learn what has changed outside.
  std::chrono::nanoseconds log_in_lasts = std::chrono::hours(24);
  std::chrono::nanoseconds follow_period = std::chrono::minutes(1);  // between two rounds
  std::string issuer = {};                                           // of the provider
  // A source may give numbers. So what has none there gets one far from the usual ones.
  bool far_numbers = false;
  WebRoles roles = {};

  // The subject for an id that an administrator has typed. It is empty for an empty id.
  Result<std::string> subject_of(const std::string& source, const std::string& id) const {
    if (id.empty()) return id;
    if (source == kLdapSource) return entry_id(id);
    if (!issuer.empty()) return issuer + " " + id;
    return Error{Code::invalid, "the heads know no provider; set oidc-issuer first"};
  }
};

}  // namespace dfs::lock
