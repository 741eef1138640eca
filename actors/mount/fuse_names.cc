// The kernel's calls about names, attributes and directories.
#include <sys/sysmacros.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>

#include "actors/client/local_attributes.h"
#include "actors/mount/fuse_call.h"
#include "actors/mount/processes.h"
#include "actors/mount/status/mount_status.h"

namespace dfs::mount {

namespace {

constexpr int64_t kNsPerSecond = 1'000'000'000;
constexpr int64_t kNsPerMillisecond = 1'000'000;
constexpr unsigned kStatfsBlockBytes = 4096;
constexpr blksize_t kBestCallBytes = 128 * 1024;

timespec timespec_of(int64_t ms, int64_t ns) {
  const int64_t rest = ms % 1000 * kNsPerMillisecond + ns % kNsPerSecond;
  const int64_t borrowed = rest < 0 ? 1 : 0;
  return {ms / 1000 + ns / kNsPerSecond - borrowed, rest + borrowed * kNsPerSecond};
}

// Times outside of the years 1678 to 2262 become the nearest one inside.
int64_t ns_of(const timespec& time, bool now) {
  constexpr int64_t kSecondsMax = INT64_MAX / kNsPerSecond - 1;
  if (now) return kTimeOfChange;
  return std::clamp<int64_t>(time.tv_sec, -kSecondsMax, kSecondsMax) * kNsPerSecond + time.tv_nsec;
}

double seconds_of(Duration time) {
  return std::chrono::duration<double>(time).count();
}

// Without attributes, the kernel asks the mount before a program enters a directory.
Duration attributes_last(const FuseCall& call, const InodeView& view) {
  const std::optional<ChangeFollower>& follower = call.device.follower;
  return follower && follower->is_early(view.info.ino) ? Duration::zero() : view.lasts;
}

// Other calls that ask for attributes may hold a lock that an echo needs.
Task<void> enter_after_echoes(FuseCall call, SystemCall if_unknown) {
  const auto pid = static_cast<uint32_t>(fuse_req_ctx(call.request)->pid);
  SystemCall behind = DFS_AWAIT(call.device.call_of(pid, {}));
  if (behind == SystemCall::unknown) behind = if_unknown;
  if (behind != SystemCall::chdir && behind != SystemCall::fchdir) co_return;
  DFS_AWAIT(call.device.follower->await_echoes_above(call.ino));
}

bool is_before_echoes(const FuseCall& call) {
  return call.device.follower && call.system.kernel_names().is_directory(call.ino) &&
         call.device.follower->is_within_early(call.ino);
}

// After chdir(2) or an open, a program would go on to change things in that directory.
Task<void> offer_last_answer(FuseCall call, std::string name) {
  const auto pid = static_cast<uint32_t>(fuse_req_ctx(call.request)->pid);
  const CallEffect effect = DFS_AWAIT(call.device.effect_of(pid));
  if (effect != CallEffect::looks) co_return;
  call.device.calls.set_stand_in(call.id, [call, name] {
    const std::optional<InodeView> last = call.system.last_look_up(call.ino, name);
    return last && call.answer_entry(*last).ok();
  });
  call.device.calls.look_soon();
}

// The kernel asks for "." and ".." only to open a file handle, as an NFS server does.
Answered look_up(FuseCall call, std::string name) {
  const bool by_handle = name == "." || name == "..";
  call.device.calls.set_stand_in(call.id, [call, name, is_offered = false]() mutable {
    if (is_offered || !call.system.last_named(call.ino, name)) return false;
    is_offered = true;
    call.device.calls.add_flow(call.id, offer_last_answer(call, name));
    return false;
  });
  const auto view =
      DFS_AWAIT(by_handle ? call.system.look_up_node(call.who(), call.node, name != ".")
                          : call.system.look_up(call.who(), call.ino, name));
  co_return call.answer_entry(view);
}

// The kernel's fuse_statx_out.
struct StatxAnswer {
  uint64_t valid_seconds = 0;
  uint32_t valid_ns = 0;
  uint32_t flags = 0;
  std::array<uint64_t, 2> spare = {};
  struct statx attributes = {};
};

StatxAnswer statx_answer(const struct stat& basic, int64_t created_ms, Duration lasts) {
  const int64_t lasts_ns = std::chrono::nanoseconds(lasts).count();
  StatxAnswer answer{static_cast<uint64_t>(lasts_ns / kNsPerSecond),
                     static_cast<uint32_t>(lasts_ns % kNsPerSecond)};
  const auto set = [](statx_timestamp& told, const timespec& time) {
    told.tv_sec = time.tv_sec;
    told.tv_nsec = static_cast<uint32_t>(time.tv_nsec);
  };
  struct statx& told = answer.attributes;
  told.stx_mask = STATX_BASIC_STATS | (created_ms != 0 ? STATX_BTIME : 0);
  told.stx_blksize = static_cast<uint32_t>(basic.st_blksize);
  told.stx_nlink = static_cast<uint32_t>(basic.st_nlink);
  told.stx_uid = basic.st_uid;
  told.stx_gid = basic.st_gid;
  told.stx_mode = static_cast<uint16_t>(basic.st_mode);
  told.stx_ino = basic.st_ino;
  told.stx_size = static_cast<uint64_t>(basic.st_size);
  told.stx_blocks = static_cast<uint64_t>(basic.st_blocks);
  told.stx_rdev_major = major(basic.st_rdev);
  told.stx_rdev_minor = minor(basic.st_rdev);
  set(told.stx_atime, basic.st_atim);
  set(told.stx_mtime, basic.st_mtim);
  set(told.stx_ctime, basic.st_ctim);
  set(told.stx_btime, timespec_of(created_ms, 0));
  return answer;
}

void forget_node(fuse_req_t request, fuse_ino_t node, uint64_t answers) {
  const FuseCall call(request, node);
  call.system.forget(call.node, answers);
  fuse_reply_none(request);
}

Answered get_attributes(FuseCall call, fuse_file_info* file) {
  if (file != nullptr && call.handle(file).is_stale()) co_return posix_error(ESTALE);
  call.device.calls.set_stand_in(call.id, [call] {
    const std::optional<InodeView> last = call.system.last_attributes(call.ino);
    return last && call.answer_attributes(*last).ok();
  });
  const bool for_read = file != nullptr;
  if (is_before_echoes(call)) DFS_AWAIT(enter_after_echoes(call, SystemCall::other));
  DFS_AWAIT_VALUE(const InodeView view,
                  call.system.settled_attributes(call.who(), call.node, for_read));
  co_return call.answer_attributes(view);
}

ChangeInode change_of(const FuseCall& call, const struct stat& wanted, int fields) {
  const auto has = [&](int field) { return (fields & field) != 0; };
  ChangeInode change{{call.ino}, call.who().as, {}, wanted.st_mode & 07777};
  GivenAttributes& given = change.given;
  given.set_mode = has(FUSE_SET_ATTR_MODE);
  given.set_owner = has(FUSE_SET_ATTR_UID);
  given.uid = call.system.uids(wanted.st_uid);
  given.set_group = has(FUSE_SET_ATTR_GID);
  given.gid = call.system.gids(wanted.st_gid);
  given.set_modified = has(FUSE_SET_ATTR_MTIME) && !has(FUSE_SET_ATTR_SIZE);  // which sets it
  given.modified_ns = ns_of(wanted.st_mtim, has(FUSE_SET_ATTR_MTIME_NOW));
  change.set_accessed = has(FUSE_SET_ATTR_ATIME);
  change.accessed_ns = ns_of(wanted.st_atim, has(FUSE_SET_ATTR_ATIME_NOW));
  return change;
}

Answered set_attributes(FuseCall call, struct stat* wanted, int fields, fuse_file_info* file) {
  const ChangeInode change = change_of(call, *wanted, fields);
  const auto size = static_cast<uint64_t>(wanted->st_size);
  FileHandle* const handle = file != nullptr ? &call.handle(file) : nullptr;
  const bool drops_set_id = (call.argument<fuse_setattr_in>().valid & FATTR_KILL_SUIDGID) != 0;
  if (drops_set_id) {
    DFS_AWAIT_OK(call.system.drop_set_id(call.who(), call.ino));
  } else if ((fields & ~FUSE_SET_ATTR_CTIME) == 0) {
    DFS_AWAIT_OK(call.system.prepare_empty_change(call.who(), call.ino));
  }
  const bool resizes = (fields & FUSE_SET_ATTR_SIZE) != 0;
  if (resizes) {
    DFS_AWAIT_OK(handle ? handle->edit(Edit::resize, {size, 0}, call.id)
                        : call.system.truncate(call.who(), call.node, size));
  }
  if (!resizes || change.given.set_mode) DFS_AWAIT_OK(call.system.change(call.who(), change));
  // The answer may show bits that another machine has just set.
  if (drops_set_id && !change.given.set_mode) {
    DFS_AWAIT_OK(call.system.drop_set_id(call.who(), call.ino, CallStep::set_id_again));
  }
  DFS_AWAIT_VALUE(const InodeView view, call.system.attributes(call.who(), call.node));
  co_return call.answer_attributes(view);
}

Answered check_access(FuseCall call, int rights) {
  if (is_before_echoes(call)) DFS_AWAIT(enter_after_echoes(call, SystemCall::chdir));
  const auto allowed = DFS_AWAIT(call.system.check_access(call.who(), call.ino, rights & 7));
  co_return call.answer(allowed);
}

Answered read_link(FuseCall call) {
  DFS_AWAIT_VALUE(const InodeView view, call.system.attributes(call.who(), call.ino));
  co_return sent(fuse_reply_readlink(call.request, view.info.target.c_str()));
}

Answered make(FuseCall call, const char* name, mode_t mode, dev_t device, const char* target = "") {
  const MakeInode request{call.at(name),
                          call.who().as,
                          type_in_mode(mode),
                          mode & 07777,
                          fuse_req_ctx(call.request)->umask,
                          device,
                          target};
  const auto view = DFS_AWAIT(call.system.make(call.who(), request));
  co_return call.answer_entry(view);
}

Answered make_directory(FuseCall call, const char* name, mode_t mode) {
  return make(call, name, S_IFDIR | mode, 0);
}

Answered add_name(FuseCall call, fuse_ino_t directory, const char* name) {
  const At at = FuseCall(call.request, directory).at(name);
  const auto view = DFS_AWAIT(call.system.link(call.who(), call.ino, at));
  co_return call.answer_entry(view);
}

template <bool kDirectory>
Answered remove_name(FuseCall call, const char* name) {
  const auto removed = DFS_AWAIT(call.system.remove(call.who(), call.at(name), kDirectory));
  co_return call.answer(removed);
}

Answered move_name(FuseCall call, const char* name, fuse_ino_t directory, const char* new_name,
                   unsigned flags) {
  constexpr unsigned kKnown = RENAME_NOREPLACE | RENAME_EXCHANGE | RENAME_WHITEOUT;
  if ((flags & ~kKnown) != 0) co_return posix_error(EINVAL);
  const MoveName request{call.at(name),
                         FuseCall(call.request, directory).at(new_name),
                         call.who().as,
                         (flags & RENAME_NOREPLACE) == 0,
                         (flags & RENAME_EXCHANGE) != 0,
                         (flags & RENAME_WHITEOUT) != 0};
  const auto moved = DFS_AWAIT(call.system.move(call.who(), request));
  co_return call.answer(moved);
}

Answered get_room(FuseCall call) {
  DFS_AWAIT_VALUE(const RoomReply room, call.system.room(call.who(), call.ino));
  co_return call.answer_room(room);
}

Answered open_directory(FuseCall call, fuse_file_info*) {
  DFS_AWAIT_VALUE(auto reader, call.system.open_directory(call.who(), call.ino));
  fuse_file_info opened{};
  opened.fh = call.id;
  opened.cache_readdir = reader->fills_kernel();
  opened.keep_cache = reader->kernel_keeps;
  reader->keep(opened.fh);
  call.device.directories[opened.fh] = std::move(reader);
  co_return sent(fuse_reply_open(call.request, &opened));
}

Answered read_directory(FuseCall call, size_t size, off_t position, fuse_file_info* file) {
  DirectoryReader* const reader = call.device.directories.at(file->fh).get();
  DirectoryAnswer answer(call, size, position);
  DFS_AWAIT_VALUE(const auto entries, reader->read(answer.first_entry()));
  answer.add_dots(call.ino, call.system.parent_of(call.ino));
  for (const ListEntry& entry : entries) {
    if (!answer.has_room_for(entry.name)) break;
    answer.add(entry.name, entry.info, call.system.view_of(call.ino, reader->page(), entry));
  }
  co_return answer.send();
}

Answered sync_directory(FuseCall call, int, fuse_file_info*) {
  const Result<void> synced = DFS_AWAIT(call.system.sync_directory(call.ino));
  co_return call.answer(synced);
}

void release_directory(fuse_req_t request, fuse_ino_t node, fuse_file_info* file) {
  FuseCall(request, node).device.directories.erase(file->fh);
  fuse_reply_err(request, 0);
}

bool is_of_mounter(const FuseCall& call) {
  const uid_t uid = fuse_req_ctx(call.request)->uid;
  return uid == 0 || uid == ::geteuid();
}

Answered get_xattr(FuseCall call, std::string name, size_t size) {
  if (name == kDrainXattr && is_of_mounter(call)) {
    call.system.drain();
    if (call.device.follower) call.device.follower->pause();
  }
  if (name == kStatusXattr || name == kDrainXattr)
    co_return call.answer_value(call.device.status(), size);
  // The kernel asks for the access list of each directory in a path.
  call.device.calls.set_stand_in(call.id, [call] {
    const std::optional<InodeView> last = call.system.last_attributes(call.ino);
    const bool has_none = last && !last->info.has_acl && !last->info.has_xattrs;
    if (has_none) fuse_reply_err(call.request, ENODATA);
    return has_none;
  });
  DFS_AWAIT_VALUE(const std::string value, call.system.get_xattr(call.who(), call.ino, name));
  co_return call.answer_value(value, size);
}

Answered list_xattrs(FuseCall call, size_t size) {
  DFS_AWAIT_VALUE(const std::string names, call.system.list_xattrs(call.who(), call.ino));
  co_return call.answer_value(names, size);
}

Answered change_xattr(FuseCall call, Xattr xattr, XattrAction action) {
  Who who = call.who();
  if (xattr.name == kResumeXattr) {
    if (!is_of_mounter(call)) co_return posix_error(EPERM);
    call.system.common().heads.losses.resume();
    co_return call.answer({});
  }
  if (who.as.uid != 0) who.as.groups = groups_of_program(who.pid);
  const auto changed = DFS_AWAIT(call.system.set_xattr(who, {call.ino, who.as, xattr, action}));
  co_return call.answer(changed);
}

Answered set_xattr(FuseCall call, const char* name, const char* value, size_t size, int flags) {
  XattrAction action = XattrAction::set;
  if ((flags & XATTR_CREATE) != 0) action = XattrAction::create;
  if ((flags & XATTR_REPLACE) != 0) action = XattrAction::replace;
  return change_xattr(call, {name, Blob{std::string(value, size)}}, action);
}

Answered remove_xattr(FuseCall call, const char* name) {
  return change_xattr(call, {name, {}}, XattrAction::remove);
}

}  // namespace

struct stat FuseCall::stat_of(const InodeInfo& info) const {
  struct stat told {};
  told.st_ino = info.ino;
  told.st_mode = mode_of_type(info.type) | info.mode;
  told.st_nlink = info.links;
  told.st_uid = system.uids(info.uid);
  told.st_gid = system.gids(info.gid);
  told.st_rdev = info.device;
  told.st_size = static_cast<off_t>(info.size);
  told.st_blksize = kBestCallBytes;
  told.st_blocks = static_cast<blkcnt_t>((info.size - info.holes + 511) / 512);
  told.st_atim = timespec_of(0, info.accessed_ns);
  told.st_mtim = timespec_of(info.modified_ms, info.modified_ns);
  told.st_ctim = timespec_of(info.changed_ms, 0);
  return told;
}

fuse_entry_param FuseCall::entry_of(const InodeView& view) const {
  struct stat attributes = stat_of(view.info);
  attributes.st_ino = view.node;  // so tail -F notices a new generation
  return {device.id_of(view.node), 0, attributes, seconds_of(attributes_last(*this, view)),
          seconds_of(view.name_lasts)};
}

Result<void> FuseCall::answer_entry(const Result<InodeView>& view) const {
  if (!view) return view.error();
  const fuse_entry_param entry = entry_of(*view);
  return sent(fuse_reply_entry(request, &entry));
}

Result<void> FuseCall::answer_attributes(const InodeView& view) const {
  struct stat attributes = stat_of(view.info);
  attributes.st_ino = node;
  const Duration lasts = attributes_last(*this, view);
  if (is_statx) {
    const StatxAnswer answer = statx_answer(attributes, view.info.created_ms, lasts);
    return sent(fuse_reply_buf(request, reinterpret_cast<const char*>(&answer), sizeof answer));
  }
  return sent(fuse_reply_attr(request, &attributes, seconds_of(lasts)));
}

Result<void> FuseCall::answer_room(const RoomReply& room) const {
  struct statvfs told {};
  told.f_bsize = told.f_frsize = kStatfsBlockBytes;
  told.f_blocks = room.bytes / kStatfsBlockBytes;
  told.f_bfree = told.f_bavail = room.bytes_free / kStatfsBlockBytes;
  told.f_files = room.files;
  told.f_ffree = room.files_free;
  told.f_namemax = kNameBytesMax;
  return sent(fuse_reply_statfs(request, &told));
}

Result<void> FuseCall::answer_value(const std::string& value, size_t size) const {
  if (size == 0) return sent(fuse_reply_xattr(request, value.size()));
  if (size < value.size()) return posix_error(ERANGE);
  return sent(fuse_reply_buf(request, value.data(), value.size()));
}

void DirectoryAnswer::add_dots(Ino own, Ino parent) {
  if (position_ == 0) add(".", {own, FileType::directory}, {});
  if (position_ == 1) add("..", {parent, FileType::directory}, {});
}

bool DirectoryAnswer::has_room_for(const std::string& name) const {
  return fuse_add_direntry_plus(call_.request, nullptr, 0, name.c_str(), nullptr, 0) <=
         size_ - used_;
}

void DirectoryAnswer::add(const std::string& name, const InodeInfo& info,
                          const std::optional<InodeView>& view) {
  buffer_.resize(size_);
  fuse_entry_param entry = view ? call_.entry_of(*view) : fuse_entry_param{};
  if (!view) entry.attr = call_.stat_of(info);
  used_ += fuse_add_direntry_plus(call_.request, &buffer_[used_], size_ - used_, name.c_str(),
                                  &entry, ++position_);
}

Result<void> DirectoryAnswer::send() const {
  return sent(fuse_reply_buf(call_.request, buffer_.data(), used_));
}

void add_name_calls(fuse_lowlevel_ops& operations) {
  DFS_FUSE_CALL(operations, lookup, look_up);
  DFS_FUSE_CALL(operations, getattr, get_attributes);
  DFS_FUSE_CALL(operations, setattr, set_attributes);
  DFS_FUSE_CALL(operations, access, check_access);
  DFS_FUSE_CALL(operations, readlink, read_link);
  DFS_FUSE_CALL(operations, mknod, make);
  DFS_FUSE_CALL(operations, mkdir, make_directory);
  DFS_FUSE_CALL(operations, link, add_name);
  DFS_FUSE_CALL(operations, unlink, remove_name<false>);
  DFS_FUSE_CALL(operations, rmdir, remove_name<true>);
  DFS_FUSE_CALL(operations, rename, move_name);
  DFS_FUSE_CALL(operations, statfs, get_room);
  DFS_FUSE_CALL(operations, opendir, open_directory);
  DFS_FUSE_CALL(operations, readdirplus, read_directory);
  DFS_FUSE_CALL(operations, fsyncdir, sync_directory);
  DFS_FUSE_CALL(operations, getxattr, get_xattr);
  DFS_FUSE_CALL(operations, listxattr, list_xattrs);
  DFS_FUSE_CALL(operations, setxattr, set_xattr);
  DFS_FUSE_CALL(operations, removexattr, remove_xattr);
  operations.forget = forget_node;
  operations.releasedir = release_directory;
  operations.symlink = [](fuse_req_t request, const char* target, fuse_ino_t node,
                          const char* name) {
    const FuseCall call(request, node);
    call.start("symlink", make(call, name, S_IFLNK | 0777, 0, target));
  };
}

}  // namespace dfs::mount
