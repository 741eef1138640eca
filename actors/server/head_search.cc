#include "actors/server/head_search.h"

#include <algorithm>

#include "actors/server/ports.h"
#include "messages/cluster.h"
#include "messages/crypto/succession.h"

namespace dfs::server {

namespace {

constexpr Duration kLostAfter = std::chrono::seconds(3);
constexpr Duration kNeighbourAnswers = std::chrono::seconds(2);
constexpr size_t kRumoursMax = 8;

// Only such an address goes to a socket. What follows a '#' could switch the encryption off.
bool is_plain_broker(const std::string& broker) {
  return broker.size() <= kAddressBytesMax && !broker.contains('#') &&
         !port_beside(broker, kGreeterPort).empty();
}

}  // namespace

void HeadSearch::heard_leader() {
  heard_ = bus_.now();
  rumours_.clear();
  strangers_.clear();
}

bool HeadSearch::is_lost() const {
  return bus_.now() - heard_ >= kLostAfter;
}

std::vector<std::string> HeadSearch::servers() const {
  return known_brokers(known_brokers(life_.state().servers, life_.card().brokers, {}), strangers_,
                       life_.broker());
}

void HeadSearch::note_head(const std::string& broker) {
  const bool is_new =
      broker != life_.broker() && !std::ranges::contains(life_.card().brokers, broker);
  if (is_new && is_plain_broker(broker) && rumours_.size() < kRumoursMax) rumours_.insert(broker);
}

void HeadSearch::note_servers(const std::vector<std::string>& brokers) {
  if (!is_lost()) return;
  for (const std::string& broker : brokers) {
    if (strangers_.size() == 2 * kListedServersMax) return;
    if (is_plain_broker(broker)) strangers_ = known_brokers(strangers_, {broker}, {});
  }
}

ServerList HeadSearch::answer(const FindServers& request) {
  note_head(request.sender);
  note_servers({request.sender});
  const std::vector<std::string>& heads = life_.card().brokers;
  return {life_.runs_head() ? known_brokers({life_.broker()}, heads, {}) : heads, servers()};
}

Task<void> HeadSearch::ask(std::string server) {
  const Result<Answer<FindServers>> answer =
      DFS_AWAIT(calls_.call(port_beside(server, kGreeterPort) + "#plain", "greeter",
                            FindServers{life_.broker()}, {kNeighbourAnswers}));
  asked_.erase(server);
  if (!answer) co_return;
  const ServerList& list = answer->message;
  if (std::ranges::contains(list.heads, life_.broker())) informed_.insert(server);
  for (const std::string& head : list.heads) note_head(head);
  note_servers(list.servers);
}

// A broker answers this without a leader. The keys may have changed while this server was away.
Task<bool> HeadSearch::has_cluster_key(std::string broker) {
  std::vector<std::string> keys = life_.card().cluster_keys;
  const Result<Answer<DescribeCluster>> card =
      DFS_AWAIT(calls_.call(port_beside(broker, kGreeterPort) + "#plain", "greeter",
                            DescribeCluster(), {kNeighbourAnswers}));
  if (card) keys = known_brokers(successors_in(card->message, keys), keys, {});
  for (const std::string& key : keys) {
    const Result<Answer<Ping>> answer =
        DFS_AWAIT(calls_.call(broker + "#" + key, "broker", Ping(), {kNeighbourAnswers}));
    if (answer) co_return true;
  }
  co_return false;
}

Task<std::vector<std::string>> HeadSearch::search() {
  for (const std::string& server : servers()) {
    const bool is_due = is_lost() || (life_.runs_head() && !informed_.contains(server));
    if (is_due && is_plain_broker(server) && asked_.insert(server).second)
      asking_.spawn(ask(server));
  }
  std::vector<std::string> found;
  if (!is_lost()) co_return found;  // the rumours stay, because their sender may not call again
  const std::set<std::string> rumours = std::exchange(rumours_, {});
  for (const std::string& broker : rumours) {
    const bool is_ours = DFS_AWAIT(has_cluster_key(broker));
    if (is_ours) found.push_back(broker);
  }
  if (!is_lost()) found.clear();
  co_return found;
}

}  // namespace dfs::server
