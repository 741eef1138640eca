// Reads the rule of a role, and checks the tokens of programs against it.
#pragma once

#include "actors/accounts/outside/web_role.h"

namespace dfs::lock {

// The settings "sts-…" for one role; deploy/manual/use/s3_keys.md explains them.
struct WebRoleSettings {
  std::string rule;              // "issuer=URL audience=TEXT subject=PATTERN user=NAME"
  std::string keys = {};         // a JWK set; empty: the issuer tells its keys
  std::string authorities = {};  // a file; empty: those of the system
};

// `usage` if the settings cannot work. It asks no server.
Result<WebRole> open_web_role(const WebRoleSettings& settings);

}  // namespace dfs::lock
