#include "actors/client/homes.h"

#include <algorithm>
#include <optional>

#include "actors/client/ask.h"

namespace dfs {

namespace {

constexpr int kFormerNamesTried = 9;
constexpr uint32_t kUnusedHomesMax = 100;

// Renames what is at the home of `user`, if a removed user had that name. A user moves only what
// such a predecessor owns. Returns the new path, or nothing.
Task<Result<std::string>> move_former_home(Client& client, std::string user, bool any_owner) {
  const std::string home = home_of(user);
  const GetFormerUids question{user};
  const Result<FormerUids> former = DFS_AWAIT(ask_monitor(client, question));
  if (!former && is_retryable(former.code())) co_return former.error();
  if (!former || former->uids.empty()) co_return std::string();
  DFS_AWAIT_VALUE(const InodeInfo there, client.stat(home));
  if (!any_owner && !std::ranges::contains(former->uids, there.uid)) co_return std::string();
  for (int attempt = 1; attempt <= kFormerNamesTried; ++attempt) {
    const std::string aside = home + "~" + std::to_string(there.uid) +
                              (attempt == 1 ? "" : "." + std::to_string(attempt));
    const Result<RenameReply> moved = DFS_AWAIT(client.rename(home, aside, false));
    if (moved) co_return aside;
    if (moved.code() != Code::exists) co_return moved.error();
  }
  co_return std::string();
}

Task<Result<bool>> lacks_home(Client& client, UserView user) {
  const Result<InodeInfo> there = DFS_AWAIT(client.stat(home_of(user.user)));
  if (there.code() == Code::not_found) co_return true;
  if (!there && is_retryable(there.code())) co_return there.error();
  if (!there || there->uid == user.uid) co_return false;
  const GetFormerUids question{user.user};
  const Result<FormerUids> former = DFS_AWAIT(ask_monitor(client, question));
  if (!former && is_retryable(former.code())) co_return former.error();
  co_return former && !former->uids.empty();
}

Task<bool> is_unused_home(Client& client, std::string name, InodeInfo info) {
  if (info.type != FileType::directory || bad_any_user(name) != nullptr) co_return false;
  const auto user = DFS_AWAIT(find_user(client, name));
  if (!user || !*user || (*user)->uid != info.uid) co_return false;
  const Result<ListReply> content = DFS_AWAIT(client.list(home_of(name), "", 1));
  co_return content && content->entries.empty();
}

// The owner of the home with this name, if there is one.
Task<Result<std::optional<uint32_t>>> owner_of_home(Client& client, std::string name) {
  const Result<InodeInfo> there = DFS_AWAIT(client.stat(home_of(name)));
  if (there) co_return std::optional(there->uid);
  if (there.code() != Code::not_found && there.code() != Code::not_directory) {
    co_return there.error();
  }
  co_return std::optional<uint32_t>();
}

// Returns where the home is now.
Task<Result<Home>> move_home(Client& client, UserView user, std::string new_name) {
  Home home;
  DFS_AWAIT_VALUE(const std::optional<uint32_t> at_old, owner_of_home(client, user.user));
  DFS_AWAIT_VALUE(const std::optional<uint32_t> at_new, owner_of_home(client, new_name));
  const bool moves = at_old == user.uid;
  if (at_new && at_new != user.uid) {
    DFS_AWAIT_VALUE(home.former, move_former_home(client, new_name, false));
  }
  if (moves && at_new && home.former.empty()) {
    co_return Error{Code::exists, home_of(new_name) + " is there already; move it away first"};
  }
  if (moves) DFS_AWAIT_OK(client.rename(home_of(user.user), home_of(new_name), false));
  if (moves || at_new == user.uid) home.path = home_of(new_name);
  co_return home;
}

}  // namespace

Task<Result<std::optional<UserView>>> find_user(Client& client, std::string name) {
  ListUsers request{{}, 1, name};
  if (bad_user(name) == nullptr) {
    // Heads of an earlier version begin after the name that is just before this one.
    request.after = name + '\x7f';
    --request.after[name.size() - 1];
  }
  DFS_AWAIT_VALUE(const UserList list, client.users(request));
  if (list.users.empty() || list.users.front().user != name) co_return std::optional<UserView>();
  co_return std::optional(list.users.front());
}

Task<Result<Home>> provide_home(Client& client, UserView user) {
  Home home;
  Result<std::string> made = DFS_AWAIT(client.give_home(user));
  if (made.code() == Code::exists && made.error().cause.contains("owner")) {
    DFS_AWAIT_VALUE(home.former, move_former_home(client, user.user, true));
    if (!home.former.empty()) made = DFS_AWAIT(client.give_home(user));
  }
  if (!made) co_return made.error();
  home.path = std::move(*made);
  co_return home;
}

Task<Result<Home>> claim_home(Client& client, std::string user) {
  Home home;
  Result<std::string> made = DFS_AWAIT(client.make_home(user));
  if (made.code() == Code::exists) {
    DFS_AWAIT_VALUE(home.former, move_former_home(client, user, false));
    if (!home.former.empty()) made = DFS_AWAIT(client.make_home(user));
  }
  if (!made) co_return made.error();
  home.path = std::move(*made);
  co_return home;
}

Task<Result<std::string>> claim_missing_home(Client& client, TicketReply session) {
  if (session.source.empty()) co_return std::string();
  DFS_CO_VALUE(const Ticket own, unverified_ticket(session.ticket.bytes));
  const Result<InodeInfo> there = DFS_AWAIT(client.stat(home_of(session.user)));
  if (there && there->uid == own.uid) co_return std::string();
  DFS_AWAIT_VALUE(Home home, claim_home(client, session.user));
  co_return std::move(home.path);
}

Task<Result<Invited>> invite_user(Client& client, AddUser request, bool also_used) {
  request.user = normal_user(request.user);
  Result<UserReply> added = DFS_AWAIT(client.add_user(request));
  if (added) co_return Invited{std::move(*added)};
  if (added.code() != Code::exists) co_return added.error();
  DFS_AWAIT_VALUE(const std::optional<UserView> user, find_user(client, request.user));
  if (!user || user->role != request.role || user->locked ||
      (!request.source.empty() && user->source != request.source) ||
      (request.uid != kNobodyUid && request.uid != user->uid)) {
    co_return added.error();
  }
  DFS_AWAIT_VALUE(const bool unfinished, lacks_home(client, *user));
  if (!unfinished) co_return added.error();
  if (!request.source.empty()) co_return Invited{{*user, {}}, false};
  if (!user->must_change || user->login_ms != 0 || user->sessions != 0) {
    if (also_used) co_return Invited{{*user, {}}, false};
    added.error().text += "; to make only the home, run: dfsctl user add --home " + request.user;
    co_return added.error();
  }
  ChangeUser again;
  again.user = request.user;
  again.password = request.password;
  DFS_AWAIT_VALUE(UserReply changed, client.change_user(again));
  co_return Invited{std::move(changed)};
}

Task<Result<RenamedUser>> rename_user(Client& client, std::string name, std::string new_name) {
  ChangeUser request;
  request.user = normal_user(name);
  request.new_name = normal_user(new_name);
  DFS_AWAIT_VALUE(const std::optional<UserView> user, find_user(client, request.user));
  DFS_AWAIT_VALUE(const std::optional<UserView> other, find_user(client, request.new_name));
  // Where the heads will refuse, no home moves, and they say why.
  RenamedUser renamed;
  if (user && !other && (!user->source.empty() || bad_user(request.new_name) == nullptr)) {
    DFS_AWAIT_VALUE(renamed.home, move_home(client, *user, request.new_name));
  }
  request.moves_home = !renamed.home.path.empty();
  Result<UserReply> reply = DFS_AWAIT(client.change_user(request));
  if (!reply && request.moves_home && !is_retryable(reply.code())) {
    (void)DFS_AWAIT(client.rename(renamed.home.path, home_of(request.user), false));
  }
  DFS_CO_VALUE(renamed.reply, std::move(reply));
  co_return renamed;
}

Task<Result<MakeDirReply>> accept_unused_home(Client& client, MakeDir request, Error exists) {
  const std::string& path = request.path;
  const std::string prefix = home_of("");
  const bool is_top = path + "/" == prefix;
  if (!is_top && !path.starts_with(prefix)) co_return exists;
  const Result<InodeInfo> info = DFS_AWAIT(client.stat(path));
  if (!info) co_return exists;
  std::vector<ListEntry> homes;
  if (is_top) {
    Result<ListReply> page = DFS_AWAIT(client.list(path, "", kUnusedHomesMax + 1));
    if (page && page->entries.size() <= kUnusedHomesMax) homes = std::move(page->entries);
  } else {
    homes.push_back({path.substr(prefix.size()), *info});
  }
  if (homes.empty()) co_return exists;
  for (const ListEntry& home : homes) {
    const bool unused = DFS_AWAIT(is_unused_home(client, home.name, home.info));
    if (!unused) co_return exists;
  }
  MakeDirReply reply;
  reply.ino = info->ino;
  if (!request.given.set_mode) co_return reply;
  SetAttributes change;
  change.path = path;
  change.set_mode = true;
  change.mode = request.mode;
  DFS_AWAIT_VALUE(const SetAttributesReply changed, client.set_attributes(change));
  reply.receipt = changed.receipt;
  co_return reply;
}

}  // namespace dfs
