// Who has to wait before the next attempt, and what such a client is told.
#pragma once

#include <chrono>
#include <string>

#include "actors/accounts/passwords/relayed_log_ins.h"
#include "actors/accounts/passwords/throttle.h"
#include "messages/crypto/password.h"
#include "messages/result.h"
#include "messages/secure_random.h"

namespace dfs::lock {

// The leader keeps these counts in memory. They begin afresh with each reign.
struct LogInLimits {
  Throttle users{std::chrono::seconds(10)};
  Throttle sources{std::chrono::seconds(60)};
  RelayedLogIns relayed;
  Allowance codes{10, std::chrono::minutes(5)};  // wrong codes of one second factor
  std::string guess_salt;                        // of the wrong passwords that `relayed` remembers

  // Only the first call chooses one.
  void choose_salt(const RandomBytes& random_bytes) {
    if (guess_salt.empty()) guess_salt = random_bytes(kSaltBytes);
  }
};

// The same whatever was wrong, so a stranger does not learn who has an account here.
Error wrong_password();
// The refusal of a log-in that comes too soon.
Error must_wait(Duration wait);
// The same for the client of a gateway.
Error relayed_must_wait(Duration wait);

}  // namespace dfs::lock
