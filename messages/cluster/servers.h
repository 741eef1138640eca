// The conversation "servers". A server is a storage node that joined with an invitation. It runs a
// gateway too, and a head when the cluster needs one.
//
//   new client or server → monitor:  DescribeCluster → ClusterCard
//   storage → monitor:               GetServerDuty → ServerDuty;  TakeHeadKeys → HeadKeys
#pragma once

#include <string>
#include <vector>

#include "messages/ids.h"
#include "messages/message.h"

namespace dfs {

inline constexpr uint32_t kInvitationsLevel = 8;  // the feature level
inline constexpr size_t kGrownHeads = 3;          // servers make a cluster grow to so many heads

// What a client needs to reach the cluster. None of it is secret.
struct ClusterCard {
  std::vector<std::string> brokers;       // of all heads
  std::vector<std::string> cluster_keys;  // public; more than one while they change
  DFS_MESSAGE(ClusterCard, brokers, cluster_keys)
};
// Asks where the heads are. It needs no ticket. With a token it checks that invitation too, and
// does not use it. Error: `denied`, with a reason of agents.h.
struct DescribeCluster {
  std::string token = {};
  bool joins = false;  // the sender wants to join, so the invitation must have a use left
  using Reply = ClusterCard;
  const char* invalid() const { return token.size() > kNameBytesMax ? "token is long" : nullptr; }
  DFS_MESSAGE(DescribeCluster, token, joins)
};

// What a server needs for its other roles, and whether the cluster wants it as a head.
struct ServerDuty {
  ClusterCard card;
  Blob gateway_key = {};  // the s3-ticket of its gateway
  MemberId head = 0;      // the head that has its broker; 0: none
  bool be_head = false;   // it may take the keys of the heads now
  uint32_t heads = 0;     // that vote
  uint32_t replicas = 0;  // of the default pool
  DFS_MESSAGE(ServerDuty, card, gateway_key, head, be_head, heads, replicas)
};
// A server asks this every second. Error: `denied`, it joined without an invitation.
struct GetServerDuty {
  std::string broker;    // that its head has, or would have
  bool willing = false;  // it has no head, and could start one
  using Reply = ServerDuty;
  const char* invalid() const {
    return broker.empty() || broker.size() > kAddressBytesMax ? "broker is empty or long" : nullptr;
  }
  DFS_MESSAGE(GetServerDuty, broker, willing)
};

// The content of the key directory of a head. Each key has 64 hex digits.
struct HeadKeys {
  std::vector<std::string> cluster_keys;  // public; the first belongs to `cluster_secret`
  Blob cluster_secret = {};
  std::string sealing_public = {};  // empty: the cluster has no sealing key
  Blob sealing_secret = {};
  DFS_MESSAGE(HeadKeys, cluster_keys, cluster_secret, sealing_public, sealing_secret)
};
// Takes the keys of the heads; the audit records it. Error: `denied`, unless ServerDuty says
// `be_head`.
struct TakeHeadKeys {
  using Reply = HeadKeys;
  DFS_MESSAGE(TakeHeadKeys)
};

}  // namespace dfs
