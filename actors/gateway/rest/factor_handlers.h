// The routes of the second factor, and their JSON (messages/teams/second_factor.h).
#pragma once

#include "actors/gateway/rest/handlers.h"

namespace dfs::gateway {

struct FactorOrder {
  std::string user;
  std::string password;
  std::string code;
  std::string secret;
  DFS_FIELDS(user, password, code, secret)
};
struct FactorView {
  bool on = false;
  uint32_t recovery_left = 0;
  bool demanded = false;
  DFS_FIELDS(on, recovery_left, demanded)
};
struct FactorOfferView {
  std::string secret;
  std::string uri;
  std::vector<std::string> picture;
  DFS_FIELDS(secret, uri, picture)
};
struct NewFactorView {
  std::vector<std::string> recovery;
  std::string csrf;  // these two as in SessionView
  bool must_change = false;
  DFS_FIELDS(recovery, csrf, must_change)
};

Answered show_factor(Call call);
Answered begin_factor(Call call);
Answered confirm_factor(Call call);
Answered remove_factor(Call call);
Answered reset_factor(Call call);
Answered demand_factor(Call call);
Answered waive_factor(Call call);

}  // namespace dfs::gateway
