#include "cli/views/user_directory.h"

#include <algorithm>

#include "messages/users.h"

namespace dfs::cli {

void UserDirectory::look_up(uint32_t id) {
  users_.emplace(id, std::to_string(id));
  groups_.emplace(id, std::to_string(id));
  if (useless_) return;
  GetUserNames request;
  request.uids = request.gids = {id};
  const auto answer = ask_(request);
  useless_ = !answer;
  if (!answer) return;
  for (const UserName& name : answer->names) {
    if (name.uid != id) continue;
    users_[id] = name.user;
    if (name.gid == id) groups_[id] = name.user;
  }
  for (const GroupName& name : answer->groups) groups_[name.gid] = name.group;
}

std::string UserDirectory::user(uint32_t uid) {
  if (!users_.contains(uid)) look_up(uid);
  return users_.at(uid);
}

std::string UserDirectory::group(uint32_t gid) {
  if (!groups_.contains(gid)) look_up(gid);
  return groups_.at(gid);
}

Result<UserName> UserDirectory::find(const std::string& name) {
  GetUserNames request;
  request.users = {name};
  auto answer = ask_(request);
  if (!answer) return answer.error();
  for (UserName& found : answer->names) {
    if (found.user == normal_user(name)) return std::move(found);
  }
  return Error{Code::not_found, "there is no user " + name + "; dfsctl user list shows them"};
}

Result<uint32_t> UserDirectory::meant_uid(const std::string& digits, uint32_t number) {
  if (bad_any_user(digits) != nullptr) return number;
  GetUserNames request;
  request.uids = {number};
  request.users = {digits};
  const Result<UserNames> answer = ask_(request);
  if (!answer) return number;
  const auto named = std::ranges::find(answer->names, digits, &UserName::user);
  if (named == answer->names.end()) return number;
  const auto numbered = std::ranges::find(answer->names, number, &UserName::uid);
  if (numbered == answer->names.end() || named->uid == number) return named->uid;
  return Error{Code::usage, digits + " is the name of one user and the uid of another; write " +
                                std::to_string(named->uid) + " or " + numbered->user};
}

Result<uint32_t> UserDirectory::find_group(const std::string& name) {
  GetUserNames request;
  request.users = request.groups = {name};
  DFS_VALUE(const UserNames answer, ask_(request));
  if (!answer.groups.empty()) return answer.groups.front().gid;
  for (const UserName& user : answer.names) {
    if (user.gid == user.uid) return user.gid;  // heads of an earlier version tell no groups
  }
  return Error{Code::not_found, "there is no group " + name + "; dfsctl group list shows them"};
}

}  // namespace dfs::cli
