// For readers that ask several times about one moment (messages/doors/moments.h). Heads of an
// earlier release cannot do this work; these flows then succeed, and do nothing.
#pragma once

#include <string>

#include "actors/client/client.h"

namespace dfs {

// From now on, no writer changes what the returned moment shows. That is `at` itself, or a log
// entry if `at` is the present or a time that has not ended.
Task<Result<Moment>> steady_moment(Client& client, Moment at);
// The same, but it returns `at` if the heads answer and take no change, as when they are full.
Task<Result<Moment>> steady_moment_if_possible(Client& client, Moment at);

// `conflict` if a file below `top` shows later content than it had at this steady moment.
Task<Result<void>> check_whole_moment(Client& client, Moment at, std::string top);

}  // namespace dfs
