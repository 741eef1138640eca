// Shares a file or a tree with a user of the cluster, by access lists.
//
// A home is closed to others, so the files in it need not be. A user who gets something in it must
// pass through it. So everything beside the way gets an entry that shuts this user out.
#include <algorithm>

#include "actors/client/tree_walk.h"
#include "actors/gateway/access_lists.h"
#include "actors/gateway/handlers.h"
#include "actors/gateway/views.h"

namespace dfs::gateway {

namespace {

constexpr uint32_t kMayRead = 4;
constexpr uint32_t kMayWrite = 2;
constexpr uint32_t kMayPass = 1;
constexpr uint32_t kShutOut = 0;

// The directories above `path`, from the first private one down.
Task<Result<std::vector<std::string>>> private_way(Client& client, std::string path) {
  std::vector<std::string> above;
  size_t hidden = 0;
  while (path != "/") {
    path = parent_of(path);
    above.push_back(path);
    DFS_AWAIT_VALUE(const InodeInfo info, client.stat(path));
    if ((info.plain_mode() & 011) == 0) hidden = above.size();
  }
  above.resize(hidden);
  std::reverse(above.begin(), above.end());
  co_return above;
}

Task<Result<AccessView>> access_view(Client& client, std::string path) {
  DFS_AWAIT_VALUE(const StatReply about, client.stat(Stat{path}));
  GetUserNames wanted;
  for (const AclEntry& entry : about.acl) {
    if (entry.tag == AclTag::user && entry.id != about.info.uid) wanted.uids.push_back(entry.id);
  }
  DFS_AWAIT_VALUE(const UserNames known, client.user_names(wanted));
  AccessView view;
  for (const UserName& name : known.names) {
    const uint32_t rights = rights_of_user(about.acl, name.uid).value_or(kShutOut);
    if (rights == kShutOut) continue;
    const bool reads = (rights & kMayRead) != 0;
    view.users.push_back({name.user, (rights & kMayWrite) != 0 ? "write"
                                     : reads                   ? "read"
                                                               : "pass"});
  }
  DFS_AWAIT_VALUE(view.way, private_way(client, path));
  co_return view;
}

// Changes what one user may do.
class Granting {
 public:
  Granting(Client& client, uint32_t uid) : client_(client), uid_(uid) {}

  // `rights`: none takes them away.
  Task<Result<void>> run(std::string root, std::optional<uint32_t> rights) {
    DFS_AWAIT_VALUE(const std::vector<std::string> way, private_way(client_, root));
    // The root comes first: that fails before any other change, if it is not the asker's.
    DFS_AWAIT_OK(grant(root, rights || way.empty() ? rights : kShutOut));
    TreeWalk walk(client_, {root});
    while (true) {
      DFS_AWAIT_VALUE(const std::optional<WalkedEntry> entry, walk.next());
      if (!entry) break;
      if (entry->path == root || entry->info.type == FileType::link) continue;
      if (!rights && !entry->info.has_acl) continue;
      DFS_CO_CHECK(unless_foreign(DFS_AWAIT(grant(entry->path, rights))));
    }
    // From the bottom up, so the way opens when all beside it is shut.
    for (auto directory = way.rbegin(); rights && directory != way.rend(); ++directory) {
      DFS_AWAIT_OK(let_pass(*directory));
    }
    co_return Result<void>();
  }

  uint64_t skipped() const { return skipped_; }

 private:
  Result<void> unless_foreign(Result<void> changed) {
    if (changed.code() == Code::denied) ++skipped_;
    const bool passes = changed.code() == Code::denied || changed.code() == Code::not_found;
    return passes ? Result<void>() : changed;
  }

  Task<Result<void>> set_lists(std::string path, AccessList list, AccessList for_new) {
    SetAttributes change{std::move(path)};
    change.set_acl = true;
    change.acl = std::move(list);
    change.set_default_acl = !for_new.empty();
    change.default_acl = std::move(for_new);
    DFS_AWAIT_OK(client_.set_attributes(change, Links::refused));
    co_return Result<void>();
  }

  // A directory passes the right on to new entries, and keeps them open to its owner.
  Task<Result<void>> grant(std::string path, std::optional<uint32_t> rights) {
    DFS_AWAIT_VALUE(const StatReply about, client_.stat(Stat{path}));
    const InodeInfo& info = about.info;
    const bool directory = info.type == FileType::directory;
    const bool gives = rights.value_or(kShutOut) != kShutOut;
    if (gives && (directory || (info.mode & 0100) != 0)) *rights |= kMayPass;
    AccessList for_new = about.default_acl;
    if (directory && (gives || !for_new.empty())) {
      for_new = with_user(for_new, info.plain_mode(), uid_, rights);
    }
    if (directory && gives && (*rights & kMayWrite) != 0) {
      for_new = with_user(for_new, 0, info.uid, rights);
    }
    co_return DFS_AWAIT(set_lists(path, with_user(about.acl, info.mode, uid_, rights), for_new));
  }

  Task<Result<void>> let_pass(std::string directory) {
    DFS_AWAIT_VALUE(const StatReply about, client_.stat(Stat{directory}));
    const bool passes = (rights_of_user(about.acl, uid_).value_or(kShutOut) & kMayPass) != 0;
    if (passes || about.info.uid == uid_) co_return Result<void>();
    const AccessList for_new = with_user(about.default_acl, 0755, uid_, kShutOut);
    DFS_AWAIT_OK(
        set_lists(directory, with_user(about.acl, about.info.mode, uid_, kShutOut), for_new));
    for (ListReply page{{}, true}; page.more;) {
      const std::string after = page.entries.empty() ? "" : page.entries.back().name;
      DFS_AWAIT_VALUE(page, client_.list(List{directory, after}));
      for (const ListEntry& entry : page.entries) {
        if (entry.info.type == FileType::link || (entry.info.mode & 7) == 0) continue;
        DFS_CO_CHECK(unless_foreign(DFS_AWAIT(shut_out(path_in(directory, entry.name)))));
      }
    }
    co_return DFS_AWAIT(
        set_lists(directory, with_user(about.acl, about.info.mode, uid_, kMayPass), {}));
  }

  Task<Result<void>> shut_out(std::string path) {
    DFS_AWAIT_VALUE(const StatReply about, client_.stat(Stat{path}));
    if (rights_of_user(about.acl, uid_)) co_return Result<void>();
    co_return DFS_AWAIT(set_lists(path, with_user(about.acl, about.info.mode, uid_, kShutOut), {}));
  }

  Client& client_;
  const uint32_t uid_;
  uint64_t skipped_ = 0;
};

Task<Result<AccessView>> grant_tree(Call call) {
  Client& client = call.client();
  DFS_AWAIT_VALUE(const AccessOrder order, body_as<AccessOrder>(call));
  DFS_AWAIT_VALUE(const UserNames known, client.user_names({{}, {order.user}}));
  if (known.names.empty()) co_return Error{Code::not_found, "there is no user " + order.user};
  std::optional<uint32_t> rights;
  if (order.right != "none") rights = order.right == "read" ? kMayRead : kMayRead | kMayWrite;
  DFS_AWAIT_VALUE(const std::string root, client.resolve(ResolvePath{call.path}));
  Granting granting(client, known.names.front().uid);
  DFS_AWAIT_OK(granting.run(root, rights));
  DFS_AWAIT_VALUE(AccessView view, access_view(client, root));
  view.skipped = granting.skipped();
  co_return view;
}

}  // namespace

Task<HttpResponse> show_access(Call call) {
  co_return answer_of(DFS_AWAIT(access_view(call.client(), call.path)));
}

Task<HttpResponse> change_access(Call call) {
  co_return answer_of(DFS_AWAIT(grant_tree(call)));
}

}  // namespace dfs::gateway
