#include "actors/gateway/dav/request.h"

#include "actors/gateway/common/paths.h"
#include "actors/gateway/http/text.h"

namespace dfs::gateway::dav {

namespace {

// A proxy may change the port.
std::string host_without_port(std::string_view authority) {
  const size_t colon = authority.rfind(':');
  return lower_case(authority.ends_with(']') ? authority : authority.substr(0, colon));
}

// It names no address by which another client has reached the file. The asker may not know that.
const std::string& lock_root(const ActiveLock& lock, const Resource& resource) {
  if (is_within(resource.path, lock.root)) return lock.root;
  return is_within(resource.real, lock.path) ? lock.path : resource.path;
}

}  // namespace

Result<void> DavRequest::check_tokens(const Identity& changed, Reach reach) const {
  return locks.check(changed, reach, call.session->uid, tokens);
}

Task<Result<void>> DavRequest::check_unlocked(Identity changed, Reach reach) const {
  DFS_CO_CHECK(check_tokens(changed, reach));
  LockOwner owner(client().locks(), call.lock.owner);
  LockWish wish;
  wish.target.path = changed.paths.back();
  DFS_AWAIT_OK(owner.ask(wish));
  co_return Result<void>();
}

Result<std::string> DavRequest::path_at(std::string_view address) const {
  const size_t scheme = address.starts_with('/') ? address.npos : address.find("://");
  if (scheme != address.npos) {
    address.remove_prefix(scheme + 3);
    const std::string_view authority = address.substr(0, address.find('/'));
    address.remove_prefix(authority.size());
    const std::string host = host_without_port(authority.substr(authority.find('@') + 1));
    if (host != host_without_port(header("host")) &&
        host != host_without_port(call.request->forwarded_host)) {
      return Error{
          Code::unsupported,
          "the address is of another server: " + host +
              "; a proxy must pass the header Host on, or be named by the setting trusted-proxy"};
    }
  }
  DFS_VALUE(const std::string plain, unescaped(address));
  // Some proxies remove their prefix from Destination too.
  const std::string& prefix = call.request->prefix;
  const bool has_prefix = is_within(plain, prefix + std::string(kDavRoot));
  return path_below_root(std::string_view(plain).substr(has_prefix ? prefix.size() : 0));
}

Result<std::string> path_below_root(std::string_view decoded_path) {
  const std::string whole(decoded_path);
  if (!is_within(whole, std::string(kDavRoot))) {
    return Error{Code::bad_name, "`" + whole + "` is not below /dav/"};
  }
  std::string path = whole.substr(kDavRoot.size());
  while (path.ends_with('/')) path.pop_back();
  if (path.empty()) return std::string("/");
  if (const char* why = bad_path(path)) return Error{Code::bad_name, path + ": " + why};
  return path;
}

std::string href_of(const HttpRequest& request, const std::string& path, bool is_collection) {
  const char* const slash = is_collection && path != "/" ? "/" : "";
  return "<D:href>" + request.prefix + std::string(kDavRoot) + encoded_path(path) + slash +
         "</D:href>";
}

HttpResponse refused_with(int status, const std::string& text) {
  HttpResponse response = error_response(Error{Code::invalid, text});
  response.status = status;
  return response;
}

std::string xml_start(std::string_view root) {
  return "<?xml version=\"1.0\" encoding=\"utf-8\"?>\n<D:" + std::string(root) +
         " xmlns:D=\"DAV:\">";
}

HttpResponse xml_response(int status, std::string_view root, const std::string& content) {
  return {status,
          {{"Content-Type", "application/xml; charset=utf-8"}},
          xml_start(root) + content + "</D:" + std::string(root) + ">\n"};
}

std::string active_locks(const HttpRequest& request, const std::vector<LockHandle>& locks,
                         const Resource& resource, Instant now) {
  std::string all;
  for (const LockHandle& lock : locks) {
    const auto left = std::chrono::ceil<std::chrono::seconds>(lock->ends - now);
    all += "<D:activelock><D:locktype><D:write/></D:locktype><D:lockscope>";
    all += lock->shared ? "<D:shared/>" : "<D:exclusive/>";
    all += std::string("</D:lockscope><D:depth>") + (lock->deep ? "infinity" : "0") + "</D:depth>";
    all += lock->owner_xml + "<D:timeout>Second-" + std::to_string(left.count()) + "</D:timeout>";
    all += "<D:locktoken><D:href>" + lock->token + "</D:href></D:locktoken>";
    all += "<D:lockroot>" + href_of(request, lock_root(*lock, resource), false) + "</D:lockroot>";
    all += "</D:activelock>";
  }
  return all;
}

}  // namespace dfs::gateway::dav
