// The conversation "OpenID Connect": a log-in at another provider, in a browser.
//
//   anyone → lock:  BeginOidcLogIn → OidcLogInBegun;  FinishOidcLogIn → TicketReply
//
// The heads redeem the code at the provider and check its token. A gateway only passes both
// requests on, so it cannot make up a user.
#pragma once

#include <string>

#include "messages/users.h"

namespace dfs {

inline constexpr size_t kOidcCodeBytesMax = 8192;
inline constexpr size_t kOidcStateBytesMax = 256;

struct OidcLogInBegun {
  std::string url;      // where the browser goes now
  std::string console;  // where it comes back, with `code` and `state` in the query
  std::string secret;   // the browser keeps it until then, and shows it to no other site
  DFS_MESSAGE(OidcLogInBegun, url, console, secret)
};
// Begins a log-in at the provider; it changes nothing. Errors: `not_found`, the heads know no
// provider; `denied` with the reason "provider-away".
struct BeginOidcLogIn {
  using Reply = OidcLogInBegun;
  DFS_MESSAGE(BeginOidcLogIn)
};
// Logs in with the answer of the provider, within ten minutes and only once. Errors: `denied` with
// the reason "answer", "identity", "throttled" or "provider-away".
struct FinishOidcLogIn {
  std::string code;
  std::string state;
  std::string secret;
  using Reply = TicketReply;
  const char* invalid() const {
    if (code.empty() || code.size() > kOidcCodeBytesMax) return "the code is missing or long";
    if (state.size() > kOidcStateBytesMax) return "the state is longer than 256 bytes";
    return secret.size() > kOidcStateBytesMax ? "the secret is longer than 256 bytes" : nullptr;
  }
  DFS_MESSAGE(FinishOidcLogIn, code, state, secret)
};

}  // namespace dfs
