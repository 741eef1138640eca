#include "actors/client/groups.h"

#include <algorithm>
#include <charconv>

#include "actors/client/ask.h"

namespace dfs {

Task<Result<std::vector<uint32_t>>> group_numbers(Client& client, std::vector<std::string> names) {
  if (names.size() > kGroupsOfUserMax) co_return Error{Code::usage, "more than 64 groups"};
  std::vector<uint32_t> gids;
  for (const std::string& name : names) {
    uint32_t gid = 0;
    const auto [end, error] = std::from_chars(name.data(), name.data() + name.size(), gid);
    if (error != std::errc() || end != name.data() + name.size()) {
      if (const char* why = bad_group(name)) co_return Error{Code::usage, why};
      GetUserNames request;
      request.groups = {name};
      DFS_AWAIT_VALUE(const UserNames found, client.user_names(request));
      if (found.groups.empty()) {
        co_return Error{Code::not_found,
                        "there is no group " + name + "; make it with: dfsctl group add"};
      }
      gid = found.groups.front().gid;
    }
    if (!std::ranges::contains(gids, gid)) gids.push_back(gid);
  }
  co_return gids;
}

Task<Result<std::vector<UserGroup>>> all_groups(Client& client) {
  std::vector<UserGroup> groups;
  for (ListGroups request;; request.after = groups.back().group) {
    DFS_AWAIT_VALUE(const GroupList page, ask_monitor(client, request));
    groups.insert(groups.end(), page.groups.begin(), page.groups.end());
    if (!page.more || page.groups.empty()) co_return groups;
  }
}

Task<Result<UserGroup>> whole_group(Client& client, std::string name) {
  std::vector<std::string> members;
  for (ListGroups request{"", std::move(name)};; request.after = members.back()) {
    DFS_AWAIT_VALUE(GroupList page, ask_monitor(client, request));
    if (page.groups.empty()) co_return Error{Code::malformed, "the heads sent no group"};
    UserGroup& group = page.groups.front();
    members.insert(members.end(), group.members.begin(), group.members.end());
    if (page.more && !group.members.empty()) continue;
    group.members = std::move(members);
    co_return std::move(group);
  }
}

}  // namespace dfs
