// One request to a port of this gateway itself, as a client would send it.
#pragma once

#include <string>

#include "messages/result.h"

namespace dfs::gateway {

struct OwnDoor {
  std::string address;  // HOST:PORT, on which the port listens
  bool is_secure = false;
};

struct KnockAnswer {
  int status = 0;
  std::string body = {};
};

inline constexpr char kKnockHeader[] = "x-zdfs-probe";  // has the token

// Sends `body` with PUT. It blocks, for up to 5 s at each step. The token opens no file, so it
// accepts any certificate.
Result<KnockAnswer> knock_at(const OwnDoor& door, const std::string& token,
                             const std::string& body);

}  // namespace dfs::gateway
