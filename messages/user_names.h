// The conversation "user names": which numbers in the namespace are whose.
//
//   with a ticket → lock:  GetUserNames → UserNames
#pragma once

#include <string>
#include <vector>

#include "messages/ids.h"
#include "messages/message.h"

namespace dfs {

struct UserName {
  std::string user;
  uint32_t uid = 0;
  uint32_t gid = 0;
  DFS_FIELDS(user, uid, gid)
};
struct GroupName {
  std::string group;
  uint32_t gid = 0;
  DFS_FIELDS(group, gid)
};
// Of those asked for that there are. Removed users keep their number and have no name.
struct UserNames {
  std::vector<UserName> names;
  std::vector<GroupName> groups = {};  // the private group of a user has the user's name
  std::vector<uint32_t> retired = {};  // those of `uids` that a removed user or group had
  DFS_MESSAGE(UserNames, names, groups, retired)
};
struct GetUserNames {
  static constexpr size_t kMax = 1000;  // of users, and of groups
  std::vector<uint32_t> uids;
  std::vector<std::string> users;
  std::vector<uint32_t> gids = {};
  std::vector<std::string> groups = {};
  using Reply = UserNames;
  const char* invalid() const {
    if (gids.size() + groups.size() > kMax) return "more than 1000 groups are asked for";
    return uids.size() + users.size() > kMax ? "more than 1000 users are asked for" : nullptr;
  }
  DFS_MESSAGE(GetUserNames, uids, users, gids, groups)
};

}  // namespace dfs
