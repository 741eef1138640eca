#include "actors/monitor/cluster/heard_counts.h"

namespace dfs {

void HeardCounts::heard(const Envelope& envelope, Instant now) {
  auto counts = decode<ActorCounts>(envelope.body);
  if (!counts || envelope.header.from != counts->actor) return;
  if (!actors_.contains(counts->actor) && actors_.size() >= kActorsMax) return;
  std::string actor = counts->actor;
  actors_[std::move(actor)] = Entry{std::move(*counts), now};
}

CountsList HeardCounts::list(const std::string& after, Instant now) {
  std::erase_if(actors_, [&](const auto& actor) { return now - actor.second.heard > kRemembered; });
  CountsList list;
  size_t requests = 0;
  for (auto actor = actors_.upper_bound(after); actor != actors_.end(); ++actor) {
    if (requests >= kPageRequests) {
      list.next = list.actors.back().actor;
      break;
    }
    list.actors.push_back(actor->second.counts);
    requests += actor->second.counts.requests.size() + 1;
  }
  return list;
}

}  // namespace dfs
