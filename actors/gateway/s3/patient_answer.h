// Keeps the connection of a long request alive.
#pragma once

#include "actors/gateway/http/http.h"
#include "broker/bus.h"

namespace dfs::gateway::s3 {

inline constexpr Duration kSilenceMax = std::chrono::seconds(5);

// The answer of `work`, if it comes in time. Else it does as Amazon does: it sends `early` at once,
// then a space from time to time, and at last the XML of `work`. That may be an error.
Task<HttpResponse> answer_patiently(Bus& bus, Task<HttpResponse> work,
                                    std::function<HttpResponse()> early);

}  // namespace dfs::gateway::s3
