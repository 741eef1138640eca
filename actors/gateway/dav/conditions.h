// The conditions of a WebDAV request: the header If, and those of HTTP.
#pragma once

#include <optional>

#include "actors/gateway/dav/request.h"

namespace dfs::gateway::dav {

// The answer to a request whose conditions do not hold for `request.resource`; nothing if they do.
// It also notes the lock tokens that the request shows.
Task<Result<std::optional<HttpResponse>>> check_conditions(DavRequest& request);

// Whether a write by another client can change what check_conditions() says.
bool depends_on_content(const DavRequest& request);
// Finds the resource and checks the conditions once more, for a request that has a lock by now.
Task<Result<std::optional<HttpResponse>>> check_conditions_again(DavRequest& request);

// For a change that cannot give all its conditions to the log. It locks `paths` in the cluster,
// checks the conditions again, and makes the change under these locks.
Answered change_under_locks(DavRequest& request, std::set<std::string> paths,
                            Answered (*change)(DavRequest&));

}  // namespace dfs::gateway::dav
