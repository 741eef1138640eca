// A role of the setting sts-role: the tokens of a provider that get temporary keys of a user.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "messages/result.h"

namespace dfs::lock {

// Several threads may call it. Keys are a JWK set as text: threads cannot share values of jansson.
class WebTokenJudge {
 public:
  virtual ~WebTokenJudge() = default;
  // Roles with the same source have the same keys. Empty: the role stores its own keys.
  virtual std::string source_of_keys() const = 0;
  // It blocks while it asks the issuer. Errors: `denied` with the reason "provider-away".
  virtual Result<std::string> fetch_keys() const = 0;
  // The subject of a token that the role is for.
  // Errors: `denied` with the reason "answer", "expired" or "identity".
  virtual Result<std::string> subject_of(const std::string& token, const std::string& keys,
                                         int64_t now_ms) const = 0;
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
