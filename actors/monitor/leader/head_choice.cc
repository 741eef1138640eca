#include "actors/monitor/leader/head_choice.h"

#include <algorithm>

#include "messages/cluster/servers.h"

namespace dfs {

void HeadChoice::offer(NodeId node, std::string broker, Instant now) {
  std::erase_if(offers_, [&](const auto& each) { return now - each.second.at > kOfferLasts; });
  offers_[node] = {std::move(broker), now};
}

bool HeadChoice::is_chosen(NodeId node, const std::vector<Member>& heads, Instant now) const {
  if (heads.size() >= kGrownHeads) return false;
  const size_t missing = kGrownHeads - heads.size();
  std::vector<NodeId> chosen;
  for (const auto& [number, offered] : offers_) {
    const std::string& broker = offered.broker;
    const bool is_head = std::any_of(heads.begin(), heads.end(),
                                     [&](const Member& head) { return head.broker == broker; });
    if (!is_head && now - offered.at <= kOfferLasts && chosen.size() < missing)
      chosen.push_back(number);
  }
  return chosen.size() == missing && std::count(chosen.begin(), chosen.end(), node) != 0;
}

}  // namespace dfs
