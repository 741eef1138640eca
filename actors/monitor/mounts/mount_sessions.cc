#include "actors/monitor/mounts/mount_sessions.h"

#include "actors/monitor/mounts/callers.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/mounts/lease_changes.h"
#include "actors/monitor/mounts/mount_fences.h"
#include "actors/monitor/mounts/nameless.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/mounts/streams.h"
#include "actors/monitor/tree/names.h"
#include "actors/monitor/tree/user_shares.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr size_t kMountsPage = 32;  // each has two long paths

// As much of an inode as a renewal reads of each open file.
struct VersionAndLinks {
  uint64_t version = 0;
  uint64_t links = 1;
  DFS_FIELDS(version, links)
};

Result<void> count_mounts(VersionedRows& rows, int64_t more) {
  DFS_VALUE(TreeRow tree, rows.require<TreeRow>(keys::tree()));
  tree.mounts += static_cast<uint64_t>(more);
  rows.put(keys::tree(), tree);
  if (more < 0) return {};
  const uint64_t most = rows.level() < kServersLevel ? kFormerMountsMax : kMountsMax;
  if (tree.mounts <= most) {
    return check_share_of_user<MountRow>(
        rows, {keys::kMount, most, "mounts", "unmount one"}, tree.mounts - 1,
        [&](const MountRow& row) { return row.user == rows.requester().user; });
  }
  return Error{Code::too_large, "the cluster has " + std::to_string(most) +
                                    " mounts already; dfsctl mount list --all shows them"};
}

Result<void> release_held(VersionedRows& rows, MountId mount, Ino ino) {
  DFS_CHECK(drop_file_locks(rows, mount, ino));
  DFS_CHECK(release_nameless(rows, mount, ino));
  return set_held(rows, mount, ino, false);
}

}  // namespace

Result<void> end_session(VersionedRows& rows, MountId mount, const MountRow& row, const char* why) {
  rows.erase<MountRow>(mount_key(mount));
  if (row.held_files > 0) rows.put(keys::with_u64(keys::kEndedMount, mount), MarkRow());
  if (rows.level() >= kLeasesLevel) DFS_CHECK(end_leases(rows, mount));
  rows.note("mount-ended", {{"mount", std::to_string(mount)}, {"host", row.host}, {"reason", why}});
  return count_mounts(rows, -1);
}

Result<bool> reaches_as_far(Rows& rows, const Requester& who, const std::string& below,
                            const std::string& mounted) {
  if (who.below == below) return true;
  if (mounted.empty() || !is_within(mounted, who.below)) return false;
  DFS_VALUE(const auto heads, rows.get<HeadsRow>(keys::heads()));
  return heads && heads->level >= kServersLevel;
}

Result<MountRow> session_of(Rows& rows, MountId mount, const Requester& who) {
  DFS_VALUE(auto row, rows.get<MountRow>(mount_key(mount)));
  if (!row)
    return Error{Code::fenced, "the session of this mount has ended: it was silent too long"};
  DFS_VALUE(const bool reaches, reaches_as_far(rows, who, row->below, row->path));
  if (row->user == who.user && reaches) return std::move(*row);
  return Error{Code::denied, "the mount belongs to another ticket", {{"reason", reason::kTicket}}};
}

Result<void> set_held(VersionedRows& rows, MountId mount, Ino ino, bool held) {
  std::string key = keys::with_u64(keys::kHeldFile, mount);
  append_u64(key, ino);
  DFS_VALUE(const auto mark, rows.get<MarkRow>(key));
  if (mark.has_value() == held) return {};
  held ? rows.put(key, MarkRow()) : rows.erase<MarkRow>(key);
  DFS_VALUE(auto session, rows.get<MountRow>(mount_key(mount)));
  if (!session) return {};
  held ? ++session->held_files : --session->held_files;
  rows.put(mount_key(mount), *session);
  if (session->held_files <= kHeldFilesMax) return {};
  return Error{Code::too_large,
               "this mount has locked or kept " + std::to_string(kHeldFilesMax) + " files already",
               {{"reason", reason::kLocks}}};
}

Result<MountRoot> find_mount_root(Rows& rows, const At& at, const Requester& who) {
  OpenMountReply reply{0, {}, who.uid, who.gid, others_of(who), who.read_only};
  // A token for others has no rights itself, and an administrator chose its directory.
  Requester finder = who;
  finder.admin = reply.others == ForOthers::all ||
                 (reply.others == ForOthers::not_root && at.path == who.below);
  DFS_VALUE(Located root, locate(rows, at, finder));
  DFS_CHECK(check_no_link(root.inode.type, root.path));
  if (root.inode.type != FileType::directory) {
    return error_at(Code::not_directory, "only a directory can be mounted", root.path);
  }
  DFS_VALUE(reply.root, full_info_of(rows, root.ino, root.inode));
  return MountRoot{std::move(root.path), std::move(reply)};
}

Result<OpenMountReply> open_mount(VersionedRows& rows, const OpenMount& request) {
  const Requester& who = rows.requester();
  DFS_CHECK(check_not_fenced(rows, request));
  DFS_VALUE(MountRoot root, find_mount_root(rows, request.root, who));
  OpenMountReply& reply = root.reply;
  reply.receipt = rows.receipt();
  reply.level = rows.level();
  DFS_VALUE(const bool indexed, begin_name_index(rows));
  if (!indexed) return reply;
  DFS_CHECK(count_mounts(rows, 1));
  reply.mount = rows.index();
  MountRow row{who.user, who.below, request.host, root.path, request.directory, rows.time_ms()};
  if (rows.knows_open_files()) {
    DFS_VALUE(row.permit_key, make_permit_key(rows, reply.mount));
  }
  if (rows.level() >= kFencingLevel) row.first = request.former.writer;
  rows.put(mount_key(reply.mount), std::move(row));
  rows.note("mount-opened",
            {{"mount", std::to_string(reply.mount)}, {"host", request.host}, {"root", root.path}});
  return reply;
}

Result<MountChanged> close_mount(VersionedRows& rows, const CloseMount& request) {
  const Result<MountRow> session = session_of(rows, request.mount, rows.requester());
  if (!session && session.code() != Code::fenced) return session.error();
  if (session) {
    DFS_CHECK(end_sole_writer(rows, request.mount, *session));
    DFS_CHECK(end_session(rows, request.mount, *session, "unmounted"));
  }
  if (rows.level() >= kLeasesLevel) DFS_CHECK(end_stream(rows, request.stream));
  return MountChanged{rows.receipt()};
}

Result<Done> expire_mount(VersionedRows& rows, const ExpireMount& request) {
  DFS_VALUE(const auto session, rows.get<MountRow>(mount_key(request.mount)));
  if (session) DFS_CHECK(end_session(rows, request.mount, *session, "silent"));
  return Done{};
}

Result<MountChanged> release_file(VersionedRows& rows, const ReleaseFile& request) {
  DFS_CHECK(session_of(rows, request.mount, rows.requester()));
  DFS_CHECK(admit_holder(rows, rows.requester(), {request.mount, UINT64_MAX}));
  DFS_CHECK(release_held(rows, request.mount, request.ino));
  return MountChanged{rows.receipt()};
}

Result<Pruned> clear_mounts(VersionedRows& rows, const ClearMounts& request) {
  DFS_VALUE(const auto ended, rows.first_keys(std::string(1, keys::kEndedMount), 1));
  if (ended.empty()) return Pruned{};
  const MountId mount = read_u64(ended.front(), 1);
  const std::string prefix = keys::with_u64(keys::kHeldFile, mount);
  DFS_VALUE(const auto held, rows.first_keys(prefix, request.limit));
  for (const std::string& key : held) {
    DFS_CHECK(release_held(rows, mount, read_u64(key, prefix.size())));
  }
  if (held.size() < request.limit) rows.erase<MarkRow>(ended.front());
  return Pruned{static_cast<uint32_t>(held.size()), true};
}

Result<RenewMountReply> news_for(Rows& rows, const RenewMount& request, const Requester& who) {
  DFS_CHECK(session_of(rows, request.mount, who));
  RenewMountReply reply;
  for (const OpenVersion& open : request.open) {
    DFS_VALUE(const auto inode, rows.get<VersionAndLinks>(keys::inode(open.ino)));
    bool usable = inode.has_value();
    if (inode && inode->links == 0) {
      DFS_VALUE(usable, keeps_nameless(rows, request.mount, open.ino));
    }
    if (!usable) reply.unnamed.push_back(open.ino);
    if (usable && inode->version != open.version) reply.changed.push_back(open.ino);
  }
  return reply;
}

Result<MountList> list_mounts(Rows& rows, const ListMounts& request, const Requester& who) {
  MountList list;
  Result<void> read;
  const std::string until = after_prefix(std::string(1, keys::kMount));
  DFS_CHECK(rows.scan(mount_key(request.after) + '\0', until, [&](auto key, auto value) {
    const Result<MountRow> row = decode<MountRow>(value);
    if (!row) read = row.error();
    if (!row) return false;
    if ((!who.admin && row->user != who.user) || !is_within(row->path, who.below)) return true;
    list.more = list.mounts.size() == kMountsPage;
    if (list.more) return false;
    list.mounts.push_back(row->view(read_u64(key, 1)));
    return true;
  }));
  DFS_CHECK(read);
  return list;
}

}  // namespace dfs
