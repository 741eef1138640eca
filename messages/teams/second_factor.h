// The second factor of a local user, a part of the conversation "users". The lock actor answers.
// Its codes are TOTP (RFC 6238) with SHA-1, six digits and 30 seconds. It needs feature level 12.
#pragma once

#include <string>
#include <vector>

#include "messages/users.h"

namespace dfs {

inline constexpr size_t kFactorSecretLetters = 32;  // of base32: 160 bits
inline constexpr uint32_t kRecoveryCodes = 10;

enum class FactorAction : uint8_t {
  show = 1,  // of the ticket's user
  // These three take the password in place of a ticket.
  begin = 2,    // makes a secret, and stores nothing
  confirm = 3,  // stores `secret` if `code` fits it; all log-ins of the user end, and one begins
  remove = 4,   // with a code
  // These three are for administrators.
  reset = 5,   // removes the factor of another user, and ends their log-ins
  demand = 6,  // local administrators need one; the log-ins of those who have none end
  waive = 7,
};

// A user's second factor, and what the action has made.
struct FactorState {
  bool on = false;
  uint32_t recovery_left = 0;
  bool demanded = false;    // for local administrators
  std::string secret = {};  // these three after `begin`
  std::string uri = {};
  std::vector<std::string> picture = {};   // the QR code of `uri`, with its margin; '1' is dark
  std::vector<std::string> recovery = {};  // these two after `confirm`
  TicketReply log_in = {};
  DFS_NUMBERED_MESSAGE(FactorState, 614, on, recovery_left, demanded, secret, uri, picture,
                       recovery, log_in)
};
// Shows, adds, removes or demands a second factor. Errors: those of LogIn; `exists`; `not_found`.
struct ManageFactor {
  FactorAction action = FactorAction::show;
  std::string user = {};
  Blob password = {};
  std::string code = {};
  std::string secret = {};
  using Reply = FactorState;
  static constexpr const char* kService = kLockService;
  bool takes_password() const {
    return action >= FactorAction::begin && action <= FactorAction::remove;
  }
  const char* invalid() const {
    if (action < FactorAction::show || action > FactorAction::waive) return "action is not known";
    const bool is_secret =
        secret.size() == kFactorSecretLetters &&
        secret.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ234567") == secret.npos;
    if (action == FactorAction::confirm && !is_secret) {
      return "the secret is not 32 capitals and digits; copy it as it was shown";
    }
    if (action == FactorAction::reset) return bad_any_user(user);
    return takes_password() ? LogIn{user, password, code}.invalid() : nullptr;
  }
  DFS_NUMBERED_MESSAGE(ManageFactor, 613, action, user, password, code, secret)
};

}  // namespace dfs
