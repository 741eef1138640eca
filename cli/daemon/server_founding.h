// Makes a new cluster ready for its first user, as its administrator would.
#pragma once

#include <string>

#include "actors/client/invite.h"
#include "cli/daemon/daemon.h"
#include "messages/doors/access_keys.h"
#include "messages/users.h"

namespace dfs::cli {

inline constexpr uint32_t kFirstInvitationUses = 8;

struct FoundedCluster {
  std::string password;  // of the administrator; it needs no change
  TicketReply log_in;
  AddAccessKey s3_key;
  std::string own_token;  // lets the node of this server in
  MadeInvitation invited;
  bool is_rebuilt = false;
};

// `head` must run. It blocks. After an interruption it can run again; it then ends the former
// password and the former S3 key.
Result<FoundedCluster> prepare_new_cluster(const DaemonOptions& head);

// `console` and `s3` are URLs; `s3` is empty if S3 is off. `keys` is their folder.
std::string welcome_text(const FoundedCluster& cluster, const std::string& console,
                         const std::string& s3, const std::string& keys);

}  // namespace dfs::cli
