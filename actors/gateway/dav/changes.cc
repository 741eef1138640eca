// GET, PUT, MKCOL, DELETE, COPY and MOVE.
#include "actors/client/trees/copy.h"
#include "actors/client/trees/move.h"
#include "actors/client/trees/replace.h"
#include "actors/gateway/common/paths.h"
#include "actors/gateway/dav/conditions.h"
#include "actors/gateway/dav/dead_properties.h"
#include "actors/gateway/dav/request.h"
#include "actors/gateway/http/text.h"
#include "actors/gateway/rest/pins.h"
#include "messages/encoding/hex.h"

namespace dfs::gateway::dav {

namespace {

// Turns the answer of a REST flow into that of WebDAV, which has no JSON for a success.
HttpResponse without_view(Result<HttpResponse> answer) {
  HttpResponse response = response_of(std::move(answer));
  if (response.status >= 300) return response;
  response.status = response.status == 201 ? 201 : 204;
  response.body.clear();
  std::erase_if(response.headers, [](const auto& each) { return each.first == "Content-Type"; });
  return response;
}

// For a new resource, `not_found` means that its collection is missing.
HttpResponse of_creation(Result<HttpResponse> answer) {
  HttpResponse response = without_view(std::move(answer));
  if (response.status == 404) response.status = 409;
  return response;
}

// It follows no link at `to` or below it.
Task<Result<void>> copy_tree(const DavRequest& request, std::string to, bool deep, bool replace) {
  const Call& call = request.call;
  trees::Copy order{request.resource.real, to};
  // The copy has the version for which the conditions hold.
  if (depends_on_content(request) && !request.is_collection())
    order.at.index = request.resource.seen;
  order.existing = replace ? trees::Existing::replace : trees::Existing::refuse;
  order.in_place = true;
  order.shallow = !deep;
  order.directory_xattr = kPropertiesXattr;
  order.lock = call.lock;
  trees::Tracker tracker;
  co_return DFS_AWAIT(trees::copy(call.client(), order, tracker));
}

Task<Result<void>> copy_over_tree(const DavRequest& request, std::string to, bool deep) {
  const Call& call = request.call;
  const std::string copy = partial_path(to, to_hex(secure_random(8)));
  Result<void> done = DFS_AWAIT(copy_tree(request, copy, deep, false));
  if (done) done = DFS_AWAIT(trees::move_over(call.client(), copy, to, call.lock));
  if (!done) (void)DFS_AWAIT(trees::discard(call.client(), copy, call.lock));
  co_return done;
}

// Through links too. A move of a link over what it leads to would lose the file.
bool overlap(const Resource& from, const Resource& to) {
  const Identity target = to.entry();
  const Identity source = from.content();
  for (const std::string& one : source.paths) {
    for (const std::string& other : target.paths) {
      if (is_within(one, other) || is_within(other, one)) return true;
    }
  }
  return target.ino == source.ino;
}

bool moves_resource(const DavRequest& request) {
  return request.call.request->method == "MOVE";
}

bool may_overwrite(const DavRequest& request) {
  return lower_case(request.header("overwrite")) != "f";
}

bool takes_members(const DavRequest& request) {
  const std::string depth = lower_case(request.header("depth"));
  return depth.empty() || depth == "infinity" || !request.is_collection();
}

// Returns the refusal, or fills in `destination`.
Task<Result<std::optional<HttpResponse>>> check_transfer(DavRequest& request,
                                                         Resource& destination) {
  using Refusal = std::optional<HttpResponse>;
  const Result<std::string> to = request.path_at(request.header("destination"));
  if (to.code() == Code::unsupported) co_return Refusal(refused_with(502, to.error().text));
  if (!to) co_return Error{Code::invalid, "Destination: " + to.error().text};
  const bool moves = moves_resource(request);
  if (!takes_members(request) && (moves || request.header("depth") != "0")) {
    co_return Error{Code::invalid, "this Depth is not allowed"};
  }
  DFS_AWAIT_VALUE(destination, find_resource(request.session(), *to));
  if (overlap(request.resource, destination)) {
    co_return Refusal(
        refused_with(403, "the destination is the source, or one is inside the other"));
  }
  if (destination.target && !may_overwrite(request)) {
    co_return Refusal(refused_with(412, *to + " exists, and Overwrite is F"));
  }
  if (moves) DFS_CO_CHECK(request.check_tokens(request.resource.entry(), {true, true}));
  DFS_CO_CHECK(request.check_tokens(destination.entry(), {true, !destination.target}));
  co_return Refusal();
}

// What the conditions have found at this name. A link leads where it led as long as it is there.
ExpectedFile expected_at(const DavRequest& request, const Resource& resource) {
  const auto found = request.judged.find(resource.real);
  if (resource.is_link || found == request.judged.end()) return {};
  return {found->second.ino, found->second.version};
}

// Locks do not stop S3, mounts, or a request with the same token. So the log judges these files.
Task<Result<void>> transfer_judged_file(const DavRequest& request, const Resource& destination) {
  const Call& call = request.call;
  const Resource& source = request.resource;
  const ExpectedFile target = expected_at(request, destination);
  if (moves_resource(request)) {
    const RenameIfUnchanged names{source.place, destination.place, destination.target.has_value(),
                                  expected_at(request, source), target};
    DFS_AWAIT_OK(trees::move_if_unchanged(call.client(), names, call.lock));
  } else {
    const CopyFile copy{source.real, destination.real, {source.seen}, target.version};
    DFS_AWAIT_OK(call.client().copy(copy, call.lock));
  }
  co_return Result<void>();
}

Answered transfer(DavRequest& request) {
  Resource destination;
  DFS_AWAIT_VALUE(std::optional<HttpResponse> refused, check_transfer(request, destination));
  if (refused) co_return std::move(*refused);
  const bool moves = moves_resource(request);
  const bool deep = takes_members(request);
  const std::string& to = destination.path;
  const std::optional<InodeInfo>& there = destination.target;
  const Call& call = request.call;
  // A link at the destination is replaced. What it leads to stays as it is.
  const bool over_link = destination.is_link;
  const bool of_files =
      there && there->type == FileType::file && !request.is_collection() && (moves || !over_link);
  Result<void> done;
  const bool over_tree = (there || over_link) && !of_files;
  const Ino replaced = expected_at(request, destination).ino;
  if (replaced != 0 && (!there || there->ino != replaced)) co_return refusal(unmet(to, ""));
  const bool is_judged =
      replaced != 0 || (moves && expected_at(request, request.resource).ino != 0);
  if (is_judged && !over_tree) {
    done = DFS_AWAIT(transfer_judged_file(request, destination));
    if (done.code() == Code::conflict) co_return refusal(done.error());
  } else if (moves) {
    // File managers do not copy by themselves after a refusal, as mv(1) does.
    const Rename names{call.path, to, of_files};
    done = DFS_AWAIT(trees::move_across_quotas(call.client(), names, call.lock, over_tree));
  } else {
    done = DFS_AWAIT(over_tree ? copy_over_tree(request, to, deep)
                               : copy_tree(request, to, deep, of_files));
  }
  // Another client has taken the name since the check.
  if (done.code() == Code::exists && !may_overwrite(request)) co_return refusal(done.error());
  if (!done) co_return of_creation(done.error());
  if (moves) DFS_AWAIT(request.locks.release_within(request.resource.entry()));
  if (over_tree) DFS_AWAIT(request.locks.release_within(destination.entry(), true));
  co_return HttpResponse{there ? 204 : 201};
}

}  // namespace

Answered get_resource(DavRequest& request) {
  if (!request.is_collection()) co_return DFS_AWAIT(get_file(request.call));
  co_return HttpResponse{
      200, {{"Content-Type", "text/plain; charset=utf-8"}}, std::string(kFolderText)};
}

Answered put_resource(DavRequest& request) {
  if (request.is_collection()) co_return refused_with(405, request.path() + " is a collection");
  const Resource& resource = request.resource;
  DFS_CO_CHECK(request.check_tokens(resource.content(), {.parent = !resource.target}));
  co_return of_creation(DFS_AWAIT(put_file(request.call)));
}

Answered make_collection(DavRequest& request) {
  if (!request.body.empty()) co_return refused_with(415, "MKCOL takes no body");
  if (request.resource.target) co_return refused_with(405, request.path() + " exists already");
  DFS_AWAIT_OK(request.check_unlocked(request.resource.entry(), {.parent = true}));
  co_return of_creation(DFS_AWAIT(make_directory(request.call)));
}

Answered delete_resource(DavRequest& request) {
  const std::string depth = lower_case(request.header("depth"));
  if (request.is_collection() && !depth.empty() && depth != "infinity") {
    co_return Error{Code::invalid, "DELETE of a collection has the Depth infinity"};
  }
  DFS_CO_CHECK(request.check_tokens(request.resource.entry(), {true, true}));
  request.call.request->query["recursive"] = "1";
  const HttpResponse response = without_view(DFS_AWAIT(remove_entry(request.call)));
  if (response.status == 204) DFS_AWAIT(request.locks.release_within(request.resource.entry()));
  co_return response;
}

Answered copy_or_move(DavRequest& request) {
  if (!depends_on_content(request)) co_return DFS_AWAIT(transfer(request));
  Resource destination;
  DFS_AWAIT_VALUE(std::optional<HttpResponse> refused, check_transfer(request, destination));
  if (refused) co_return std::move(*refused);
  std::set<std::string> changed{destination.place};
  if (moves_resource(request)) changed.insert(request.resource.place);
  co_return DFS_AWAIT(change_under_locks(request, std::move(changed), transfer));
}

}  // namespace dfs::gateway::dav
