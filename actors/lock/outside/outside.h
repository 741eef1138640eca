// What the lock actor needs from an LDAP directory and from a provider of OpenID Connect.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "messages/result.h"

namespace dfs::lock {

// A person for whom a server vouches. The lock actor checks the names.
struct Person {
  std::string name;
  std::string subject = {};  // as in AdmitUser
  std::vector<std::string> groups = {};
  bool admin = false;
};
// Errors are `denied`, with the reason "password", "answer", "identity" or "provider-away".
using Vouched = Result<Person>;

inline Error outside_refusal(const char* why, std::string text) {
  return Error{Code::denied, std::move(text), {{"reason", why}}};
}

// The methods of both classes block. Several threads of the pool call them at the same time.
class PasswordDirectory {
 public:
  virtual ~PasswordDirectory() = default;
  virtual Vouched check(const std::string& user, const std::string& password) = 0;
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
};

struct OutsideLogIns {
  // Questions to each server at the same time. The pool needs a thread for each.
  static constexpr size_t kQuestionsMax = 4;

  std::shared_ptr<PasswordDirectory> directory = {};  // null: there is none
  std::shared_ptr<IdentityProvider> provider = {};    // likewise
  std::string provider_name = "single sign-on";
  std::string console = {};  // the provider sends browsers back to this address
  // Then the user logs in again, so the heads learn what has changed outside.
  std::chrono::nanoseconds log_in_lasts = std::chrono::hours(24);

  size_t threads() const { return kQuestionsMax * ((directory ? 1 : 0) + (provider ? 1 : 0)); }
};

}  // namespace dfs::lock
