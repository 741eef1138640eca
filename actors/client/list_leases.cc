#include "actors/client/list_leases.h"

#include "actors/client/ask.h"

namespace dfs {

Task<Result<std::vector<LeaseView>>> list_leases(Client& client, std::string path) {
  std::vector<LeaseView> all;
  for (ListLeases request{std::move(path)};;) {
    Result<LeaseList> page = DFS_AWAIT(ask_monitor(client, request, Links::refused));
    if (page.code() == Code::unsupported) co_return all;
    if (!page) co_return page.error();
    all.insert(all.end(), page->leases.begin(), page->leases.end());
    if (!page->more || page->leases.empty()) co_return all;
    request.after_mount = all.back().mount;
    request.after_ino = all.back().ino;
  }
}

}  // namespace dfs
