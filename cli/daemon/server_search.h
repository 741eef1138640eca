// What a server knows of the others, and how it finds heads that have new addresses.
//
// A server that hears no leader asks the greeters of the others for the heads. A server with a head
// also tells its address to each other server, until that one knows it. Greeters prove nothing, so
// a new address counts only when the broker there has the key of the cluster.
#pragma once

#include <mutex>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include "broker/bus.h"
#include "messages/cluster/servers.h"

namespace dfs::cli {

// Any thread may call any method, but only one may search.
class ServerSearch {
 public:
  // `own` is the broker that this server has, or would have.
  explicit ServerSearch(std::string own) : own_(std::move(own)) {}

  // `servers` are brokers too.
  void learn(ClusterCard card, std::vector<std::string> servers, bool has_head);
  void heard_leader();
  ClusterCard card() const;

  ServerList answer(const FindServers& request);
  // One round, which blocks. Returns the brokers of heads that this server did not know.
  std::vector<std::string> search(const std::stop_token& stop);

 private:
  bool is_lost() const;
  std::vector<std::string> servers_to_ask() const;
  void note(const std::string& server, const ServerList& list);
  void note_head(const std::string& broker);
  void note_servers(const std::vector<std::string>& brokers);

  const std::string own_;
  mutable std::mutex mutex_;
  ClusterCard card_;
  std::vector<std::string> servers_;
  bool has_head_ = false;
  Instant heard_ = steady_now();
  std::set<std::string> informed_;  // servers that know the head of this one
  std::set<std::string> rumours_;   // brokers to check if no leader is heard
};

}  // namespace dfs::cli
