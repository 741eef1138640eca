// user list|add|remove|rename|bind|role|groups|lock|unlock|password|sign-up

#include "actors/client/groups.h"
#include "actors/client/user_import.h"
#include "cli/commands.h"
#include "cli/commands/users/homes.h"
#include "cli/local/ticket_store.h"
#include "cli/terminal/passwords.h"
#include "cli/views/tokens_view.h"
#include "messages/ticket.h"

namespace dfs::cli {

namespace {

using UserRole = dfs::Role;

struct UserOptions {
  std::string user;
  std::string password_file;
  std::string role;
  std::vector<std::string> groups;
  bool admin = false;
  bool home = false;
  bool no_home = false;
  bool service = false;
  uint32_t uid = kNobodyUid;
  std::string open;
  std::string new_name;
  std::string source;
  std::string id;
};

std::string groups_text(const UserView& user) {
  std::string text = user.gid == user.uid ? user.user : std::to_string(user.gid);
  for (size_t i = 0; i < user.groups.size(); ++i) {
    const bool named = i < user.group_names.size();  // heads of an earlier version tell no names
    text += "," + (named ? printable(user.group_names[i]) : std::to_string(user.groups[i]));
  }
  return text;
}

// `outside` is null for a local user, and from heads of an earlier version.
std::string state_text(const UserView& user, const OutsideUser* outside) {
  if (user.locked) return "locked";
  if (outside == nullptr) return user.must_change ? "first password" : user.source;
  if (outside->left) return user.source + ", left";
  std::string text = user.source + (outside->id.empty() ? ", no id yet" : "");
  if (!outside->name.empty()) text += ", there " + outside->name;
  if (outside->uid != kNobodyUid) text += ", there uid " + std::to_string(outside->uid);
  return text;
}

std::string user_json(const UserView& user, const OutsideUser* outside, bool has_factor) {
  std::string line = to_json(user);
  if (has_factor) line.insert(line.size() - 1, ",\"second_factor\":true");
  return outside == nullptr ? line
                            : line.insert(line.size() - 1, ",\"outside\":" + to_json(*outside));
}

int list_users(Context& context) {
  using Align = TextTable::Align;
  TextTable table({{"USER"},
                   {"UID", Align::right},
                   {"GROUPS"},
                   {"ROLE"},
                   {"SESSIONS", Align::right},
                   {"FAILED", Align::right},
                   {"LAST LOG-IN"},
                   {"STATE"}});
  ListUsers request;
  bool open = false;
  while (true) {
    auto page =
        context.session().run<UserList>([&](Client& client) { return client.users(request); });
    if (!page) return context.fail("", page.error());
    for (const UserView& user : page->users) {
      const auto found = std::ranges::find(page->outside, user.user, &OutsideUser::user);
      const OutsideUser* const outside = found == page->outside.end() ? nullptr : &*found;
      const bool has_factor = std::ranges::count(page->with_factor, user.user) != 0;
      if (context.json()) {
        context.print(user_json(user, outside, has_factor));
        continue;
      }
      std::string state = state_text(user, outside);
      if (has_factor) state += state.empty() ? "second factor" : ", second factor";
      table.add({user.user, std::to_string(user.uid), groups_text(user), name_of(user.role),
                 std::to_string(user.sessions), std::to_string(user.failures),
                 user.login_ms == 0 ? "-" : human_time(user.login_ms), state});
    }
    open = page->sign_up;
    if (!page->more || page->users.empty()) break;
    request.after = page->users.back().user;
  }
  if (context.json()) return context.status();
  std::string text = table.str();
  text.pop_back();
  context.print(text);
  context.say(open ? "anybody may sign up" : "signing up is closed");
  return context.status();
}

struct FirstPassword {
  std::string text;
  bool made_up = false;
};
Result<FirstPassword> first_password(const UserOptions& options) {
  if (options.password_file.empty()) return FirstPassword{made_up_password(), true};
  auto read = PasswordSource(options.password_file).next("");
  if (!read) return read.error();
  return FirstPassword{*read, false};
}

int tell(Context& context, const Result<UserReply>& reply, const std::string& what,
         const FirstPassword& password = {}) {
  if (!reply) return context.fail("", reply.error());
  if (context.json()) {
    std::string line = to_json(reply->user);
    if (password.made_up) {
      line.pop_back();
      line += ",\"password\":\"" + password.text + "\"}";
    }
    context.print(line);
    return context.status();
  }
  context.print("user " + reply->user.user + " " + what);
  if (password.made_up) context.print("first password, to be changed: " + password.text);
  return context.status();
}

Result<std::vector<uint32_t>> gids_of(Context& context, const UserOptions& options) {
  return context.session().run<std::vector<uint32_t>>(
      [&](Client& client) { return group_numbers(client, options.groups); });
}

// Puts a user who was just added into the groups.
Result<UserReply> with_groups(Context& context, Result<UserReply> added,
                              const std::vector<uint32_t>& gids) {
  if (!added || gids.empty()) return added;
  ChangeUser request;
  request.user = added->user.user;
  request.set_groups = true;
  request.groups = gids;
  auto changed =
      context.session().run<UserReply>([&](Client& client) { return client.change_user(request); });
  if (changed) return changed;
  context.say(request.user + " has no groups yet; set them with: dfsctl user groups");
  context.fail("", changed.error());
  return added;
}

int add_user(Context& context, const UserOptions& options) {
  Result<FirstPassword> password = FirstPassword();
  if (options.source.empty()) password = first_password(options);
  if (!password) return context.fail("", password.error());
  AddUser request;
  request.source = options.source;
  request.id = options.id;
  request.user = options.user;
  request.password.bytes = password->text;
  request.role = options.admin ? UserRole::admin : UserRole::user;
  request.uid = options.uid;
  if (const char* why = request.invalid()) return context.fail("", Error{Code::usage, why});
  const auto gids = gids_of(context, options);
  if (!gids) return context.fail("", gids.error());
  if (options.service) password->made_up = false;  // nobody learns it
  if (options.service || options.no_home) {
    const auto reply = with_groups(context, context.session().run<UserReply>([&](Client& client) {
      return client.add_user(request);
    }),
                                   *gids);
    if (!reply) return context.fail("", reply.error());
    return tell(context, reply, "is added, uid " + std::to_string(reply->user.uid), *password);
  }
  const auto added = context.session().run<Invited>(
      [&](Client& client) { return invite_user(client, request, options.home); });
  if (!added) return context.fail("", added.error());
  const UserView& user = added->reply.user;
  if (added->has_password) {
    tell(context, with_groups(context, added->reply, *gids),
         "is added, uid " + std::to_string(user.uid), *password);
  } else {
    tell(context, added->reply,
         user.source.empty() ? "was there already, and keeps their password" : "was there already");
  }
  return give_home(context, user);
}

// Makes a change that ends the sessions of a user, and names the tokens among them.
Result<UserReply> naming_tokens(Context& context, const std::string& user,
                                std::function<Task<Result<UserReply>>(Client&)> flow) {
  ListSessions all;
  all.user = user;
  auto before =
      context.session().run<SessionList>([&](Client& client) { return client.sessions(all); });
  if (!before && is_passing(before.error())) return before.error();
  Result<UserReply> reply = context.session().run<UserReply>(std::move(flow));
  if (!reply || !before || context.json()) return reply;
  std::erase_if(before->sessions, [](const SessionView& one) { return !one.token; });
  for (const std::string& line : ended_lines(before->sessions)) context.say(line);
  return reply;
}

int remove_user(Context& context, const UserOptions& options) {
  const auto reply = naming_tokens(
      context, options.user, [&](Client& client) { return client.remove_user(options.user); });
  return tell(context, reply, "is removed; their files stay");
}

int give_new_name(Context& context, const UserOptions& options) {
  ChangeUser request;
  request.user = options.user;
  request.new_name = options.new_name;
  if (const char* why = request.invalid()) return context.fail("", Error{Code::usage, why});
  ListSessions all;
  all.user = options.user;
  auto before =
      context.session().run<SessionList>([&](Client& client) { return client.sessions(all); });
  const auto renamed = context.session().run<RenamedUser>(
      [&](Client& client) { return rename_user(client, options.user, options.new_name); });
  if (!renamed) {
    if (is_retryable(renamed.code())) context.say("run the same command again to finish it");
    return context.fail("", renamed.error());
  }
  const Home& home = renamed->home;
  if (!home.former.empty()) {
    context.say("a removed user had this name; their files are in " + home.former + " now");
  }
  if (before && !context.json()) {
    std::erase_if(before->sessions, [](const SessionView& one) {
      return !one.token || one.share || !one.access_key.empty();
    });
    for (const std::string& line : ended_lines(before->sessions)) context.say(line);
  }
  return tell(context, renamed->reply,
              "was " + options.user + ", and must log in again" +
                  (home.path.empty() ? "" : "; the home is " + home.path + " now"));
}

int change(Context& context, ChangeUser request, const std::string& what,
           const FirstPassword& password = {}) {
  if (const char* why = request.invalid()) return context.fail("", Error{Code::usage, why});
  const auto reply = naming_tokens(context, request.user,
                                   [&](Client& client) { return client.change_user(request); });
  return tell(context, reply, what + "; their sessions ended", password);
}

int set_role(Context& context, const UserOptions& options) {
  ChangeUser request;
  request.user = options.user;
  request.set_role = true;
  request.role = options.role == "admin" ? UserRole::admin : UserRole::user;
  return change(context, request, std::string("is ") + name_of(request.role) + " now");
}

Result<bool> is_leaver(Context& context, const std::string& name) {
  const ListUsers request{{}, 1, normal_user(name)};
  DFS_VALUE(const UserList page,
            context.session().run<UserList>([&](Client& client) { return client.users(request); }));
  return std::ranges::any_of(page.outside, [&](const OutsideUser& each) {
    return each.user == request.from && each.left;
  });
}

int set_source(Context& context, const UserOptions& options) {
  const Result<bool> has_left = is_leaver(context, options.user);
  if (!has_left) return context.fail("", has_left.error());
  if (*has_left) {
    context.warn(options.user + " has left. The person with this " +
                 (options.id.empty() ? "name" : "id") +
                 " gets all their files. If that is another person, run: dfsctl user remove " +
                 options.user);
  }
  ChangeUser request;
  request.user = options.user;
  request.source = options.source;
  request.id = options.id;
  return change(context, request,
                "is the person in " + options.source + " with " +
                    (options.id.empty() ? "this name" : "the id " + printable(options.id)) +
                    " now");
}

int set_locked(Context& context, const UserOptions& options, bool locked) {
  ChangeUser request;
  request.user = options.user;
  request.set_locked = true;
  request.locked = locked;
  return change(context, request, locked ? "is locked" : "may log in");
}

int set_groups(Context& context, const UserOptions& options) {
  ChangeUser request;
  request.user = options.user;
  request.set_groups = true;
  const auto gids = gids_of(context, options);
  if (!gids) return context.fail("", gids.error());
  request.groups = *gids;
  return change(context, request, "has other groups now");
}

int reset_password(Context& context, const UserOptions& options) {
  auto password = first_password(options);
  if (!password) return context.fail("", password.error());
  ChangeUser request;
  request.user = options.user;
  request.password.bytes = password->text;
  return change(context, request, "has another password, to be changed at the next log-in",
                *password);
}

int set_sign_up(Context& context, const UserOptions& options) {
  const bool open = options.open == "open";
  const auto reply = context.session().run<SetSignUpReply>(
      [&](Client& client) { return client.set_sign_up(open); });
  if (!reply) return context.fail("", reply.error());
  if (context.json()) {
    context.print(JsonLine().add("command", context.command).add("open", open).str());
  } else {
    context.print(open ? "anybody may sign up now" : "signing up is closed");
  }
  return context.status();
}

// Lets the command call `run` with the name of a user.
UserOptions& on_user(Command command, auto run, auto... more) {
  UserOptions& options = command.runs(run, more...);
  command.option("user", options.user, "the name").required();
  return options;
}

Option add_first_password(Command command, UserOptions& options) {
  return command.option("--password-file", options.password_file,
                        "file with the first password, - for stdin; else one is made up");
}

Option add_source_options(Command command, UserOptions& options) {
  Option source = command.option("--source", options.source, "ldap or oidc: the user logs in there")
                      .one_of({kLdapSource, kOidcSource});
  command.option("--id", options.id, "entryUUID, objectGUID or sub; else the name counts")
      .needs(source);
  return source;
}

void declare_user_commands(Command dfsctl) {
  Command user = dfsctl.add_group("user", "the users, for administrators", {"dfsctl user list"});
  user.add("list", "all users; an ordinary user sees only their own row", {"dfsctl user list"})
      .runs(list_users);
  Command add = user.add("add", "add a user, with a home", {"dfsctl user add ada"});
  UserOptions& options = on_user(add, add_user);
  const Option admin = add.flag("--admin", options.admin, "an administrator");
  const Option home = add.flag("--home", options.home, "make the home also if the user is there");
  add.flag("--no-home", options.no_home, "make no directory in /home").excludes(home);
  add.option("--uid", options.uid, "the number; else the next one");
  add.option("--groups", options.groups, "names or numbers, with commas")
      .repeatable()
      .delimiter(',');
  const Option password = add_first_password(add, options);
  const Option service =
      add.flag("--service", options.service, "an owner of tokens: no password and no home")
          .excludes(home)
          .excludes(password);
  add_source_options(add, options).excludes(admin).excludes(password).excludes(service);
  Command reset =
      user.add("password", "give a user another first password", {"dfsctl user password ada"});
  add_first_password(reset, on_user(reset, reset_password));
  on_user(user.add("remove", "remove a user", {"dfsctl user remove ada"}), remove_user);
  Command rename = user.add("rename", "give a user and the home another name",
                            {"dfsctl user rename ada lovelace"});
  rename.option("name", on_user(rename, give_new_name).new_name, "the new name").required();
  Command bind = user.add("bind", "give a user to a person of a directory or a provider",
                          {"dfsctl user bind --source ldap ada"});
  add_source_options(bind, on_user(bind, set_source)).required();
  Command role =
      user.add("role", "say whether a user is an administrator", {"dfsctl user role ada admin"});
  role.option("role", on_user(role, set_role).role, "user or admin")
      .required()
      .one_of({"user", "admin"});
  Command groups =
      user.add("groups", "say which groups a user is in", {"dfsctl user groups ada staff,lab"});
  groups
      .option("group", on_user(groups, set_groups).groups,
              "names or numbers; none: only the user's own")
      .delimiter(',');
  on_user(user.add("lock", "let a user log in no more", {"dfsctl user lock ada"}), set_locked,
          true);
  on_user(user.add("unlock", "let a user log in again", {"dfsctl user unlock ada"}), set_locked,
          false);
  Command sign_up =
      user.add("sign-up", "say whether anybody may become a user", {"dfsctl user sign-up open"});
  sign_up.option("state", sign_up.runs(set_sign_up).open, "open or closed")
      .required()
      .one_of({"open", "closed"});
}
const Registration kUserCommands(Section::access, {"user"}, declare_user_commands);

}  // namespace

}  // namespace dfs::cli
