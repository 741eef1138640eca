// How a gateway serves S3.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace dfs::gateway::s3 {

struct Settings {
  std::string listen = {};  // HOST:PORT; empty: the gateway serves no S3
  std::string root = "/s3";
  std::string domain = {};  // for BUCKET.DOMAIN
  std::string ticket = {};  // of the gateway; empty: it compares no signatures
  std::vector<std::string> cors = {};
  bool access_log = false;
  bool may_be_public = true;           // else each bucket has all blocks of public access
  std::set<std::string> targets = {};  // the names of the webhooks
  std::string url = {};                // at which clients reach S3; empty: the console finds it out
};

// Says why `url` cannot be the address of S3, or returns nullptr.
inline const char* bad_url(std::string_view url) {
  constexpr std::string_view kLetters =
      "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-_:[]";
  if (url.ends_with('/')) url.remove_suffix(1);
  const bool has_scheme = url.starts_with("http://") || url.starts_with("https://");
  const std::string_view host = has_scheme ? url.substr(url.find('/') + 2) : "";
  const bool fits =
      !host.empty() && host[0] != ':' && host.find_first_not_of(kLetters) == host.npos;
  return fits ? nullptr : "write https://HOST or https://HOST:PORT, or http://; S3 takes no path";
}

}  // namespace dfs::gateway::s3
