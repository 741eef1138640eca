#include "cli/daemon/server_search.h"

#include <algorithm>

#include "actors/client/ask.h"
#include "actors/client/session.h"
#include "cli/daemon/daemon.h"
#include "cli/local/broker_doors.h"
#include "cli/local/security_options.h"
#include "cli/parsing/endpoints.h"

namespace dfs::cli {

namespace {

constexpr Duration kLostAfter = std::chrono::seconds(3);
constexpr Duration kNeighbourAnswers = std::chrono::seconds(2);
constexpr size_t kRumoursMax = 8;
constexpr size_t kNeighboursMax = 2 * kListedServersMax;

// Only such an address goes to a socket. What follows a '#' could switch the encryption off.
bool is_plain_broker(const std::string& broker) {
  return broker.size() <= kAddressBytesMax && broker.find('#') == std::string::npos &&
         !greeter_endpoint_of(broker).empty();
}

SessionSettings short_session(const std::string& endpoint) {
  SessionSettings settings;
  settings.brokers = {endpoint};
  settings.pool_threads = 1;
  settings.finds_heads = false;
  settings.deadline = kNeighbourAnswers;
  return settings;
}

Result<ServerList> ask_neighbour(const std::string& broker, const FindServers& request) {
  Session session(short_session(greeter_endpoint_of(broker)));
  return session.run<ServerList>([&](Client& client) { return ask_monitor(client, request); });
}

// A broker answers this without a leader.
Task<Result<void>> ping_broker(Client& client, std::string broker) {
  CallOptions options;
  options.deadline = kNeighbourAnswers;
  DFS_AWAIT_OK(client.calls().call<Ping>(broker, "broker", Ping(), std::move(options)));
  co_return Result<void>();
}

bool has_cluster_key(const std::string& broker, const std::vector<std::string>& keys) {
  const MadeSecurity security = client_security({false, keys});
  if (!security) return false;
  SessionSettings settings = short_session(broker);
  settings.security = *security;
  Session session(std::move(settings));
  return session.run<void>([&](Client& client) { return ping_broker(client, broker); }).ok();
}

}  // namespace

void ServerSearch::learn(ClusterCard card, std::vector<std::string> servers, bool has_head) {
  const std::lock_guard lock(mutex_);
  card_ = std::move(card);
  servers_ = known_brokers(servers, card_.brokers, own_);
  has_head_ = has_head;
}

void ServerSearch::heard_leader() {
  const std::lock_guard lock(mutex_);
  heard_ = steady_now();
  rumours_.clear();
}

ClusterCard ServerSearch::card() const {
  const std::lock_guard lock(mutex_);
  return card_;
}

bool ServerSearch::is_lost() const {
  return steady_now() - heard_ >= kLostAfter;
}

void ServerSearch::note_head(const std::string& broker) {
  const bool is_new = broker != own_ && std::ranges::count(card_.brokers, broker) == 0;
  if (is_new && is_plain_broker(broker) && rumours_.size() < kRumoursMax) rumours_.insert(broker);
}

void ServerSearch::note_servers(const std::vector<std::string>& brokers) {
  if (!is_lost()) return;
  servers_ = known_brokers(servers_, brokers, own_);
  servers_.resize(std::min(servers_.size(), kNeighboursMax));
}

ServerList ServerSearch::answer(const FindServers& request) {
  const std::lock_guard lock(mutex_);
  note_head(request.sender);
  if (is_plain_broker(request.sender)) note_servers({request.sender});
  return {has_head_ ? known_brokers({own_}, card_.brokers, {}) : card_.brokers, servers_};
}

std::vector<std::string> ServerSearch::servers_to_ask() const {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> servers;
  for (const std::string& server : servers_) {
    const bool is_due = is_lost() || (has_head_ && !informed_.contains(server));
    if (is_due && is_plain_broker(server)) servers.push_back(server);
  }
  return servers;
}

void ServerSearch::note(const std::string& server, const ServerList& list) {
  const std::lock_guard lock(mutex_);
  if (std::ranges::count(list.heads, own_) > 0) informed_.insert(server);
  for (const std::string& head : list.heads) note_head(head);
  note_servers(list.servers);
}

std::vector<std::string> ServerSearch::search(const std::stop_token& stop) {
  const std::vector<std::string> servers = servers_to_ask();
  std::vector<std::string> greeters(servers.size());
  std::ranges::transform(servers, greeters.begin(), greeter_endpoint_of);
  const std::vector<std::string> closed = closed_doors(greeters, std::chrono::seconds(1));
  for (size_t i = 0; i < servers.size() && !stop.stop_requested(); ++i) {
    if (std::ranges::count(closed, greeters[i]) > 0) continue;
    const Result<ServerList> list = ask_neighbour(servers[i], {own_});
    if (list) note(servers[i], *list);
  }

  std::unique_lock lock(mutex_);
  if (!is_lost()) return {};  // the rumours stay, because their sender may not call again
  const std::set<std::string> rumours = std::exchange(rumours_, {});
  const std::vector<std::string> keys = card_.cluster_keys;
  lock.unlock();
  std::vector<std::string> found;
  for (const std::string& broker : rumours) {
    if (!stop.stop_requested() && has_cluster_key(broker, keys)) found.push_back(broker);
  }
  return found;
}

}  // namespace dfs::cli
