// One request to a port of this gateway itself, as a client would send it.
#pragma once

#include <string>

#include "messages/result.h"

namespace dfs::gateway {

struct OwnDoor {
  std::string address;  // HOST:PORT, on which the port listens
  std::string path;
  bool is_secure = false;
};

// Succeeds if an answer with a status below 500 comes. It blocks, for up to 5 s at each step. It
// sends no secret, so it accepts any certificate.
Result<void> knock_at(const OwnDoor& door);

}  // namespace dfs::gateway
