// WebDAV of class 2 (RFC 4918) below /dav/: who asks, what the address stands for, and which
// method answers.
#pragma once

#include <string>

#include "actors/gateway/dav/logins.h"
#include "actors/gateway/dav/request.h"

namespace dfs::gateway::dav {

class Front {
 public:
  Front(Bus& bus, Sessions& sessions) : logins_(sessions), locks_(bus) {}

  static bool serves(const HttpRequest& request);
  static std::string operation_of(const HttpRequest& request);  // for metrics: "WebDAV PUT"
  Task<HttpResponse> answer(Call call);

 private:
  Answered serve(DavRequest& request);

  Logins logins_;
  LockTable locks_;
};

}  // namespace dfs::gateway::dav
