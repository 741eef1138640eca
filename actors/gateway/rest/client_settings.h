// Settings for programs that a user can paste as they are. All functions are pure.
#pragma once

#include <string>
#include <vector>

#include "actors/gateway/http/http.h"
#include "messages/cluster/servers.h"

namespace dfs::gateway {

// Where the two servers of a gateway listen: "http://0.0.0.0:9000".
struct Listening {
  std::string console = {};
  std::string s3 = {};         // empty: the gateway serves no S3
  std::string authority = {};  // PEM, if the cluster has signed the certificate of both
};

struct S3Address {
  std::string url = {};        // empty: it is not known
  bool guessed = false;        // a proxy or NAT is in between, and s3-url is not set
  std::string authority = {};  // PEM that clients must trust; it is not in the JSON
  DFS_FIELDS(url, guessed)
};
// As the sender of `request` reaches it. `stated` is the setting s3-url.
S3Address s3_address_for(const HttpRequest& request, const Listening& listening,
                         const std::string& stated);

struct ClientSetting {
  std::string client;  // "aws", "rclone", "mc", "restic" or "mount"
  std::string file;    // that takes `settings`; empty: there is none
  std::string settings;
  std::string commands;  // for a shell
  DFS_FIELDS(client, file, settings, commands)
};

struct S3Credentials {
  std::string url;
  std::string access_key;
  std::string secret;
  std::string place;           // for the examples: "BUCKET" or "BUCKET/DIRECTORY"; may be empty
  bool is_narrow = false;      // it may lack CreateBucket, which rclone tries before an upload
  std::string authority = {};  // see S3Address
};
std::vector<ClientSetting> settings_for_s3(const S3Credentials& key);
ClientSetting settings_for_mount(const ClusterCard& cluster, const std::string& token,
                                 const std::string& path);

// One word of a shell. It has no control character, so a terminal takes it as text too.
std::string shell_word(std::string_view text);

}  // namespace dfs::gateway
