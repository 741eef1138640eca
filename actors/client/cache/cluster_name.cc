#include "actors/client/cache/cluster_name.h"

#include <algorithm>

#include "messages/cluster.h"

namespace dfs {

namespace {

constexpr Duration kDeadline = std::chrono::seconds(2);  // nothing depends on the answer but speed

}  // namespace

void ClusterName::ask_ahead() {
  if (asking_ || !told_.empty() || !of_ticket_.empty()) return;
  asking_ = true;
  scope_.spawn(ask());
}

Task<void> ClusterName::ask() {
  CallOptions options;
  options.deadline = kDeadline;
  options.trace = bus_.random();
  const Result<Answer<GetStatus>> answer =
      DFS_AWAIT(calls_.ask<GetStatus>("monitor-replica", GetStatus{true}, std::move(options)));
  if (answer) told_ = answer->message.cluster;
  asking_ = false;
  answered_.notify();
}

Task<std::string> ClusterName::get(bool by_ticket) {
  if (by_ticket) co_return of_ticket_;
  if (told_.empty() && !asking_) {
    asking_ = true;
    scope_.spawn(ask());
  }
  while (asking_) DFS_AWAIT(answered_.wait());
  co_return told_;
}

void ClusterName::link_down(const Link& link) {
  const auto& brokers = bus_.brokers();
  if (std::find(brokers.begin(), brokers.end(), link) != brokers.end()) told_.clear();
}

}  // namespace dfs
