// The webhooks that an administrator has given to a gateway.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "actors/gateway/http/http_poster.h"

namespace dfs::gateway {

inline constexpr size_t kWebhooksMax = 32;

using Webhooks = std::map<std::string, PostSettings>;  // by name

struct WebhookOptions {
  std::vector<std::string> urls = {};    // NAME=URL
  std::vector<std::string> tokens = {};  // NAME=@FILE
  std::string authorities = {};          // as in PostSettings
};

// `read_token` gets the path of a file. No error shows a URL or a token, because both may be
// secret.
Result<Webhooks> webhooks_in(
    const WebhookOptions& options,
    const std::function<Result<std::string>(const std::string&)>& read_token);

}  // namespace dfs::gateway
