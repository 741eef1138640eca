// LOCK and UNLOCK.
#include <algorithm>

#include "actors/client/memory_files.h"
#include "actors/client/trees/sharing.h"
#include "actors/gateway/common/paths.h"
#include "actors/gateway/dav/conditions.h"
#include "actors/gateway/dav/dead_properties.h"
#include "actors/gateway/dav/request.h"
#include "actors/gateway/http/text.h"

namespace dfs::gateway::dav {

namespace {

constexpr uint64_t kLockSecondsMax = 3600;  // a client that has crashed blocks others so long
constexpr size_t kOwnerXmlBytesMax = 2048;

Instant end_of_lock(const DavRequest& request) {
  uint64_t seconds = kLockSecondsMax;
  const std::string wishes = request.header("timeout");
  for (const std::string_view wish : items_of(wishes, ',')) {
    const auto number = whole_number(cut_at(wish, '-').second);
    if (number) seconds = std::clamp<uint64_t>(*number, 1, seconds);
  }
  return request.call.session->bus.now() + std::chrono::seconds(seconds);
}

HttpResponse lock_response(int status, const LockHandle& lock, const DavRequest& request) {
  const std::string found =
      active_locks(*request.call.request, {lock}, request.resource, lock->session->bus.now());
  return xml_response(status, "prop", "<D:lockdiscovery>" + found + "</D:lockdiscovery>");
}

// A token renews and ends only the locks that it could have taken. The cluster cannot check this,
// because it hears only from the session that took the lock.
Result<void> check_may_hold(const Session& session, const std::string& path) {
  if (session.read_only) return Error{Code::denied, "this token is for reading only"};
  if (session.below.empty() || is_within(path, session.below)) return {};
  return Error{Code::denied,
               "the lock is not below " + session.below + ", which this token is for"};
}

Result<HttpResponse> refresh_lock(DavRequest& request) {
  for (const LockHandle& lock : request.locks.covering(request.resource.content())) {
    if (!request.tokens.contains(lock->token)) continue;
    if (lock->session->uid != request.session().uid) break;
    DFS_CHECK(check_may_hold(request.session(), lock->path));
    lock->ends = end_of_lock(request);
    return lock_response(200, lock, request);
  }
  return refused_with(412, "the header If names no lock of yours on " + request.path());
}

Result<LockHandle> wanted_lock(const DavRequest& request) {
  DFS_VALUE(const Node info, parse_document(request.body, "lockinfo"));
  const Node* const scope = info.dav_child("lockscope");
  const Node* const type = info.dav_child("locktype");
  const std::string depth = lower_case(request.header("depth"));
  if (scope == nullptr || type == nullptr || type->dav_child("write") == nullptr) {
    return Error{Code::invalid, "a lock needs a lockscope, and the locktype write"};
  }
  if (!depth.empty() && depth != "0" && depth != "infinity") {
    return Error{Code::invalid, "the Depth of a lock is 0 or infinity"};
  }
  const Node* const owner = info.dav_child("owner");
  if (owner != nullptr && !fits_in_listing(*owner)) {
    return Error{Code::invalid,
                 "the owner of the lock has elements of a listing, or a bad namespace"};
  }
  auto lock = std::make_shared<ActiveLock>(ActiveLock{
      request.call.session, request.path(), request.resource.real, depth != "0",
      scope->dav_child("shared") != nullptr, owner ? owner->xml() : "", end_of_lock(request)});
  if (lock->owner_xml.size() <= kOwnerXmlBytesMax) return lock;
  return Error{Code::too_large, "the owner of the lock is longer than 2 KiB"};
}

// A lock on a free name makes an empty file.
Answered make_locked_file(DavRequest& request, LockHandle lock) {
  TransferOptions options;
  options.mode = 0664;
  options.given.umask = 022;
  options.expected_version = 0;
  options.lock = request.call.lock;
  const Result<TransferReport> made =
      DFS_AWAIT(request.client().put(std::make_shared<MemorySource>(""), lock->path, options));
  if (made.code() == Code::not_found) co_return refused_with(409, made.error().text);
  if (!made) co_return made.error();
  request.locks.bind(lock, made->info.ino);
  co_return lock_response(201, lock, request);
}

// Another client may have changed the file before the cluster granted the lock.
Answered confirm_lock(DavRequest& request, LockHandle lock) {
  if (depends_on_content(request)) {
    DFS_AWAIT_VALUE(std::optional<HttpResponse> refused, check_conditions_again(request));
    if (refused) co_return std::move(*refused);
  }
  co_return lock_response(200, lock, request);
}

}  // namespace

Answered lock_resource(DavRequest& request) {
  if (request.body.empty()) co_return refresh_lock(request);
  DFS_CO_VALUE(const LockHandle lock, wanted_lock(request));
  DFS_CO_CHECK(check_may_hold(request.session(), lock->path));
  const bool exists = request.resource.target.has_value();
  if (exists) {
    // Office programs open a file for reading only if its lock is refused.
    DFS_AWAIT_OK(trees::check_may_write(request.client(), lock->path));
  } else {
    DFS_CO_CHECK(request.check_tokens(request.resource.content(), {.parent = true}));
  }
  DFS_AWAIT_OK(request.locks.take(lock, request.resource));
  HttpResponse response = response_of(
      DFS_AWAIT(exists ? confirm_lock(request, lock) : make_locked_file(request, lock)));
  if (response.status >= 300) {
    DFS_AWAIT(request.locks.release(lock));
  } else {
    response.headers.emplace_back("Lock-Token", "<" + lock->token + ">");
  }
  co_return response;
}

Answered unlock_resource(DavRequest& request) {
  const std::string shown = request.header("lock-token");
  if (shown.empty()) co_return Error{Code::invalid, "the header Lock-Token is missing"};
  const std::vector<LockHandle> locks = request.locks.covering(request.resource.content());
  for (const LockHandle& lock : locks) {
    if (shown != "<" + lock->token + ">" && shown != lock->token) continue;
    if (lock->session->uid != request.call.session->uid) {
      co_return Error{Code::denied, "the lock is that of " + lock->session->user};
    }
    DFS_CO_CHECK(check_may_hold(request.session(), lock->path));
    DFS_AWAIT(request.locks.release(lock));
    co_return HttpResponse{204};
  }
  co_return refused_with(409, request.path() + " has no lock with this token; it may have ended");
}

}  // namespace dfs::gateway::dav
