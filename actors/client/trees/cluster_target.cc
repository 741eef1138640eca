#include "actors/client/trees/cluster_target.h"

#include "actors/client/ask.h"
#include "actors/client/trees/remove.h"
#include "messages/doors/inodes.h"

namespace dfs::trees {

Task<Result<void>> ClusterTarget::make_one(PlacedDirectory& directory, bool with_those_above) {
  Client& client = job_.client;
  MakeDir request{directory.path, false, directory.mode_while_filled()};
  // set() gives the group only for an administrator. Here the heads leave out a foreign group.
  request.given.set_group = directory.told.given.set_group && !client.is_administrator();
  request.given.gid = directory.told.given.gid;
  Result<MakeDirReply> made = DFS_AWAIT(client.make_dir(request, Links::refused));
  if (made.code() == Code::not_found && with_those_above) {
    request.parents = true;
    made = DFS_AWAIT(client.make_dir(request, Links::refused));
  }
  directory.is_new = made.ok();
  if (made) {
    job_.note(made->receipt);
    co_return Result<void>();
  }
  if (made.code() == Code::is_link) {
    co_return PlacedDirectory::in_the_way(Code::not_directory, made.error().cause["at"], true);
  }
  if (made.code() != Code::exists) co_return made.error();
  co_return DFS_AWAIT(open_up(directory));
}

// Something has the name already. If it is a directory, its owner must be able to fill it.
Task<Result<void>> ClusterTarget::open_up(PlacedDirectory& directory) {
  DFS_AWAIT_VALUE(const InodeInfo there, job_.stat(directory.path));
  if (there.type != FileType::directory) {
    const bool is_link = there.type == FileType::link;
    co_return PlacedDirectory::in_the_way(Code::not_directory, directory.path, is_link);
  }
  if ((there.mode & kOwnerAll) == kOwnerAll || job_.client.is_administrator()) {
    co_return Result<void>();
  }
  SetAttributes request{directory.path};
  request.set_mode = true;
  request.mode = there.mode | kOwnerAll;
  const Result<void> opened = DFS_AWAIT(change(request));
  if (opened) directory.mode_before = there.mode;
  co_return Result<void>();
}

Task<Result<void>> ClusterTarget::add(PlacedLink name) {
  Client& client = job_.client;
  const At at{kRootIno, name.path};
  if (name.type == FileType::link) {
    DFS_AWAIT_VALUE(const MakeLinkReply made,
                    client.make_link(MakeLink{name.path, name.target, name.told.given}));
    job_.note(made.receipt);
  } else if (is_special(name.type)) {
    DFS_AWAIT_OK(ask_monitor(client, MakeInode{at, {}, name.type, 0, 0, name.device}));
    DFS_AWAIT_OK(set(name.path, name.type, name.told));
  } else {
    DFS_AWAIT_OK(ask_monitor(client, AddName{{kRootIno, name.target}, at}));
  }
  co_return Result<void>();
}

Task<Result<bool>> ClusterTarget::keep_link(PlacedLink link) {
  const Result<InodeInfo> there = DFS_AWAIT(job_.stat(link.path));
  if (!there || there->type != FileType::link || there->target != link.target) co_return false;
  const GivenAttributes& given = link.told.given;
  const bool other_time = given.set_modified && time_of(*there) != given.modified_ns;
  const bool other_owner = given.set_owner && (there->uid != given.uid || there->gid != given.gid);
  if (other_time || other_owner) DFS_AWAIT_OK(set(link.path, FileType::link, link.told));
  co_return true;
}

Task<Result<void>> ClusterTarget::replace(std::string from, std::string to) {
  const Result<RenameReply> renamed = DFS_AWAIT(job_.client.rename(from, to, true));
  (void)DFS_AWAIT(job_.client.remove(from, false));
  if (!renamed) co_return renamed.error();
  co_return Result<void>();
}

Task<Result<void>> ClusterTarget::set(std::string path, FileType type, Told told) {
  const GivenAttributes& given = told.given;
  SetAttributes request{std::move(path)};
  request.set_modified = given.set_modified;
  request.modified_ns = given.modified_ns;
  // A copy of a private directory to the root shall not keep all other users out.
  if (request.path == "/") return change(std::move(request));
  request.of_link = type == FileType::link;
  request.set_mode = given.set_mode;
  request.mode = told.mode;
  // Only an administrator gives files away.
  request.set_owner = given.set_owner && job_.client.is_administrator();
  request.uid = given.uid;
  request.set_group = given.set_group && job_.client.is_administrator();
  request.gid = given.gid;
  request.set_acl = given.set_acl;
  request.acl = given.acl;
  request.set_default_acl = given.set_default_acl;
  request.default_acl = given.default_acl;
  request.set_xattrs = given.set_xattrs;
  request.xattrs = given.xattrs;
  return change(std::move(request));
}

Task<Result<void>> ClusterTarget::change(SetAttributes request) {
  DFS_AWAIT_VALUE(const SetAttributesReply done,
                  job_.client.set_attributes(std::move(request), Links::refused));
  job_.note(done.receipt);
  co_return Result<void>();
}

Task<Result<void>> ClusterTarget::remove(std::string path, bool whole) {
  const auto removed = DFS_AWAIT(trees::remove(job_.client, Remove{path, whole}, lock_));
  if (!removed && removed.code() != Code::not_found) co_return removed.error();
  co_return Result<void>();
}

Task<Result<void>> make_name(Client& client, PlacedLink name, bool replace) {
  Tracker tracker;
  Job job(client, tracker);
  ClusterTarget cluster(job);
  co_return DFS_AWAIT(replace ? cluster.place(name) : cluster.add(name));
}

}  // namespace dfs::trees
