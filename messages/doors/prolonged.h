// A request that has begun at a gateway outlives the expiry of its key or token.
#pragma once

#include "messages/message.h"

namespace dfs {

// With the skew of clocks, it is shorter than the time for which the heads remember what has ended.
inline constexpr int64_t kProlongedMs = 20'000;

struct ProlongedTicket {
  Blob ticket;  // empty: the present one lasts for half of kProlongedMs or longer
  DFS_NUMBERED_MESSAGE(ProlongedTicket, 616, ticket)
};
// Checks that the asker's ticket and its user are still good, and gives a ticket near its end some
// more seconds. `login_needed` if they are not; `denied` ("gateway") without the key of a gateway.
struct ProlongTicket {
  std::string gateway;  // its own key, as NAME:SECRET
  using Reply = ProlongedTicket;
  DFS_NUMBERED_MESSAGE(ProlongTicket, 615, gateway)
};

}  // namespace dfs
