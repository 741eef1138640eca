#include "actors/client/trees/sharing.h"

#include <algorithm>
#include <set>

#include "actors/client/ask.h"
#include "actors/client/deep_paths.h"
#include "actors/client/paths.h"
#include "actors/client/trees/access_lists.h"
#include "actors/client/trees/in_place.h"
#include "actors/client/trees/tree_walk.h"
#include "messages/doors/inodes.h"

namespace dfs::trees {

namespace {

// The read and write rights in the entry of the target, whatever the mask says.
std::optional<uint32_t> given_to(const AccessList& list, ShareTarget target) {
  for (const AclEntry& entry : list) {
    if (target.has(entry)) return entry.rights & (kMayRead | kMayWrite);
  }
  return std::nullopt;
}

// The entries of all groups of a user add up. So an entry shuts a group out only if the owning
// group has no rights either. The owner's private group may keep them.
void close_to_owning_group(AccessList& list, const InodeInfo& info) {
  for (AclEntry& entry : list) {
    if (entry.tag == AclTag::owning_group && info.gid != info.uid) entry.rights = 0;
  }
}

// An entry for the user would also hide what their groups get. An entry for their private group
// does not. It still keeps the user out when a chmod gives rights to all others.
AccessList shut_out_by_private_group(const AccessList& old, uint32_t mode, uint32_t uid) {
  const AccessList list = with_user(old, mode, uid, std::nullopt);
  const ShareTarget group{AclTag::group, uid};
  return given_to(list, group) ? list : with_target(list, mode, group, kShutOut);
}

// Prepares a list behind a private directory for a share with a group.
void admit_only_named(AccessList& list, const InodeInfo& info) {
  for (const AclEntry& entry : AccessList(list)) {
    if (entry.tag != AclTag::user || entry.rights != kShutOut) continue;
    list = shut_out_by_private_group(list, info.mode, entry.id);
  }
  for (AclEntry& entry : list) {
    if (entry.tag == AclTag::others) entry.rights = 0;
  }
  close_to_owning_group(list, info);
}

bool admits_only_named_and_a_group(const AccessList& list, const InodeInfo& info) {
  const auto gives = [&](AclTag tag) {
    return std::ranges::any_of(
        list, [tag](const AclEntry& entry) { return entry.tag == tag && entry.rights != 0; });
  };
  if (info.gid != info.uid && gives(AclTag::owning_group)) return false;
  return gives(AclTag::group) && !gives(AclTag::others);
}

// Changes what one user or group may do.
class Granting {
 public:
  Granting(Client& client, ShareTarget target) : client_(client), target_(target) {}

  // `rights`: none takes them away.
  Task<Result<void>> run(std::string root, std::optional<uint32_t> rights) {
    DFS_AWAIT_VALUE(const std::vector<std::string> way, private_way(client_, root));
    is_hidden_ = !way.empty();
    // The root comes first: that fails before any other change, if it is not the asker's.
    DFS_AWAIT_OK(grant(root, rights || way.empty() ? rights : kShutOut));
    DFS_AWAIT_OK(grant_below(root, rights));
    // From the bottom up, so the way opens when all beside it is shut.
    for (auto directory = way.rbegin(); directory != way.rend(); ++directory) {
      DFS_AWAIT_OK(rights ? let_pass(*directory) : close_if_unused(*directory));
    }
    co_return Result<void>();
  }

  // `moved` has left a directory that passes on `before`, for one that passes on `after`.
  Task<Result<void>> follow(std::string moved, std::optional<uint32_t> before,
                            std::optional<uint32_t> after) {
    if (before == after) co_return Result<void>();
    DFS_AWAIT_VALUE(const StatReply about, client_.stat(Stat{moved}));
    const uint32_t has = given_to(about.acl, target_).value_or(kShutOut);
    const bool gains = after.value_or(kShutOut) != kShutOut;
    const bool on_a_way = has == kShutOut && rights_of_target(about.acl, target_) == kMayPass;
    const bool by_itself = has != kShutOut && has != before;
    if (about.info.type == FileType::link || by_itself || (on_a_way && !gains)) {
      co_return Result<void>();
    }
    if (target_.is_group()) {
      DFS_AWAIT_VALUE(const std::vector<std::string> way, private_way(client_, moved));
      is_hidden_ = !way.empty();
    }
    DFS_CO_CHECK(unless_foreign(DFS_AWAIT(grant(moved, after))));
    if (gains || has != kShutOut) DFS_AWAIT_OK(grant_below(moved, gains ? after : std::nullopt));
    co_return Result<void>();
  }

  uint64_t skipped() const { return skipped_; }

 private:
  bool owns(const InodeInfo& info) const { return !target_.is_group() && info.uid == target_.id; }

  // A list of `info`, with these rights for the target.
  AccessList edited(const AccessList& old, uint32_t mode, const InodeInfo& info,
                    std::optional<uint32_t> rights) const {
    AccessList list = with_target(old, mode, target_, rights);
    if (!is_hidden_ || !rights) return list;
    if (target_.is_group()) {
      *rights == kShutOut ? close_to_owning_group(list, info) : admit_only_named(list, info);
    } else if (*rights == kShutOut && admits_only_named_and_a_group(list, info)) {
      return shut_out_by_private_group(old, mode, target_.id);
    }
    return list;
  }

  Task<Result<void>> grant_below(std::string root, std::optional<uint32_t> rights) {
    DFS_AWAIT_VALUE(TreeWalk walk, walk_from(client_, root));
    while (true) {
      DFS_AWAIT_VALUE(const std::optional<WalkedEntry> entry, walk.next());
      if (!entry) break;
      if (entry->path == root || entry->info.type == FileType::link) continue;
      if (!rights && !entry->info.has_acl) continue;
      if (is_deep(entry->path)) {  // no change can name it
        ++skipped_;
        continue;
      }
      DFS_CO_CHECK(unless_foreign(DFS_AWAIT(grant(entry->path, rights))));
    }
    co_return Result<void>();
  }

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
      for_new = edited(for_new, info.plain_mode(), info, rights);
    }
    if (directory && gives && (*rights & kMayWrite) != 0) {
      for_new = with_user(for_new, 0, info.uid, rights);
    }
    co_return DFS_AWAIT(set_lists(path, edited(about.acl, info.mode, info, rights), for_new));
  }

  Task<Result<void>> let_pass(std::string directory) {
    DFS_AWAIT_VALUE(const StatReply about, client_.stat(Stat{directory}));
    const bool passes = (rights_of_target(about.acl, target_).value_or(kShutOut) & kMayPass) != 0;
    if (passes || owns(about.info)) co_return Result<void>();
    const AccessList for_new = edited(about.default_acl, 0755, about.info, kShutOut);
    DFS_AWAIT_OK(
        set_lists(directory, edited(about.acl, about.info.mode, about.info, kShutOut), for_new));
    for (ListReply page{{}, true}; page.more;) {
      const std::string after = page.entries.empty() ? "" : page.entries.back().name;
      DFS_AWAIT_VALUE(page, client_.list(List{directory, after}));
      for (const ListEntry& entry : page.entries) {
        const InodeInfo& info = entry.info;
        const bool is_open = (info.mode & (info.gid != info.uid ? 077 : 07)) != 0;
        if (info.type == FileType::link || !(is_open || info.has_acl) || owns(info)) continue;
        const std::string beside = join_path(directory, entry.name);
        const Result<void> shut = DFS_AWAIT(shut_out(beside));
        if (!is_open) continue;  // its mode keeps the target out anyway
        if (shut.code() == Code::denied) {
          co_return Error{Code::denied, "sharing would also open " + beside +
                                            ", which is not yours; move it away first"};
        }
        if (shut.code() != Code::not_found) DFS_CO_CHECK(shut);
      }
    }
    co_return DFS_AWAIT(
        set_lists(directory, edited(about.acl, about.info.mode, about.info, kMayPass), {}));
  }

  // The way closes with the last thing that it leads to.
  Task<Result<void>> close_if_unused(std::string directory) {
    DFS_AWAIT_VALUE(const StatReply about, client_.stat(Stat{directory}));
    if (rights_of_target(about.acl, target_) != kMayPass) co_return Result<void>();
    for (ListReply page{{}, true}; page.more;) {
      const std::string after = page.entries.empty() ? "" : page.entries.back().name;
      DFS_AWAIT_VALUE(page, client_.list(List{directory, after}));
      for (const ListEntry& entry : page.entries) {
        if (!entry.info.has_acl) continue;
        const auto found = DFS_AWAIT(client_.stat(Stat{join_path(directory, entry.name)}));
        if (!found && found.code() != Code::not_found) co_return found.error();
        if (found && rights_of_target(found->acl, target_) > kShutOut) co_return Result<void>();
      }
    }
    const AccessList closed = edited(about.acl, about.info.mode, about.info, kShutOut);
    co_return unless_foreign(DFS_AWAIT(set_lists(directory, closed, {})));
  }

  Task<Result<void>> shut_out(std::string path) {
    DFS_AWAIT_VALUE(const StatReply about, client_.stat(Stat{path}));
    if (rights_of_target(about.acl, target_)) co_return Result<void>();
    co_return DFS_AWAIT(
        set_lists(path, edited(about.acl, about.info.mode, about.info, kShutOut), {}));
  }

  Client& client_;
  const ShareTarget target_;
  bool is_hidden_ = false;  // a private directory is above what it changes
  uint64_t skipped_ = 0;
};

// What the directory at `path` passes on to new entries. The path may end with a symbolic link.
Task<Result<AccessList>> default_list_of(Client& client, std::string path) {
  DFS_AWAIT_VALUE(StatReply about, client.stat(Stat{path}));
  if (about.info.type == FileType::link) {
    DFS_AWAIT_VALUE(path, client.resolve(ResolvePath{path}));
    DFS_AWAIT_VALUE(about, client.stat(Stat{path}));
  }
  co_return std::move(about.default_acl);
}

}  // namespace

Task<Result<void>> reshare(Client& client, std::string left, std::string moved) {
  DFS_AWAIT_VALUE(const AccessList before, default_list_of(client, left));
  DFS_AWAIT_VALUE(const AccessList after, default_list_of(client, parent_path(moved)));
  std::set<ShareTarget> targets;
  for (const AccessList* list : {&before, &after}) {
    for (const AclEntry& entry : *list) {
      if (entry.tag == AclTag::user || entry.tag == AclTag::group)
        targets.insert({entry.tag, entry.id});
    }
  }
  if (targets.empty() || before == after) co_return Result<void>();
  DFS_AWAIT_VALUE(moved, real_place_at(client, moved, Moment()));
  for (const ShareTarget target : targets) {
    Granting granting(client, target);
    DFS_AWAIT_OK(granting.follow(moved, given_to(before, target), given_to(after, target)));
  }
  co_return Result<void>();
}

Task<Result<std::vector<std::string>>> private_way(Client& client, std::string path) {
  std::vector<std::string> above;
  size_t hidden = 0;
  while (path != "/") {
    path = parent_path(path);
    above.push_back(path);
    DFS_AWAIT_VALUE(const InodeInfo info, client.stat(path));
    if ((info.plain_mode() & 011) == 0) hidden = above.size();
  }
  above.resize(hidden);
  std::reverse(above.begin(), above.end());
  co_return above;
}

Task<Result<uint64_t>> share_tree(Client& client, std::string root, ShareTarget target,
                                  std::optional<uint32_t> rights) {
  Granting granting(client, target);
  DFS_AWAIT_OK(granting.run(std::move(root), rights));
  co_return granting.skipped();
}

Task<Result<void>> check_may_write(Client& client, std::string path) {
  DFS_AWAIT_VALUE(const std::string real, client.resolve(ResolvePath{std::move(path)}));
  const LookUp asking{.at = {kRootIno, real}, .rights = kMayWrite};
  DFS_AWAIT_OK(ask_within(client, asking, Duration::zero()));
  co_return Result<void>();
}

}  // namespace dfs::trees
