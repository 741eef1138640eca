// For readers that ask several times about one moment (messages/doors/moments.h). Heads of an
// earlier release cannot do this work; these flows then succeed, and do nothing.
#pragma once

#include <string>

#include "actors/client/client.h"

namespace dfs {

// From now on, no writer changes what the returned moment shows. That is `at` itself, or a log
// entry if `at` is the present or a time that has not ended.
Task<Result<Moment>> steady_moment(Client& client, Moment at);
// The same, also if the heads take no change, as when they are full. A writer may then still amend
// the moment, and the heads refuse it from then on.
Task<Result<Moment>> steady_moment_if_possible(Client& client, Moment at);

// The heads refuse each file that would show later content than it had at `at`. This gets their
// `conflict` for a whole tree, before a flow begins its work. It leaves other faults to that flow.
Task<Result<void>> check_whole_moment(Client& client, Moment at, std::string top);

}  // namespace dfs
