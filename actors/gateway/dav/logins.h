// WebDAV clients send their password with each request. The gateway logs in once for all of them.
#pragma once

#include <memory>
#include <set>
#include <string>

#include "actors/gateway/common/sessions.h"
#include "actors/gateway/http/http.h"

namespace dfs::gateway::dav {

class Logins {
 public:
  explicit Logins(Sessions& sessions) : sessions_(sessions) {}

  // Takes Basic with a password or a token, and Bearer. `login_needed` if they are missing or
  // wrong.
  Task<Result<std::shared_ptr<Session>>> session_of(std::shared_ptr<HttpRequest> request);

 private:
  Task<Result<std::shared_ptr<Session>>> log_in(std::string source, std::string user,
                                                std::string password);

  Sessions& sessions_;
  const std::string salt_ = secure_random(16);
  std::set<std::string> under_way_;  // hashes of credentials
  Signal ended_;
};

}  // namespace dfs::gateway::dav
