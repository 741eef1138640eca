// The conversation "servers". A server is a storage node that joined with an invitation. It runs a
// gateway too, and a head when the cluster needs one.
//
//   new client or server → monitor:  DescribeCluster → ClusterCard
//   storage → monitor:               GetServerDuty → ServerDuty;  TakeHeadKeys → HeadKeys
//   server → greeter:                FindServers → ServerList
//   administrator → monitor:         ExportKeys → SavedKeys;  ConfirmKeys → KeysConfirmed
#pragma once

#include <string>
#include <vector>

#include "messages/ids.h"
#include "messages/message.h"

namespace dfs {

inline constexpr uint32_t kInvitationsLevel = 8;  // the feature level
inline constexpr size_t kGrownHeads = 3;          // servers make a cluster grow to so many heads
inline constexpr size_t kListedServersMax = 32;

// What a client needs to reach the cluster. None of it is secret.
struct ClusterCard {
  std::vector<std::string> brokers;            // of all heads
  std::vector<std::string> cluster_keys;       // public; more than one while they change
  std::string cluster = {};                    // its id
  std::vector<std::string> aliases = {};       // the broker of the leader, at its other addresses
  std::vector<std::string> endorsements = {};  // only from the greeter of a head; see HeadKeys
  DFS_MESSAGE(ClusterCard, brokers, cluster_keys, cluster, aliases, endorsements)
};
// Asks where the heads are. It needs no ticket. With a token it checks that invitation too, and
// does not use it. Error: `denied`, with a reason of agents.h.
struct DescribeCluster {
  std::string token = {};
  bool joins = false;  // the sender wants to join, so the invitation must have a use left
  // The sender reaches the cluster only at this alias. A server that is alone announces it then.
  std::string reached_at = {};
  using Reply = ClusterCard;
  const char* invalid() const {
    if (reached_at.size() > kAddressBytesMax) return "reached_at is long";
    return token.size() > kNameBytesMax ? "token is long" : nullptr;
  }
  DFS_MESSAGE(DescribeCluster, token, joins, reached_at)
};

// A server shall give its head these keys, and begin anew (key_change.h).
struct KeyOrder {
  std::vector<std::string> keys = {};  // public; it serves with the first. Empty: no order
  Blob secret = {};                    // empty: it keeps its own
  DFS_FIELDS(keys, secret)
};

// What a server needs for its other roles, and whether the cluster wants it as a head.
struct ServerDuty {
  ClusterCard card;
  Blob gateway_key = {};                // the s3-ticket of its gateway
  MemberId head = 0;                    // the head that the cluster lists for it; 0: none
  bool be_head = false;                 // it may take the keys of the heads now
  uint32_t heads = 0;                   // that vote
  uint32_t replicas = 0;                // of the default pool
  MemberId former_head = 0;             // the head of this server, which the cluster has removed
  std::vector<std::string> nodes = {};  // endpoints of other storage nodes, at most 32
  uint64_t incarnation = 0;
  // What its node or its head still lacks; empty: another server may stop. A leader of an earlier
  // release does not tell.
  std::string unsettled = "the leading head runs an earlier version, which does not tell";
  bool has_predecessor = true;  // false: no older node has its address
  KeyOrder key_order = {};
  std::vector<Blob> former_gateway_keys = {};  // a gateway that runs may keep one of these
  DFS_MESSAGE(ServerDuty, card, gateway_key, head, be_head, heads, replicas, former_head, nodes,
              incarnation, unsettled, has_predecessor, key_order, former_gateway_keys)
};
// A server asks this every second. Error: `denied`, it joined without an invitation.
struct GetServerDuty {
  std::string broker;     // that its head has, or would have
  bool willing = false;   // it has no head, and could start one
  MemberId has_head = 0;  // the id in its folder head
  bool replaces = false;  // it takes the place of a server that is down, and had its address
  bool has_fixed_address = false;           // a setting names it, so it is no accident of DHCP
  std::vector<std::string> head_keys = {};  // public, of its head; empty while it changes them
  Blob holder_word = {};                    // holder_word_of() the keys of its head
  using Reply = ServerDuty;
  const char* invalid() const {
    if (head_keys.size() > kListedServersMax) return "there are more than 32 keys";
    return broker.empty() || broker.size() > kAddressBytesMax ? "broker is empty or long" : nullptr;
  }
  DFS_MESSAGE(GetServerDuty, broker, willing, has_head, replaces, has_fixed_address, head_keys,
              holder_word)
};

// The content of the key directory of a head. Each key has 64 hex digits.
struct HeadKeys {
  std::vector<std::string> cluster_keys;  // public; the first belongs to `cluster_secret`
  Blob cluster_secret = {};
  std::string sealing_public = {};  // empty: the cluster has no sealing key
  Blob sealing_secret = {};
  std::vector<std::string> endorsements = {};  // the oldest first (crypto/succession.h)
  std::vector<Blob> sealing_ring = {};         // SealingKeys::ring()
  DFS_MESSAGE(HeadKeys, cluster_keys, cluster_secret, sealing_public, sealing_secret, endorsements,
              sealing_ring)
};
// Takes the keys of the heads; the audit records it. Error: `denied`, unless ServerDuty says
// `be_head`.
struct TakeHeadKeys {
  using Reply = HeadKeys;
  DFS_MESSAGE(TakeHeadKeys)
};

// What an operator keeps outside of the cluster, for a restore.
struct SavedKeys {
  std::string cluster;
  std::vector<std::string> brokers;  // of the heads
  std::vector<std::string> nodes;    // endpoints of storage nodes, at most 32
  HeadKeys keys;
  DFS_MESSAGE(SavedKeys, cluster, brokers, nodes, keys)
};
// Takes a copy of the keys; the audit records it. Error: `invalid`, the cluster has no keys.
struct ExportKeys {
  using Reply = SavedKeys;
  DFS_MESSAGE(ExportKeys)
};

// The heads no longer remind the operator of these keys.
struct KeysConfirmed {
  DFS_MESSAGE(KeysConfirmed)
};
// Says that a copy of the keys exists. Error: `invalid`, the heads have other keys.
struct ConfirmKeys {
  std::string digest;  // digest_of() the copy
  using Reply = KeysConfirmed;
  const char* invalid() const { return digest.size() > kNameBytesMax ? "digest is long" : nullptr; }
  DFS_MESSAGE(ConfirmKeys, digest)
};

// Where a server believes the others to be, as the addresses of their brokers. Nothing proves it.
struct ServerList {
  std::vector<std::string> heads;
  std::vector<std::string> servers;
  DFS_MESSAGE(ServerList, heads, servers)
};
// A server asks another one for the heads, and tells its own address.
struct FindServers {
  std::string sender = {};  // the broker that it has, or would have
  using Reply = ServerList;
  const char* invalid() const {
    return sender.size() > kAddressBytesMax ? "sender is long" : nullptr;
  }
  DFS_MESSAGE(FindServers, sender)
};

}  // namespace dfs
