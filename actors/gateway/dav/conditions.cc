#include "actors/gateway/dav/conditions.h"

#include <algorithm>

#include "actors/gateway/common/content_headers.h"
#include "actors/gateway/dav/if_header.h"
#include "actors/gateway/http/conditions.h"
#include "actors/gateway/rest/pins.h"

namespace dfs::gateway::dav {

namespace {

// For another request with conditions on the same file.
constexpr Duration kConditionWait = std::chrono::seconds(2);

// Only a file has one.
std::string entity_tag(const Resource& resource) {
  return resource.target && resource.target->type == FileType::file ? etag_of(*resource.target)
                                                                    : "";
}

// If the list holds by the entity tag of the request's own file, this sets `names_version`.
Task<Result<bool>> list_holds(DavRequest& request, IfList list, bool& names_version) {
  const Result<std::string> path =
      list.resource.empty() ? request.path() : request.path_at(list.resource);
  if (!path) co_return false;
  Resource resource = request.resource;
  if (*path != request.path()) {
    Result<Resource> other = DFS_AWAIT(find_resource(request.session(), *path));
    // A lock may be on a directory that the asker cannot look at. Its token needs only the path.
    const bool needs_file = std::ranges::any_of(list.conditions, &IfCondition::is_etag);
    if (!other && (needs_file || is_retryable(other.code()))) co_return other.error();
    resource = other ? std::move(*other) : Resource{*path};
  }
  const std::vector<LockHandle> locks = request.locks.covering(resource.content());
  const std::string etag = entity_tag(resource);
  bool by_etag = false;
  for (const IfCondition& condition : list.conditions) {
    const auto has_token = [&](const LockHandle& lock) { return lock->token == condition.value; };
    const bool matches = condition.is_etag ? !etag.empty() && etag == condition.value
                                           : std::ranges::any_of(locks, has_token);
    if (matches == condition.negated) co_return false;
    by_etag |= matches && condition.is_etag;
  }
  if (by_etag) request.judged.try_emplace(resource.real, *resource.target);
  names_version = by_etag && etag == entity_tag(request.resource);
  co_return true;
}

Task<Result<bool>> if_header_holds(DavRequest& request, bool& names_version) {
  DFS_CO_VALUE(const std::vector<IfList> lists, parse_if(request.header("if")));
  bool holds = lists.empty();
  for (const IfList& list : lists) {
    for (const IfCondition& condition : list.conditions) {
      if (!condition.is_etag && !condition.negated) request.tokens.insert(condition.value);
    }
    if (holds) continue;
    DFS_AWAIT_VALUE(holds, list_holds(request, list, names_version));
  }
  co_return holds;
}

// Conditions are only for requests that could succeed (RFC 9110, 13.2.1). And the handler of REST
// judges a read of a file, by the version that it opens.
bool leaves_http_conditions(const DavRequest& request) {
  const std::string& method = request.call.request->method;
  const Resource& resource = request.resource;
  if (method == "GET" || method == "HEAD") return !resource.is_collection();
  if (method == "MKCOL") return resource.target.has_value();
  if (method == "DELETE") return !resource.target && !resource.is_link;
  return method == "PUT" && resource.is_collection();
}

}  // namespace

Task<Result<std::optional<HttpResponse>>> check_conditions(DavRequest& request) {
  using Refusal = std::optional<HttpResponse>;
  bool names_version = false;
  request.judged.clear();
  DFS_AWAIT_VALUE(const bool holds, if_header_holds(request, names_version));
  if (!holds) {
    co_return Refusal(refused_with(412, "the header If does not hold; a lock may have ended"));
  }
  HttpRequest& http = *request.call.request;
  const Resource& resource = request.resource;
  const std::string etag = entity_tag(resource);
  if (!leaves_http_conditions(request)) {
    std::optional<Selected> there;
    if (resource.target) there = Selected{etag, resource.target->modified_ms};
    DFS_CO_VALUE(const Verdict verdict,
                 judge_conditions(http, there, request.session().bus.wall_ms()));
    if (verdict == Verdict::not_modified) {
      co_return Refusal(HttpResponse{.status = 304, .content_size = kFolderText.size()});
    }
    if (verdict == Verdict::failed) co_return Refusal(refusal(unmet(request.path(), etag)));
    if (is_conditional(http) && !etag.empty()) request.judged[resource.real] = *resource.target;
  }
  // The handlers of REST give If-Match to the log. So of several writers with one tag, one wins.
  if (names_version && (http.method == "PUT" || http.method == "DELETE")) {
    http.headers["if-match"] = etag;
  }
  co_return Refusal();
}

bool depends_on_content(const DavRequest& request) {
  return is_conditional(*request.call.request) || request.header("if").contains('[');
}

Task<Result<std::optional<HttpResponse>>> check_conditions_again(DavRequest& request) {
  DFS_AWAIT_VALUE(request.resource, find_resource(request.session(), request.path()));
  if (!request.resource.target) {
    co_return Error{Code::not_found, request.path() + ": no such file or directory"};
  }
  co_return DFS_AWAIT(check_conditions(request));
}

Answered change_under_locks(DavRequest& request, std::set<std::string> paths,
                            Answered (*change)(DavRequest&)) {
  // An owner of its own also stops the other requests of this user. But it would not pass the
  // user's WebDAV locks.
  LockOwner owner(request.client().locks(), request.tokens.empty() ? "" : request.call.lock.owner);
  request.call.lock.owner = owner.name();
  std::vector<LockId> held;
  const auto run = [&]() -> Answered {
    for (const std::string& path : paths) {
      const LockWish wish{{path, true}, LockMode::exclusive, kConditionWait, "WebDAV", {}};
      DFS_AWAIT_VALUE(const LockReply granted, owner.acquire(wish));
      held.push_back(granted.lock);
    }
    DFS_AWAIT_VALUE(std::optional<HttpResponse> refused, check_conditions_again(request));
    if (refused) co_return std::move(*refused);
    co_return DFS_AWAIT(change(request));
  };
  Result<HttpResponse> answer = DFS_AWAIT(run());
  // The next request of the client must not meet these locks.
  for (const LockId lock : held) (void)DFS_AWAIT(owner.release(lock));
  co_return answer;
}

}  // namespace dfs::gateway::dav
