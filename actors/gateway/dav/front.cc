#include "actors/gateway/dav/front.h"

#include <algorithm>
#include <array>

#include "actors/gateway/common/content_headers.h"
#include "actors/gateway/common/paths.h"
#include "actors/gateway/dav/if_header.h"

namespace dfs::gateway::dav {

namespace {

struct DavMethod {
  std::string_view name;
  Answered (*answer)(DavRequest&);
  bool needs_target = true;
};
constexpr std::array kDavMethods = {
    DavMethod{"GET", get_resource},
    DavMethod{"HEAD", get_resource},
    DavMethod{"PUT", put_resource, false},
    DavMethod{"DELETE", delete_resource, false},  // a symbolic link may lead to nothing
    DavMethod{"PROPFIND", find_properties},
    DavMethod{"PROPPATCH", patch_properties},
    DavMethod{"MKCOL", make_collection, false},
    DavMethod{"COPY", copy_resource},
    DavMethod{"MOVE", move_resource},
    DavMethod{"LOCK", lock_resource, false},
    DavMethod{"UNLOCK", unlock_resource, false},
};

const DavMethod* method_of(const HttpRequest& request) {
  const auto found = std::ranges::find(kDavMethods, request.method, &DavMethod::name);
  return found == kDavMethods.end() ? nullptr : &*found;
}

std::string allowed_methods() {
  std::string all = "OPTIONS";
  for (const DavMethod& method : kDavMethods) all.append(", ").append(method.name);
  return all;
}

Task<Result<bool>> list_holds(DavRequest& request, IfList list) {
  const Result<std::string> path =
      list.resource.empty() ? request.path() : request.path_at(list.resource);
  if (!path) co_return false;
  std::optional<InodeInfo> there = request.target;
  if (*path != request.path() && std::ranges::any_of(list.conditions, &IfCondition::is_etag)) {
    DFS_AWAIT_VALUE(there, find_resource(request.call, *path));
  }
  const std::vector<LockHandle> locks = request.locks.covering(*path);
  co_return std::ranges::all_of(list.conditions, [&](const IfCondition& condition) {
    const auto has_token = [&](const LockHandle& lock) { return lock->token == condition.value; };
    const bool matches = condition.is_etag ? there && etag_of(*there) == condition.value
                                           : std::ranges::any_of(locks, has_token);
    return matches != condition.negated;
  });
}

// Also notes the tokens that the request shows.
Task<Result<bool>> if_header_holds(DavRequest& request) {
  DFS_CO_VALUE(const std::vector<IfList> lists, parse_if(request.header("if")));
  bool holds = lists.empty();
  for (const IfList& list : lists) {
    for (const IfCondition& condition : list.conditions) {
      if (!condition.is_etag && !condition.negated) request.tokens.insert(condition.value);
    }
    if (holds) continue;
    DFS_AWAIT_VALUE(holds, list_holds(request, list));
  }
  co_return holds;
}

}  // namespace

// Windows asks the top of the server first.
bool Front::serves(const HttpRequest& request) {
  return is_within(request.path, std::string(kDavRoot)) ||
         (request.method == "OPTIONS" && request.path == "/");
}

std::string Front::operation_of(const HttpRequest& request) {
  const bool known = method_of(request) != nullptr || request.method == "OPTIONS";
  return known ? "WebDAV " + request.method : "other";
}

Answered Front::serve(DavRequest& request) {
  Call& call = request.call;
  const DavMethod* const method = method_of(*call.request);
  if (method == nullptr) co_return refused_with(405, "WebDAV has no " + call.request->method);
  if (method->name != "PUT") {
    DFS_AWAIT_VALUE(request.body, small_body(call));
  }
  DFS_CO_VALUE(call.path, path_below_root(call.request->path));
  DFS_AWAIT_VALUE(call.session, logins_.session_of(call.request));
  call.lock = locks_.options_for(call.session->user);
  DFS_AWAIT_VALUE(request.target, find_resource(call, call.path));
  if (method->needs_target && !request.target) {
    co_return Error{Code::not_found, call.path + ": no such file or directory"};
  }
  DFS_AWAIT_VALUE(const bool holds, if_header_holds(request));
  if (!holds) co_return refused_with(412, "the header If does not hold; a lock may have ended");
  co_return DFS_AWAIT(method->answer(request));
}

Task<HttpResponse> Front::answer(Call call) {
  if (call.request->method == "OPTIONS") {
    co_return HttpResponse{
        200, {{"DAV", "1, 2"}, {"MS-Author-Via", "DAV"}, {"Allow", allowed_methods()}}};
  }
  DavRequest request{call, locks_};
  HttpResponse response = response_of(DFS_AWAIT(serve(request)));
  if (response.status == 405) response.headers.emplace_back("Allow", allowed_methods());
  if (std::string* const challenge = response.header("WWW-Authenticate")) {
    *challenge = R"(Basic realm="ZDFS", charset="UTF-8")";
    call.sessions->end(request.call.session);  // the next request logs in again
  }
  // Most clients read no answer before they have sent their body. This makes the server take it.
  if (response.status >= 400 && !call.request->headers.contains("expect")) {
    (void)DFS_AWAIT(call.request->body->read(1));
  }
  co_return response;
}

}  // namespace dfs::gateway::dav
