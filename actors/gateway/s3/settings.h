// How a gateway serves S3.
#pragma once

#include <set>
#include <string>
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
};

}  // namespace dfs::gateway::s3
