// One WebDAV request, what its methods share, and the methods themselves.
#pragma once

#include <map>
#include <set>
#include <string>

#include "actors/gateway/dav/lock_table.h"
#include "actors/gateway/rest/handlers.h"

namespace dfs::gateway::dav {

inline constexpr std::string_view kDavRoot = "/dav";
inline constexpr std::string_view kFolderText =
    "This is a WebDAV folder. Open its address in a file manager.\n";

struct DavRequest {
  Call call;
  LockTable& locks;
  std::string body = {};  // of all methods but PUT
  Resource resource = {};
  std::set<std::string> tokens = {};  // of locks, from the header If
  // The files on whose content the conditions depend, by their real paths.
  std::map<std::string, InodeInfo> judged = {};

  const std::string& path() const { return call.path; }
  Session& session() const { return *call.session; }
  Client& client() const { return call.client(); }
  std::string header(std::string_view name) const { return call.request->header(name); }
  bool is_collection() const { return resource.is_collection(); }

  // `locked` if the request lacks a token for what it changes.
  Result<void> check_tokens(const Identity& changed, Reach reach) const;
  // The same for a change whose log entry does not look at locks: it also asks the cluster.
  Task<Result<void>> check_unlocked(Identity changed, Reach reach) const;
  // The path that an address of this gateway stands for. `bad_name` if it is not below /dav.
  Result<std::string> path_at(std::string_view address) const;
};

// "/a" of "/dav/a/".
Result<std::string> path_below_root(std::string_view decoded_path);
// The element DAV:href for a path.
std::string href_of(const HttpRequest& request, const std::string& path, bool is_collection);

// An error for which WebDAV has another status than REST.
HttpResponse refused_with(int status, const std::string& text);
// `root` declares the prefix D for DAV:.
std::string xml_start(std::string_view root);
HttpResponse xml_response(int status, std::string_view root, const std::string& content);
// The content of DAV:lockdiscovery of `resource`.
std::string active_locks(const HttpRequest& request, const std::vector<LockHandle>& locks,
                         const Resource& resource, Instant now);

Answered find_properties(DavRequest& request);
Answered patch_properties(DavRequest& request);
Answered get_resource(DavRequest& request);
Answered put_resource(DavRequest& request);
Answered make_collection(DavRequest& request);
Answered delete_resource(DavRequest& request);
Answered copy_or_move(DavRequest& request);
Answered lock_resource(DavRequest& request);
Answered unlock_resource(DavRequest& request);

}  // namespace dfs::gateway::dav
