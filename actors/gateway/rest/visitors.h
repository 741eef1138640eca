// What a visitor of a shared link sees. Both kinds of link go by it.
#pragma once

#include <string>

#include "actors/gateway/rest/handlers.h"

namespace dfs::gateway {

// `call.path` is a path inside the link. The result has the session of `ticket` and the path in the
// cluster. It names no moment, because a link shows only what is there now.
Result<Call> call_of_visitor(Call call, const std::string& ticket);

// True of an unfinished file or tree, and of what is in it. `path` may be a single name.
bool is_hidden_from_visitors(const std::string& path);

// The errors of the cluster name paths, users and addresses. A visitor gets only their meaning.
HttpResponse discreet(Result<HttpResponse> answer);

}  // namespace dfs::gateway
