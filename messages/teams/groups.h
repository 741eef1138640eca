// The conversation "groups": groups of users that have names.
//
//   admin → lock:          ChangeGroup → GroupReply
//   with a ticket → lock:  ListGroups → GroupList
//
// Files and tickets have only the number of a group. Users and groups take their numbers from one
// sequence or from a directory. The heads never give a number to a second user or a second group.
// The letter case of a name does not count.
// A user who gains a group has it from the next log-in on. A user who loses one loses all sessions.
//
// Events in the audit: group-added, group-changed, group-removed.
#pragma once

#include <string>
#include <vector>

#include "messages/users.h"

namespace dfs {

inline constexpr size_t kUserGroupsMax = 100'000;
inline constexpr uint32_t kListedGroupsMax = 100;   // of one page
inline constexpr uint32_t kListedMembersMax = 100;  // of each group in such a page

// Says why `name` cannot be a group's, or returns nullptr. Directories have names such as "Domain
// Users", so any text of 64 bytes will do, unless it is a number or has ':', ',' or ';'.
const char* bad_group(const std::string& name);

struct UserGroup {
  std::string group;
  uint32_t gid = 0;
  std::string source;  // as in UserView: a log-in from there has made the group
  int64_t created_ms = 0;
  uint32_t member_count = 0;         // only ListGroups fills these two
  std::vector<std::string> members;  // by name; the first ones if there are many
  DFS_FIELDS(group, gid, source, created_ms, member_count, members)
};
struct GroupReply {
  UserGroup group;
  std::vector<std::string> users;  // who joined or left; at most 1000
  Receipt receipt;
  DFS_MESSAGE(GroupReply, group, users, receipt)
};

enum class GroupAction : uint8_t {
  add = 1,
  rename = 2,
  remove = 3,
  add_members = 4,
  remove_members = 5,
  bind = 6,  // the group is another group of a directory or a provider from now on
};

// Makes, renames or removes a group, or changes its members. Errors: `exists`, a group or a user
// has the name or the number; `not_found`; `no_space`, too many groups; `invalid`, the membership
// comes from outside.
struct ChangeGroup {
  GroupAction action = GroupAction::add;
  std::string group;
  std::vector<std::string> users = {};  // of add, add_members and remove_members; at most 1000
  std::string new_name = {};            // of rename
  uint32_t gid = kNobodyUid;            // of add; kNobodyUid: the next number
  std::string source = {};              // of bind
  std::string id = {};                  // of bind; empty: the first group there with this name
  using Reply = GroupReply;
  const char* invalid() const;
  DFS_MESSAGE(ChangeGroup, action, group, users, new_name, gid, source, id)
};

struct GroupList {
  std::vector<UserGroup> groups;  // by name
  bool more = false;              // ask again with `after` = the last name
  DFS_MESSAGE(GroupList, groups, more)
};
// Lists groups with their members. An ordinary user sees only their own groups. With `group`, the
// page has that group alone, and `after` and `more` are about its members. Error: `not_found`.
struct ListGroups {
  std::string after = {};
  std::string group = {};
  using Reply = GroupList;
  const char* invalid() const {
    if (after.size() > kUserBytesMax) return "after is longer than a name";
    return group.empty() ? nullptr : bad_group(group);
  }
  DFS_MESSAGE(ListGroups, after, group)
};

}  // namespace dfs
