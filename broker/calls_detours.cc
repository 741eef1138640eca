// A busy client moves to the broker in the process of the leader (README.md, "Finding the leader").
#include "broker/calls.h"
#include "messages/cluster.h"

namespace dfs {

// A broker sets `source` only in messages that reached it from another process.
void Calls::count_detour(const std::string& service, const Header& answer) {
  const bool from_leader = service == "monitor" || service == "lock";
  if (!from_leader || answer.source.empty() || ++detours_ < kDetoursMax) return;
  detours_ = 0;
  if (searched_ && bus_.now() - *searched_ < kSearchAgain) return;
  searched_ = bus_.now();
  search_broker_of(answer.from);
}

// No request waits for these pings, so a dead or frozen broker delays nothing.
void Calls::search_broker_of(const std::string& leader) {
  const std::vector<Link>& brokers = bus_.brokers();
  for (size_t index = 0; index < brokers.size(); ++index) {
    if (index == broker_ % brokers.size()) continue;
    Envelope ping = envelope_of(Ping{}, "monitor");
    ping.header.request = fresh_request();
    ping.header.ticket = ticket_;
    begin(brokers[index], std::move(ping), kAttemptMax, [=, this](Result<Envelope> pong) {
      if (!pong || pong->header.type != Type::Pong) return;
      if (pong->header.from == leader && pong->header.source.empty()) broker_ = index;
    });
  }
}

}  // namespace dfs
