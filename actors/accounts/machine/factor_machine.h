// Second factors: rows, the command and its operation. No such row exists below feature level 12.
#pragma once

#include "actors/accounts/machine/commands.h"
#include "actors/accounts/machine/rows.h"
#include "messages/teams/second_factor.h"

namespace dfs::lock {

// The uid is in the key.
struct FactorRow {
  Blob secret = {};            // wrapped with the key of keys; empty: the user has no factor
  LogIndex since = 0;          // without a secret: the password of this entry needs none
  uint64_t step = 0;           // the codes up to this one are used
  uint32_t used_recovery = 0;  // a bit for each code
  bool is_on() const { return !secret.bytes.empty(); }
  DFS_FIELDS(secret, since, step, used_recovery)
};
inline std::string factor_purpose(uint32_t uid) {
  return "zdfs second factor 1 " + std::to_string(uid);
}

// A checked ManageFactor. Answered by Granted, which has a ticket only after `confirm`.
struct KeepFactor {
  FactorAction action = FactorAction::confirm;
  BeginSession log_in = {};  // an action of administrators has only `user` and `source`
  Blob secret = {};          // as in FactorRow
  std::string by = {};
  DFS_NUMBERED_MESSAGE(KeepFactor, 1060, action, log_in, secret, by)
};
Result<Granted> keep_factor(PendingRows& rows, const KeepFactor& command);
Error has_factor_already();

Result<FactorRow> factor_of(Rows& rows, uint32_t uid);
Result<bool> demands_factor(Rows& rows);
Result<FactorState> factor_state(Rows& rows, const std::string& name);

// `denied` if the password alone does not let this user in.
Result<void> check_needs_no_code(Rows& rows, const UserRow& user);
// Lets the user in, and marks the code as used. Errors: `denied`.
Result<void> spend_code(PendingRows& rows, const UserRow& user, const CodeProofs& code);
Result<void> drop_factor(PendingRows& rows, uint32_t uid);
// The factor ends, and the password that this command sets needs none.
void excuse_from_factor(PendingRows& rows, uint32_t uid);

}  // namespace dfs::lock
