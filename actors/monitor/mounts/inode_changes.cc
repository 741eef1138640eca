// Changes of names and attributes that begin at an inode (messages/doors/inodes.h). Most find the
// path and then do what the request by path does.
#include "actors/monitor/content/file_target.h"
#include "actors/monitor/content/operations.h"
#include "actors/monitor/mounts/callers.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/mounts/late_changes.h"
#include "actors/monitor/mounts/lease_changes.h"
#include "actors/monitor/mounts/nameless.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/tree/given.h"
#include "actors/monitor/tree/inode_rules.h"
#include "actors/monitor/tree/names.h"
#include "actors/monitor/tree/operations.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

struct Named {
  std::string path;
  Place place;
};

Result<Named> name_at(VersionedRows& rows, const At& at) {
  DFS_VALUE(std::string path, path_of(rows, at, rows.requester()));
  DFS_CHECK(check_changes(rows.requester(), path));
  DFS_VALUE(Place place, find_place(rows, path, rows.requester()));
  return Named{std::move(path), std::move(place)};
}

Result<Named> taken_name(VersionedRows& rows, const At& at) {
  DFS_VALUE(Named name, name_at(rows, at));
  if (!name.place.entry) return no_such_path(name.path);
  return name;
}

Result<Named> free_name(VersionedRows& rows, const At& at, FileType type) {
  DFS_VALUE(Named name, name_at(rows, at));
  if (name.place.entry) {
    return error_at(Code::exists, "something with that name exists already", name.path);
  }
  DFS_CHECK(check_no_later_work(rows, name.place, name.path));
  DFS_CHECK(check_may_add(rows, name.place.parent, rows.requester(), name.path, type));
  return name;
}

Result<InodesChanged> changed(VersionedRows& rows, const std::vector<Ino>& inos) {
  InodesChanged reply{{}, rows.receipt()};
  for (const Ino ino : inos) {
    DFS_VALUE(const auto inode, rows.get<InodeRow>(keys::inode(ino)));
    InodeInfo& info = reply.inodes.emplace_back(InodeInfo{.ino = ino, .links = 0});
    if (!inode) continue;
    DFS_VALUE(info, full_info_of(rows, ino, *inode));
    tell_of_rules(rows, *inode, info);
  }
  return reply;
}

InodeRow empty_inode(const VersionedRows& rows, const MakeInode& request) {
  InodeRow inode;
  inode.type = request.type;
  if (is_device(request.type)) inode.device = request.device;
  inode.mode_known = true;
  inode.version = 1;
  inode.touch(rows.stamp_ms());
  inode.created_ms = rows.stamp_ms();
  if (rows.has_steps()) inode.changed_ms = rows.stamp_ms();
  inode.since_ms = rows.time_ms();
  inode.since = rows.index();
  rows.note_writer(inode);
  return inode;
}

Result<Ino> make_empty(VersionedRows& rows, const Named& name, const MakeInode& request) {
  InodeRow inode = empty_inode(rows, request);
  DFS_VALUE(const uint32_t mode, asked_mode(rows, name.place.parent, request.mode, request.umask));
  DFS_VALUE(const Ino ino, add_inode(rows, name.place, mode, inode));
  DFS_VALUE(const TreeRow tree, rows.require<TreeRow>(keys::tree()));
  inode.unfinished = request.unfinished && tree.names;
  rows.amend(keys::inode(ino), inode);
  rows.note("file-made",
            {{"path", name.path}, {"ino", std::to_string(ino)}, {"type", type_word(inode.type)}});
  return ino;
}

Result<Ino> make_by_type(VersionedRows& rows, const Named& name, const MakeInode& request) {
  if (request.type == FileType::directory) {
    const MakeDir directory{name.path, false, request.mode, {.umask = request.umask}};
    DFS_VALUE(const MakeDirReply made, make_dir(rows, directory));
    return made.ino;
  }
  if (request.type != FileType::link) return make_empty(rows, name, request);
  DFS_VALUE(const MakeLinkReply made, make_link(rows, MakeLink{name.path, request.target}));
  return made.ino;
}

Result<InodesChanged> make_named(VersionedRows& rows, const MakeInode& request) {
  DFS_VALUE(const Named name, free_name(rows, request.at, request.type));
  DFS_VALUE(const Ino ino, make_by_type(rows, name, request));
  return changed(rows, {ino, name.place.parent});
}

Result<InodesChanged> make_nameless(VersionedRows& rows, const MakeInode& request) {
  const Requester& who = rows.requester();
  if (request.type != FileType::file) {
    return Error{Code::invalid, "only a regular file can be without a name"};
  }
  DFS_VALUE(const Located directory, locate(rows, request.at, who));
  if (directory.inode.type != FileType::directory) {
    return error_at(Code::not_directory, "not a directory", directory.path);
  }
  if (who.read_only) DFS_CHECK(check_changes(who, directory.path));
  DFS_CHECK(check_rights(who, directory.inode, kMayWrite | kMaySearch, directory.path));
  Found file{0, empty_inode(rows, request)};
  DFS_VALUE(file.ino, next_ino(rows));
  DFS_VALUE(const uint32_t mode, asked_mode(rows, directory.ino, request.mode, request.umask));
  inherit(file.inode, who, directory.inode, mode);
  file.inode.parent = directory.ino;
  file.inode.links = 0;
  DFS_CHECK(add_nameless(rows, request.mount, file, directory.path));
  return changed(rows, {file.ino});
}

Result<InodesChanged> add_first_name(VersionedRows& rows, const Located& file, const At& at) {
  if (!owns(rows.requester(), file.inode)) {
    return not_allowed(rows.requester(), file.inode, "may not give a name to", "owner", file.path);
  }
  DFS_VALUE(const Named added, free_name(rows, at, FileType::file));
  DFS_CHECK(give_first_name(rows, file, added.place));
  rows.put(keys::entry(added.place.parent, added.place.name), EntryRow{file.ino, FileType::file});
  DFS_CHECK(touch_directory(rows, added.place.parent, 1, 0));
  rows.note("file-committed", {{"path", added.path},
                               {"ino", std::to_string(file.ino)},
                               {"size", std::to_string(file.inode.size)},
                               {"version", std::to_string(file.inode.version)}});
  return changed(rows, {file.ino, added.place.parent});
}

// A token for a mount also changes the attributes of the directory that it is for.
Result<Located> locate_to_change(VersionedRows& rows, const At& at) {
  const Requester& who = rows.requester();
  DFS_VALUE(Located found, locate(rows, at, who));
  const bool reached = who.others != ForOthers::none || who.has_open(found.ino, kMayWrite);
  if (!reached || who.read_only) DFS_CHECK(check_changes(who, found.path));
  return found;
}

SetAttributes by_path(const ChangeInode& request, const std::string& path) {
  const GivenAttributes& given = request.given;
  return {.path = path,
          .set_mode = given.set_mode,
          .mode = request.mode,
          .set_owner = given.set_owner,
          .uid = given.uid,
          .set_group = given.set_group,
          .gid = given.gid,
          .set_acl = given.set_acl,
          .acl = given.acl,
          .set_default_acl = given.set_default_acl,
          .default_acl = given.default_acl,
          .set_modified = given.set_modified,
          .modified_ns = given.modified_ns,
          .set_xattrs = given.set_xattrs,
          .xattrs = given.xattrs,
          .of_link = true};
}

// A kernel does this before a write, in the name of the writer.
bool only_drops_set_id(uint32_t mode, const InodeRow& inode) {
  const uint32_t dropped = inode.mode ^ mode;
  return inode.type == FileType::file && dropped != 0 &&
         (dropped & ~(inode.mode & (kSetUid | kSetGid))) == 0;
}

// A change that a mount has held back must not undo the work of another client.
Result<void> check_not_overtaken(VersionedRows& rows, const ChangeInode& request,
                                 const Located& found) {
  if (request.seen.empty() || rows.level() < kServersLevel) return {};
  const SeenAttributes& seen = request.seen.front();
  const InodeInfo now = info_of(found.ino, found.inode);
  const bool has_rights = seen.mode == now.mode && seen.uid == now.uid && seen.gid == now.gid &&
                          seen.lists == checksum_of_lists(found.inode);
  const bool has_modified =
      seen.modified_ms == now.modified_ms && seen.modified_ns == now.modified_ns;
  const bool has_times = (!request.given.set_modified || has_modified) &&
                         (!request.set_accessed || seen.accessed_ns == now.accessed_ns);
  const bool were_replaced =
      seen.times_are_queued && std::abs(rows.time_ms() - seen.modified_ms) > kWriterClockMs / 4 * 3;
  if ((!request.sets_rights() || has_rights) && (!seen.with_times || were_replaced || has_times)) {
    return {};
  }
  const char* const why = "another client has meanwhile changed the attributes of";
  return because(reason::kOvertaken, error_at(Code::conflict, why, found.path));
}

}  // namespace

Result<InodesChanged> make_inode(VersionedRows& rows, const MakeInode& request) {
  DFS_CHECK(act_for(rows, request.as));
  if (!rows.knows_open_files()) return make_named(rows, request);
  DFS_VALUE(InodesChanged reply,
            request.nameless ? make_nameless(rows, request) : make_named(rows, request));
  if (request.type == FileType::directory && request.lease != LeaseKind::none) {
    DFS_VALUE(reply.leases, lease_new_directory(rows, request, reply.inodes.front().ino));
  }
  if (request.type != FileType::file) return reply;
  DFS_VALUE(reply.permit, make_permit(rows, rows.requester(), request.mount,
                                      reply.inodes.front().ino, kMayRead | kMayWrite));
  return reply;
}

Result<InodesChanged> add_name(VersionedRows& rows, const AddName& request) {
  DFS_CHECK(act_for(rows, request.as));
  const Requester& who = rows.requester();
  if (rows.knows_open_files()) {
    DFS_VALUE(const Located file, locate(rows, request.of, who));
    if (file.inode.links == 0) return add_first_name(rows, file, request.at);
  }
  DFS_VALUE(const Named known, taken_name(rows, request.of));
  if (known.place.is_directory()) {
    return error_at(Code::is_directory, "a directory has one name only", known.path);
  }
  const EntryRow& entry = *known.place.entry;
  DFS_VALUE(const InodeRow inode, rows.require<InodeRow>(keys::inode(entry.ino)));
  // As protected_hardlinks in proc(5): users must not pin the files of others.
  const bool shared = inode.type == FileType::file && (inode.mode & (kSetUid | kSetGid)) == 0 &&
                      may(who, inode, kMayRead | kMayWrite);
  if (!owns(who, inode) && !shared) {
    return not_allowed(who, inode, "may not make a hard link to", "owner", known.path);
  }
  DFS_VALUE(const Named added, free_name(rows, request.at, entry.type));
  DFS_CHECK(add_other_name(rows, known.place, added.place));
  rows.put(keys::entry(added.place.parent, added.place.name), entry);
  DFS_CHECK(touch_directory(rows, added.place.parent, 1, 0));
  rows.note("name-added", {{"path", added.path}, {"ino", std::to_string(entry.ino)}});
  return changed(rows, {entry.ino, added.place.parent});
}

Result<InodesChanged> remove_name(VersionedRows& rows, const RemoveName& request) {
  DFS_CHECK(act_for(rows, request.as));
  DFS_VALUE(const Named name, taken_name(rows, request.at));
  if (name.place.is_directory() != request.directory) {
    return request.directory ? error_at(Code::not_directory, "not a directory", name.path)
                             : error_at(Code::is_directory, "a directory", name.path);
  }
  DFS_CHECK(check_no_later_work(rows, name.place, name.path));
  DFS_CHECK(remove(rows, Remove{name.path}));
  return changed(rows, {name.place.entry->ino, name.place.parent});
}

Result<InodesChanged> move_name(VersionedRows& rows, const MoveName& request) {
  DFS_CHECK(act_for(rows, request.as));
  DFS_VALUE(const Named from, taken_name(rows, request.from));
  DFS_VALUE(const Named to, name_at(rows, request.to));
  DFS_CHECK(check_no_later_work(rows, from.place, from.path));
  DFS_CHECK(check_no_later_work(rows, to.place, to.path));
  if (request.exchange) {
    DFS_CHECK(exchange_names(rows, from.path, to.path));
  } else {
    DFS_CHECK(rename(rows, Rename{from.path, to.path, request.replace}));
  }
  std::vector<Ino> inos = {from.place.entry->ino};
  if (to.place.entry) inos.push_back(to.place.entry->ino);
  const bool moved = inos.size() == 1 || inos[0] != inos[1];
  if (request.whiteout && !request.exchange && moved && rows.knows_open_files()) {
    DFS_CHECK(make_named(rows, {request.from, {}, FileType::character_device, 0}));
  }
  inos.push_back(from.place.parent);
  if (to.place.parent != from.place.parent) inos.push_back(to.place.parent);
  DFS_VALUE(InodesChanged reply, changed(rows, inos));
  // The rows of the renamed inodes change later, in VersionedRows::settle().
  for (InodeInfo& info : reply.inodes) {
    const bool gone = info.links == 0 && rows.knows_open_files();
    if (moved && !gone) info.changed_ms = rows.time_ms();
  }
  return reply;
}

Result<InodesChanged> change_inode(VersionedRows& rows, const ChangeInode& request) {
  DFS_CHECK(act_for(rows, request.as));
  const Requester& who = rows.requester();
  DFS_VALUE(Located found, locate_to_change(rows, request.at));
  DFS_CHECK(check_not_overtaken(rows, request, found));
  InodeRow& inode = found.inode;
  // Each new name changes a directory. What the mount has seen tells more.
  if (inode.type != FileType::directory || request.seen.empty()) {
    DFS_CHECK(check_no_later_work(rows, inode, found.path));
  }
  SetAttributes change = by_path(request, found.path);
  const bool may_touch = owns(who, inode) || may(who, inode, kMayWrite);
  if (request.set_accessed) {
    const bool now = request.accessed_ns == kTimeOfChange;
    if (now ? !may_touch : !owns(who, inode)) {
      return not_allowed(who, inode, "may not set the time of", now ? "write" : "owner",
                         found.path);
    }
    inode.accessed_ns = now ? rows.stamp_ms() * 1'000'000 : request.accessed_ns;
  }
  const bool disarms = change.set_mode && may_write(who, found) && !owns(who, inode) &&
                       only_drops_set_id(change.mode, inode);
  if (disarms) {
    change.set_mode = false;
    inode.mode = change.mode;
  }
  if (may_touch || disarms) rows.put(keys::inode(found.ino), inode);
  DFS_CHECK(apply_attributes(rows, change, found));
  return changed(rows, {found.ino});
}

Result<InodesChanged> change_xattr(VersionedRows& rows, const ChangeXattr& request) {
  DFS_CHECK(act_for(rows, request.as));
  DFS_VALUE(const Located found, locate_to_change(rows, At{request.ino}));
  DFS_CHECK(check_no_later_work(rows, found.inode, found.path));
  DFS_CHECK(check_may_set_acl(rows, found.inode, request.xattr.name, found.path));
  DFS_CHECK(apply_xattr(rows, found, found.path, request.xattr, request.action));
  return changed(rows, {found.ino});
}

Result<InodesChanged> finish_version(VersionedRows& rows, const FinishVersion& request) {
  DFS_VALUE(Located file, locate_content(rows, request.file, rows.requester(), kMayRead));
  file.inode.unfinished = false;
  rows.amend(keys::inode(file.ino), file.inode);
  return changed(rows, {file.ino});
}

}  // namespace dfs
