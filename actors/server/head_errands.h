// What a server asks of the cluster with the keys of its head.
#pragma once

#include <string>

#include "actors/client/invite.h"
#include "messages/cluster/backup.h"
#include "messages/cluster/rescue.h"
#include "messages/doors/access_keys.h"
#include "messages/users.h"

namespace dfs::server {

inline constexpr uint32_t kFirstInvitationUses = 8;

struct FoundedCluster {
  std::string password;  // of the administrator; it needs no change
  TicketReply log_in;
  AddAccessKey s3_key;
  std::string own_token;  // lets the node of this server in
  MadeInvitation invited;
  bool is_rebuilt = false;
};

// Makes a new cluster ready for its first user, as its administrator would. After an interruption
// it can run again; it then ends the former password and the former S3 key.
Task<Result<FoundedCluster>> prepare_new_cluster(Client& client, std::string s3_root,
                                                 bool rebuilds);

// It starts no restore.
Task<Result<RestorePhase>> restore_phase(Client& client);

// Asks the head with this id, at the endpoint of its log.
Task<Result<HeadRetired>> retire_head(Client& client, std::string endpoint, MemberId id,
                                      RetireHead request);

// Whether the leader lists the head with this id.
Task<Result<bool>> is_listed(Client& client, MemberId id);

}  // namespace dfs::server
