#include "actors/gateway/dav/front.h"

#include <algorithm>
#include <array>

#include "actors/gateway/common/paths.h"
#include "actors/gateway/dav/conditions.h"

namespace dfs::gateway::dav {

namespace {

struct DavMethod {
  std::string_view name;
  Answered (*answer)(DavRequest&);
  bool needs_target = true;
  bool sees_way = false;  // it also serves the directories above that of a token
};
constexpr std::array kDavMethods = {
    DavMethod{"GET", get_resource, true, true},
    DavMethod{"HEAD", get_resource, true, true},
    DavMethod{"PUT", put_resource, false},
    DavMethod{"DELETE", delete_resource, false},  // a symbolic link may lead to nothing
    DavMethod{"PROPFIND", find_properties, true, true},
    DavMethod{"PROPPATCH", patch_properties},
    DavMethod{"MKCOL", make_collection, false, true},
    DavMethod{"COPY", copy_or_move},
    DavMethod{"MOVE", copy_or_move},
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
  call.session->bus.speak_for(call.request->source);
  DFS_CO_CHECK(call.request->take_share(call.session->party_of(*call.request)));
  call.lock = locks_.options_for(call.session->uid);
  const auto find = method->sees_way ? find_resource_or_way : find_resource;
  DFS_AWAIT_VALUE(request.resource, find(*call.session, call.path));
  if (method->needs_target && !request.resource.target) {
    co_return Error{Code::not_found, call.path + ": no such file or directory"};
  }
  DFS_AWAIT_VALUE(std::optional<HttpResponse> refused, check_conditions(request));
  if (refused) co_return std::move(*refused);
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
