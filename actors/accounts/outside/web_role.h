// A role of the setting sts-role: the tokens of a provider that get temporary keys of a user.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "messages/result.h"

namespace dfs::lock {

class WebTokenJudge {
 public:
  virtual ~WebTokenJudge() = default;
  // The subject of a token that the role is for. It blocks, and several threads may call it.
  // Errors: `denied` with the reason "answer", "expired", "identity" or "provider-away".
  virtual Result<std::string> subject_of(const std::string& token, int64_t now_ms) = 0;
};

struct WebRole {
  std::string rule;  // as the setting has it; another one ends the keys of the role
  std::string issuer = {};
  std::string user = {};
  std::optional<uint32_t> uid = {};  // it counts in place of the name
  int64_t lasts_ms_max = 12 * 3'600'000LL;
  std::string policy = {};
  std::shared_ptr<WebTokenJudge> judge = {};
};
using WebRoles = std::map<std::string, WebRole>;  // by name

}  // namespace dfs::lock
