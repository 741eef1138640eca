// Checks the ID token of OpenID Connect (Core 1.0, section 3.1.3.7), with libjose.
#pragma once

#include "actors/accounts/outside/json.h"
#include "messages/result.h"

namespace dfs::lock {

struct IdTokenTerms {
  std::string issuer;
  std::string client;
  std::string nonce;
  int64_t now_ms = 0;
  // A program brings the token, and no log-in. `client` is then one of its audiences.
  bool of_program = false;
};

// The claims of a token that one of `keys` (a JWK set) has signed, and that meets the terms.
// Errors: `denied` with the reason "answer", or for a program also "expired".
Result<Json> verified_claims(const std::string& token, const json_t* keys,
                             const IdTokenTerms& terms);

}  // namespace dfs::lock
