// The data directories of a server. Each has `storage/`, and `server/state` with what the server
// knows of its cluster. One of them, the home, has `keys/` and `head/` if the server is a head.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/replica/identity.h"
#include "cli/daemon/data_directory.h"
#include "messages/cluster/servers.h"

namespace dfs::cli {

// The file is this struct in msgpack.
struct ServerState {
  uint32_t format = 1;
  bool founding = false;  // it founds the cluster, and has not yet told the password
  ClusterCard card = {};
  std::string invited_by = {};  // the hash of the token that it joined with
  Blob gateway_key = {};        // empty: it has not joined yet
  bool is_only_head = false;
  uint64_t saves = 0;          // of several directories, that with the most has the state
  std::string address = {};    // that it chose to announce
  std::string interface = {};  // to which it returns when that has an address
  bool is_alone = false;       // the cluster has no other machine
  std::vector<std::string> servers = {};  // brokers that the other servers have, or would have
  bool was_head = false;                  // so it deletes its keys when it is none
  bool invites_itself = false;            // its head restores the cluster, and its node is new
  std::string rebuilds = {};              // the id of the cluster that it founds again
  bool from_vault = false;                // it has begun with --from-vault
  bool awaits_vault = false;              // and has not loaded its point yet
  bool rehearses = false;
  std::string vault_at = {};  // the flag --at of that start
  int64_t vault_point_ms = 0;
  DFS_FIELDS(format, founding, card, invited_by, gateway_key, is_only_head, saves, address,
             interface, is_alone, servers, was_head, invites_itself, rebuilds, from_vault,
             awaits_vault, rehearses, vault_at, vault_point_ms)
};

class ServerHome {
 public:
  // Reads the state, and writes nothing. It passes over a directory whose disk is missing.
  static Result<ServerHome> look_at(const std::vector<std::string>& directories);

  bool is_new() const { return is_new_; }
  const ServerState& state() const { return state_; }
  const std::string& path() const { return home_; }
  bool has_head() const;
  bool has_keys() const;
  std::optional<Identity> head_identity() const;
  // The id of the cluster that its node belongs to; empty: the node is new.
  std::string cluster_of_node() const;
  // A directory that has data of a cluster; empty: there is none.
  std::string used_directory() const;
  // A data directory that still has blocks of this node, but was not given; empty: there is none.
  std::string forgotten_directory() const;

  // Takes the directories for this process. `busy` if another process has one.
  Result<void> take();
  // Durable on return, in at least one directory. It writes only where the file differs.
  Result<void> save(ServerState state);
  // Durable on return, and never there by half. It keeps other keys that are there as
  // `keys.former`.
  Result<void> install(const HeadKeys& keys);
  // The head must not run. With `keeps_data`, its folder stays as `head.former`.
  Result<void> give_up_head(bool keeps_data);
  Result<void> delete_head_keys();
  // The keys of the node and of the gateway. The node must not run.
  Result<void> delete_node_keys();

 private:
  std::vector<std::string> directories_;
  std::string home_;
  bool is_new_ = true;
  ServerState state_;
  std::vector<std::pair<std::string, DataDirectory>> taken_;
};

}  // namespace dfs::cli
