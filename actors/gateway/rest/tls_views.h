// The JSON and the handlers of the routes for TLS.
#pragma once

#include "actors/gateway/rest/handlers.h"
#include "messages/cluster/tls.h"

namespace dfs::gateway {

// As ChangeTls, with the key as a text.
struct TlsOrder {
  std::string action;
  std::vector<std::string> names = {};
  uint64_t lasts_ms = 0;
  std::string chain = {};
  std::string key = {};
  std::string challenge = {};
  DFS_FIELDS(action, names, lasts_ms, chain, key, challenge)
};

Answered show_tls(Call call);
Answered store_tls(Call call);
Answered download_tls_authority(Call call);

}  // namespace dfs::gateway
