// Groups with names. The row of a user has the user's groups, so members are found by a scan.
#include <algorithm>
#include <set>

#include "actors/accounts/machine/policy_machine.h"
#include "actors/accounts/teams/team_rows.h"

namespace dfs::lock {

namespace {

using VisitUser = std::function<void(std::string_view name, const UserRow& user)>;

Result<void> visit_users(Rows& rows, const VisitUser& visit) {
  Result<void> readable;
  const std::string prefix = keys::user("");
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
    const auto user = decode<UserRow>(value);
    if (user) visit(key.substr(prefix.size()), *user);
    if (!user) readable = user.error();
    return user.ok();
  }));
  return readable;
}

bool has_group(const std::vector<uint32_t>& groups, uint32_t gid) {
  return std::ranges::contains(groups, gid);
}

UserGroup group_view(const UserGroupRow& group) {
  return {group.name, group.gid, group.source, group.created_ms, 0, {}};
}

Error no_such_group(const std::string& name) {
  return Error{Code::not_found, "there is no group " + name + "; dfsctl group list shows them"};
}

Result<UserGroupRow> existing_group(Rows& rows, const std::string& name) {
  DFS_VALUE(auto group, rows.get<UserGroupRow>(keys::user_group(name)));
  if (!group) return no_such_group(name);
  return std::move(*group);
}

// Returns whether the user was no member before.
Result<bool> join_group(PendingRows& rows, const std::string& name, uint32_t gid) {
  DFS_VALUE(UserRow user, existing_user(rows, name));
  if (has_group(user.groups, gid)) return false;
  if (user.groups.size() >= kGroupsOfUserMax) {
    return Error{Code::no_space, name + " is in 64 groups already; remove the user from one"};
  }
  user.groups.push_back(gid);
  DFS_CHECK(recheck_holders(rows));
  rows.put(keys::user(name), user);
  return true;
}

// Returns whether the user was a member.
Result<bool> leave_group(PendingRows& rows, const std::string& name, uint32_t gid, bool removed) {
  DFS_VALUE(UserRow user, existing_user(rows, name));
  if (std::erase(user.outside_groups, gid) > 0 && !removed) {
    return Error{Code::invalid,
                 name + " has this group from " + user.source + "; change the membership there"};
  }
  if (std::erase(user.groups, gid) == 0) return false;
  DFS_CHECK(end_all(rows, name, user, By::admin));
  rows.put(keys::user(name), user);
  return true;
}

Result<GroupReply> change_members(PendingRows& rows, const UserGroupRow& group,
                                  const EditGroup& command) {
  GroupReply reply{group_view(group), {}, rows.receipt()};
  const bool leaves = command.change.action == GroupAction::remove_members;
  for (const std::string& given : command.change.users) {
    const std::string name = normal_user(given);
    DFS_VALUE(const bool changed, leaves ? leave_group(rows, name, group.gid, false)
                                         : join_group(rows, name, group.gid));
    if (!changed) continue;
    reply.users.push_back(name);
    auto fields = told(name, command.origin);
    fields["what"] = (leaves ? "left group " : "joined group ") + group.name;
    rows.note("user-changed", std::move(fields));
  }
  return reply;
}

Result<GroupReply> rename_group(PendingRows& rows, UserGroupRow group, const EditGroup& command) {
  DFS_CHECK(check_group_name(rows, command.change.new_name, group.gid));
  give_name(rows, group, command.change.new_name, command.origin);
  return GroupReply{group_view(group), {}, rows.receipt()};
}

Result<GroupReply> remove_group(PendingRows& rows, const UserGroupRow& group,
                                const Origin& origin) {
  std::vector<std::string> members;
  DFS_CHECK(visit_users(rows, [&](std::string_view name, const UserRow& user) {
    if (has_group(user.groups, group.gid)) members.emplace_back(name);
  }));
  for (const std::string& name : members) DFS_CHECK(leave_group(rows, name, group.gid, true));
  DFS_VALUE(UsersRow all, rows.require<UsersRow>(keys::users()));
  --all.groups;
  rows.put(keys::users(), all);
  rows.erase(keys::user_group(group.name));
  for (const std::string& id : group.ids) rows.erase(keys::group_id(id));
  rows.put(keys::gid(group.gid),
           group.outside_gid && !group.ids.empty() ? GidRow{{}, true, group.ids} : GidRow());
  DFS_CHECK(drop_group_policies(rows, group.gid));
  note_group(rows, "group-removed", group, origin);
  members.resize(std::min(members.size(), kListEntriesMax));
  return GroupReply{group_view(group), std::move(members), rows.receipt()};
}

// Fills the list with the groups of a page, without members.
Result<void> find_groups(Rows& rows, const ListGroups& request, const Ticket& asker,
                         GroupList& list) {
  const auto may_see = [&](const UserGroupRow& group) {
    return sees_everybody(asker) || has_group(asker.groups, group.gid);
  };
  if (!request.group.empty()) {
    DFS_VALUE(const UserGroupRow group, existing_group(rows, request.group));
    if (!may_see(group)) return no_such_group(request.group);
    list.groups.push_back(group_view(group));
    return {};
  }
  Result<void> readable;
  const std::string from = keys::user_group(request.after) + '\0';
  DFS_CHECK(rows.scan(from, after_prefix(keys::user_group("")), [&](auto, auto value) {
    const auto group = decode<UserGroupRow>(value);
    if (!group) readable = group.error();
    if (!group || !may_see(*group)) return group.ok();
    list.more = list.groups.size() == kListedGroupsMax;
    if (!list.more) list.groups.push_back(group_view(*group));
    return !list.more;
  }));
  return readable;
}

}  // namespace

Result<void> check_group_name(Rows& rows, const std::string& name, uint32_t own_gid) {
  DFS_VALUE(const auto group, rows.get<UserGroupRow>(keys::user_group(name)));
  if (group && group->gid != own_gid) {
    return {Code::exists, "there is a group " + group->name + " already"};
  }
  for (const std::string& form : {name, folded_name(name)}) {
    DFS_VALUE(const auto user, rows.get<UserRow>(keys::user(form)));
    if (user) return {Code::exists, "the private group of the user " + form + " has this name"};
  }
  return {};
}

void note_group(PendingRows& rows, const char* topic, const UserGroupRow& group,
                const Origin& origin, const std::string& what) {
  std::map<std::string, std::string> fields = {{"group", group.name},
                                               {"gid", std::to_string(group.gid)},
                                               {"by", origin.user},
                                               {"source", origin.source}};
  if (!what.empty()) fields["what"] = what;
  rows.note(topic, std::move(fields));
}

void put_group(PendingRows& rows, const UserGroupRow& group) {
  rows.put(keys::user_group(group.name), group);
  rows.put(keys::gid(group.gid), GidRow{group.name, group.outside_gid});
}

void give_name(PendingRows& rows, UserGroupRow& group, const std::string& name,
               const Origin& origin) {
  rows.erase(keys::user_group(group.name));
  const std::string former = std::exchange(group.name, name);
  put_group(rows, group);
  note_group(rows, "group-changed", group, origin, "renamed from " + former);
}

Result<void> check_room_for_group(Rows& rows) {
  DFS_VALUE(const UsersRow all, rows.require<UsersRow>(keys::users()));
  if (all.groups < kUserGroupsMax) return {};
  return {Code::no_space, "there are 100000 groups already; remove one"};
}

Result<void> store_new_group(PendingRows& rows, UserGroupRow& group, const Origin& origin) {
  DFS_VALUE(UsersRow all, rows.require<UsersRow>(keys::users()));
  ++all.groups;
  rows.put(keys::users(), all);
  group.created_ms = rows.time_ms();
  put_group(rows, group);
  note_group(rows, "group-added", group, origin);
  return {};
}

Result<UserGroupRow> insert_group(PendingRows& rows, UserGroupRow group, const Origin& origin) {
  DFS_CHECK(check_group_name(rows, group.name, kNobodyUid));
  DFS_CHECK(check_room_for_group(rows));
  DFS_VALUE(UsersRow all, rows.require<UsersRow>(keys::users()));
  Result<uint32_t> gid = unused_number(rows, all, group.gid);
  if (gid.code() == Code::exists) gid.error().text.front() = 'g';  // "uid" becomes "gid"
  DFS_VALUE(group.gid, std::move(gid));
  rows.put(keys::users(), all);
  DFS_CHECK(store_new_group(rows, group, origin));
  return group;
}

Result<GroupReply> edit_group(PendingRows& rows, const EditGroup& command) {
  const ChangeGroup& change = command.change;
  if (change.action == GroupAction::add) {
    DFS_VALUE(const UserGroupRow group,
              insert_group(rows, {change.group, change.gid, {}, 0}, command.origin));
    return change_members(rows, group, command);
  }
  DFS_VALUE(const UserGroupRow group, existing_group(rows, change.group));
  if (change.action == GroupAction::rename) return rename_group(rows, group, command);
  if (change.action == GroupAction::remove) return remove_group(rows, group, command.origin);
  if (change.action != GroupAction::bind) return change_members(rows, group, command);
  DFS_CHECK(bind_group(rows, group, command));
  return GroupReply{group_view(group), {}, rows.receipt()};
}

Result<GroupList> list_groups(Rows& rows, const ListGroups& request, const Ticket& asker) {
  GroupList list;
  DFS_CHECK(find_groups(rows, request, asker, list));
  if (list.groups.empty()) return list;
  std::map<uint32_t, UserGroup*> by_gid;
  for (UserGroup& group : list.groups) by_gid.emplace(group.gid, &group);
  const bool one = !request.group.empty();
  DFS_CHECK(visit_users(rows, [&](std::string_view name, const UserRow& user) {
    for (const uint32_t gid : std::set(user.groups.begin(), user.groups.end())) {
      const auto found = by_gid.find(gid);
      if (found == by_gid.end()) continue;
      UserGroup& group = *found->second;
      ++group.member_count;
      if (one && name <= request.after) continue;
      const bool full = group.members.size() == (one ? kListEntriesMax : kListedMembersMax);
      if (!full) group.members.emplace_back(name);
      list.more |= one && full;
    }
  }));
  return list;
}

Result<std::string> name_of_group(Rows& rows, uint32_t gid) {
  DFS_VALUE(const auto named, rows.get<GidRow>(keys::gid(gid)));
  if (named && !named->group.empty()) return named->group;
  DFS_VALUE(const auto holder, rows.get<UidRow>(keys::uid(gid)));
  if (!holder) return std::string();
  DFS_VALUE(const auto user, rows.get<UserRow>(keys::user(holder->user)));
  return user && user->gid == gid ? holder->user : std::string();
}

Result<std::vector<GroupName>> group_names(Rows& rows, const GetUserNames& request) {
  std::vector<GroupName> found;
  for (const uint32_t gid : request.gids) {
    DFS_VALUE(std::string name, name_of_group(rows, gid));
    if (!name.empty()) found.push_back({std::move(name), gid});
  }
  for (const std::string& name : request.groups) {
    if (name.size() > kUserBytesMax) continue;
    DFS_VALUE(const auto group, rows.get<UserGroupRow>(keys::user_group(name)));
    DFS_VALUE(const auto user, rows.get<UserRow>(keys::user(normal_user(name))));
    if (group) found.push_back({group->name, group->gid});
    if (group || !user) continue;
    // The first group of an outside user may be that of many.
    DFS_VALUE(const std::string own, name_of_group(rows, user->gid));
    if (own == normal_user(name)) found.push_back({normal_user(name), user->gid});
  }
  return found;
}

}  // namespace dfs::lock
