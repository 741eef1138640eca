// group list|add|rename|remove|bind|add-member|remove-member

#include "actors/client/groups.h"

#include "actors/client/ask.h"
#include "cli/commands.h"

namespace dfs::cli {

namespace {

struct GroupListOptions {
  std::string group;
};

std::string members_text(const UserGroup& group) {
  const size_t more =
      group.member_count - std::min<size_t>(group.member_count, group.members.size());
  return comma_list(group.members) + (more == 0 ? "" : " and " + std::to_string(more) + " more");
}

Task<Result<std::vector<UserGroup>>> wanted_groups(Client& client, std::string name) {
  if (name.empty()) co_return DFS_AWAIT(all_groups(client));
  if (const char* why = bad_group(name)) co_return Error{Code::usage, why};
  DFS_AWAIT_VALUE(const UserGroup group, whole_group(client, name));
  co_return std::vector<UserGroup>(1, group);
}

int list_user_groups(Context& context, const GroupListOptions& options) {
  const auto groups = context.session().run<std::vector<UserGroup>>(
      [&](Client& client) { return wanted_groups(client, options.group); });
  if (!groups) return context.fail("", groups.error());
  TextTable table({{"GROUP"}, {"GID", TextTable::Align::right}, {"FROM"}, {"MEMBERS"}});
  for (const UserGroup& group : *groups) {
    if (context.json()) context.print(to_json(group));
    table.add({printable(group.group), std::to_string(group.gid),
               group.source.empty() ? "local" : group.source, members_text(group)});
  }
  const std::string text = table.str();
  if (!context.json()) context.print(text.substr(0, text.size() - 1));
  return context.status();
}

std::string group_change_text(const ChangeGroup& request, const GroupReply& reply) {
  const std::string group = "group " + printable(reply.group.group);
  const std::string users = comma_list(reply.users);
  const std::string joined = users + " from their next log-in on";
  const std::string ended = "; the sessions and tokens of " + users + " have ended";
  switch (request.action) {
    case GroupAction::add:
      return group + " is added, gid " + std::to_string(reply.group.gid) +
             (users.empty() ? "" : "; it has " + joined);
    case GroupAction::rename:
      return "group " + printable(request.group) + " is " + printable(reply.group.group) + " now";
    case GroupAction::remove:
      return group + " is removed; its files keep gid " + std::to_string(reply.group.gid) +
             (users.empty() ? "" : ended);
    case GroupAction::add_members:
      return group + " has " + (users.empty() ? "these members already" : joined);
    case GroupAction::remove_members:
      return group + (users.empty() ? " has none of these members" : " has fewer members" + ended);
    case GroupAction::bind:
      return group + " is the group in " + request.source + " with " +
             (request.id.empty() ? "this name" : "the id " + printable(request.id)) + " now";
  }
  return group;
}

int change_user_group(Context& context, ChangeGroup request, GroupAction action) {
  request.action = action;
  if (const char* why = request.invalid()) return context.fail("", Error{Code::usage, why});
  const auto reply = context.session().run<GroupReply>(
      [&](Client& client) { return ask_monitor(client, request); });
  if (!reply) return context.fail("", reply.error());
  JsonLine line;
  line.add("command", context.command).add("group", reply->group.group);
  line.add("gid", reply->group.gid).raw("users", json_texts(reply->users));
  context.print(context.json() ? line.str() : group_change_text(request, *reply));
  return context.status();
}

ChangeGroup& on_group(Command command, GroupAction action) {
  ChangeGroup& request = command.runs(change_user_group, action);
  command.option("group", request.group, "the name of the group").required();
  return request;
}

Option with_members(Command command, ChangeGroup& request) {
  return command.option("user", request.users, "the names of users").delimiter(',');
}

void declare_group_commands(Command dfsctl) {
  Command group = dfsctl.add_group("group", "groups of users", {"dfsctl group list"});
  Command list = group.add("list", "groups and members; an ordinary user sees their own groups",
                           {"dfsctl group list", "dfsctl group list staff"});
  list.option("group", list.runs(list_user_groups).group, "only this group, with all its members");
  Command add = group.add("add", "make a group", {"dfsctl group add staff ada eva"});
  ChangeGroup& added = on_group(add, GroupAction::add);
  with_members(add, added);
  add.option("--gid", added.gid, "the number; else the next one");
  Command rename =
      group.add("rename", "give a group another name", {"dfsctl group rename staff team"});
  rename.option("name", on_group(rename, GroupAction::rename).new_name, "the new name").required();
  on_group(group.add("remove", "remove a group; its members lose their sessions",
                     {"dfsctl group remove staff"}),
           GroupAction::remove);
  Command bind = group.add("bind", "give a group to a group of a directory or a provider",
                           {"dfsctl group bind --source ldap staff"});
  ChangeGroup& bound = on_group(bind, GroupAction::bind);
  bind.option("--source", bound.source, "ldap or oidc")
      .required()
      .one_of({kLdapSource, kOidcSource});
  bind.option("--id", bound.id, "entryUUID, objectGUID or claimed name; else its name counts");
  Command join =
      group.add("add-member", "put users into a group", {"dfsctl group add-member staff ada"});
  with_members(join, on_group(join, GroupAction::add_members)).required();
  Command leave = group.add("remove-member", "take users out of a group, and end their sessions",
                            {"dfsctl group remove-member staff ada"});
  with_members(leave, on_group(leave, GroupAction::remove_members)).required();
}
const Registration kGroupCommands(Section::access, {"group"}, declare_group_commands);

}  // namespace

}  // namespace dfs::cli
