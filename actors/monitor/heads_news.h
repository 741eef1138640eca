// Tells a client where the heads are, if it knows other ones (messages/cluster/known_heads.h).
#pragma once

#include <string>
#include <vector>

#include "actors/replica/replica.h"
#include "broker/bus.h"
#include "messages/cluster/servers.h"

namespace dfs {

// What the news say of the keys. They stay the same while a head runs.
struct ToldKeys {
  explicit ToldKeys(const HeadKeys& keys);

  std::vector<std::string> present;
  std::vector<std::string> former;
  uint32_t stamp = 0;  // of the present ones, in any order
};

// Call it before the request is served, with an open replica. False: the request is for another
// cluster, and has been refused.
bool tell_of_heads(Bus& bus, const Replica& replica, const std::string& cluster,
                   uint64_t incarnation, const ToldKeys& keys, const Envelope& request);

// Whether this head is the only voter, and the sender has heard of heads that it never had. Then it
// has returned to the past. The word of a client proves that only for this client.
bool knows_later_heads(const Replica& replica, const std::string& cluster, uint64_t incarnation,
                       const Header& request);

}  // namespace dfs
