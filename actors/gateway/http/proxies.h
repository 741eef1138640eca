// What a reverse proxy tells about its client (deploy/manual/operate/proxy.md).
#pragma once

#include <string>
#include <vector>

#include "actors/gateway/http/http.h"
#include "actors/gateway/http/networks.h"

namespace dfs::gateway {

inline constexpr size_t kPathPrefixBytesMax = 200;

struct ProxySettings {
  std::vector<std::string> trusted = {};  // addresses and networks
  std::string path_prefix = {};           // "/files"; empty: the gateway is at the top
};
// `usage` names the setting that is wrong.
Result<void> check_proxy_settings(const ProxySettings& settings);

class Proxies {
 public:
  // `takes_prefix`: false for S3, whose signatures cover the whole path.
  Proxies(const ProxySettings& settings, bool takes_prefix);

  // Makes `request` what the client has sent: sets its source, secure, forwarded_host and prefix,
  // and removes the prefix from its path. Only a trusted source may say so in headers. `invalid` if
  // such a header is no good.
  Result<void> unwrap(HttpRequest& request) const;

 private:
  bool trusts(const std::string& address) const;
  std::string client_behind(const HttpRequest& request) const;

  std::vector<Network> trusted_;
  const std::string prefix_;
  const bool takes_prefix_;
};

}  // namespace dfs::gateway
