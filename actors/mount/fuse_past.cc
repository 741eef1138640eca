// The kernel's calls about the past. Each one stands in front of its twin for the present.
#include <unistd.h>

#include <tuple>

#include "actors/mount/fuse_call.h"
#include "actors/mount/status/mount_status.h"
#include "actors/mount/status/mounted_moment.h"

namespace dfs::mount {

namespace {

fuse_lowlevel_ops& present_calls() {
  static fuse_lowlevel_ops calls{};
  return calls;
}

bool is_past(const FuseCall& call) {
  return call.device.past.has(call.node);
}

Answered look_up_past(FuseCall call, std::string name) {
  PastTree& past = call.device.past;
  const Who who = call.who();
  const auto view = DFS_AWAIT(!is_past(call) ? past.hidden.look_up(who, call.ino)
                              : name == "."  ? past.attributes(who, call.node)
                              : name == ".." ? past.look_up_parent(who, call.node)
                                             : past.look_up(who, call.node, name));
  co_return call.answer_entry(view);
}

Answered get_past_attributes(FuseCall call, fuse_file_info*) {
  const Result<InodeView> view = DFS_AWAIT(call.device.past.attributes(call.who(), call.node));
  if (view) co_return call.answer_attributes(*view);
  const std::optional<InodeView> open = call.device.past_handles.attributes_of_open(call.node);
  co_return open ? call.answer_attributes(*open) : view.error();
}

// The kernel asks for the attributes of a directory before it refuses to search it. An error here
// takes the place of its EACCES.
Answered get_attributes_for_samba(FuseCall call, fuse_file_info*) {
  DFS_AWAIT_VALUE(const InodeView view, call.system.attributes(call.who(), call.node));
  const bool in_vain = DFS_AWAIT(call.device.past.hidden.seeks_in_vain(call.who(), view.info));
  co_return in_vain ? posix_error(ENOENT) : call.answer_attributes(view);
}

void get_any_attributes(fuse_req_t request, fuse_ino_t node, fuse_file_info* file) {
  const FuseCall call(request, node);
  if (is_past(call)) return call.start("getattr", get_past_attributes(call, file));
  const auto pid = static_cast<uint32_t>(fuse_req_ctx(request)->pid);
  if (file == nullptr && call.device.past.hidden.reads_versions(pid) && !call.system.is_away()) {
    return call.start("getattr", get_attributes_for_samba(call, file));
  }
  present_calls().getattr(request, node, file);
}

// After ESTALE, the kernel repeats the call, which then reaches the real directory.
Answered make_hidden_real(FuseCall call) {
  DFS_AWAIT_OK(call.device.past.hidden.make_real(call.who(), call.node));
  co_return posix_error(ESTALE);
}

// The argument of the operation at `kTarget` is the node that it changes.
template <auto kOperation, size_t kTarget = 0>
void yield_hidden_to(fuse_lowlevel_ops& operations) {
  operations.*kOperation = [](fuse_req_t request, auto... rest) {
    const FuseCall call(request, std::get<kTarget>(std::tie(rest...)));
    if (!is_past(call)) return (present_calls().*kOperation)(request, rest...);
    call.start("mkdir", make_hidden_real(call));
  };
}

Answered check_past_access(FuseCall call, int rights) {
  const auto allowed = DFS_AWAIT(call.device.past.check_access(call.who(), call.node, rights & 7));
  co_return call.answer(allowed);
}

Answered read_past_link(FuseCall call) {
  DFS_AWAIT_VALUE(const InodeView view, call.device.past.attributes(call.who(), call.node));
  co_return sent(fuse_reply_readlink(call.request, view.info.target.c_str()));
}

Answered get_past_room(FuseCall call) {
  if (call.device.past.is_whole_mount()) co_return call.answer_room({});
  DFS_AWAIT_VALUE(const RoomReply room, call.system.room(call.who(), call.system.root()));
  co_return call.answer_room(room);
}

// df(1) opens the root, also while the cluster is away. Each read of it checks the rights. The
// cached name of a snapshot may belong to another one by now.
Answered open_past_directory(FuseCall call, fuse_file_info*) {
  const bool asks = !call.device.serves_all_users || !call.device.past.is_whole_mount();
  if (asks && call.node != call.system.root()) {
    DFS_AWAIT_OK(call.device.past.check_access(call.who(), call.node, R_OK));
  }
  fuse_file_info opened{};
  opened.fh = call.id;
  co_return sent(fuse_reply_open(call.request, &opened));
}

Answered read_past_directory(FuseCall call, size_t size, off_t position, fuse_file_info* file) {
  const std::shared_ptr<PastListing> listing = call.device.past_handles.listing(file->fh);
  // Samba ends a listing at ".." if the snapshot lacks the directory above. POSIX needs no dots.
  constexpr off_t kAfterDots = 2;
  if (call.device.past.is_top_by_time(call.node)) position = std::max(position, kAfterDots);
  DirectoryAnswer answer(call, size, position);
  DFS_AWAIT_VALUE(const auto entries,
                  listing->read(call.device.past, call.who(), call.node, answer.first_entry()));
  answer.add_dots(call.node, call.node);
  for (const PastEntry& entry : entries) {
    if (!answer.has_room_for(entry.name)) break;
    answer.add(entry.name, {entry.view.node, entry.view.info.type},
               entry.has_attributes ? std::optional(entry.view) : std::nullopt);
  }
  co_return answer.send();
}

Answered get_past_xattr(FuseCall call, std::string name, size_t size) {
  if (name == kMomentXattr)
    co_return call.answer_value(encode(call.system.common().settings.at), size);
  DFS_AWAIT_VALUE(const std::string value, call.device.past.get_xattr(call.who(), call.node, name));
  co_return call.answer_value(value, size);
}

Answered list_past_xattrs(FuseCall call, size_t size) {
  DFS_AWAIT_VALUE(const std::string names, call.device.past.list_xattrs(call.who(), call.node));
  co_return call.answer_value(names, size);
}

Answered open_past_file(FuseCall call, fuse_file_info* file) {
  const OpenMode mode = open_mode_of(file->flags);
  DFS_AWAIT_OK(call.device.past_handles.open_file(call.id, call.who(), call.node, mode));
  fuse_file_info opened{};
  opened.fh = call.id;
  co_return sent(fuse_reply_open(call.request, &opened));
}

Answered read_past_bytes(FuseCall call, size_t size, off_t offset, fuse_file_info* file) {
  const std::shared_ptr<PastFile> open = call.device.past_handles.file(file->fh);
  const FileRange range{static_cast<uint64_t>(offset), size};
  DFS_AWAIT_VALUE(std::vector<Payload> pieces, open->read(range));
  co_return call.answer_bytes(std::move(pieces));
}

Answered seek_in_past(FuseCall call, off_t offset, int whence, fuse_file_info* file) {
  const std::shared_ptr<PastFile> open = call.device.past_handles.file(file->fh);
  DFS_AWAIT_VALUE(const uint64_t found,
                  open->seek(static_cast<uint64_t>(offset), whence == SEEK_DATA));
  co_return sent(fuse_reply_lseek(call.request, static_cast<off_t>(found)));
}

Answered test_past_lock(FuseCall call, fuse_file_info*, struct flock*) {
  struct flock none {};
  none.l_type = F_UNLCK;
  co_return sent(fuse_reply_lock(call.request, &none));
}

Answered release_past(FuseCall call, fuse_file_info* file) {
  call.device.past_handles.release(file->fh);
  call.device.directories.erase(file->fh);  // of a real .snapshots that has gone again
  co_return call.answer({});
}

bool is_for_past(const FuseCall& call, const char* name) {
  return is_past(call) || call.device.past.hidden.is(name);
}

// The mount itself answers these two.
bool is_of_past(const FuseCall& call, std::string_view xattr, size_t) {
  return is_past(call) && xattr != kStatusXattr && xattr != kDrainXattr;
}

// `flow` serves the operation `name` of libfuse where `applies` holds for the call and its
// arguments.
#define DFS_PAST_CALL_IF(operations, name, applies, flow)                     \
  (operations).name = [](fuse_req_t request, fuse_ino_t node, auto... rest) { \
    const FuseCall call(request, node);                                       \
    if (!(applies)) return present_calls().name(request, node, rest...);      \
    call.start(#name, flow(call, rest...));                                   \
  }
#define DFS_PAST_CALL(operations, name, flow) \
  DFS_PAST_CALL_IF(operations, name, is_past(call), flow)

}  // namespace

void add_past_calls(fuse_lowlevel_ops& operations) {
  present_calls() = operations;
  DFS_PAST_CALL_IF(operations, lookup, is_for_past(call, rest...), look_up_past);
  DFS_PAST_CALL_IF(operations, getxattr, is_of_past(call, rest...), get_past_xattr);
  DFS_PAST_CALL(operations, access, check_past_access);
  DFS_PAST_CALL(operations, readlink, read_past_link);
  DFS_PAST_CALL(operations, statfs, get_past_room);
  DFS_PAST_CALL(operations, opendir, open_past_directory);
  DFS_PAST_CALL(operations, readdirplus, read_past_directory);
  DFS_PAST_CALL(operations, releasedir, release_past);
  DFS_PAST_CALL(operations, listxattr, list_past_xattrs);
  DFS_PAST_CALL(operations, open, open_past_file);
  DFS_PAST_CALL(operations, read, read_past_bytes);
  DFS_PAST_CALL(operations, lseek, seek_in_past);
  DFS_PAST_CALL(operations, getlk, test_past_lock);
  DFS_PAST_CALL(operations, release, release_past);
  operations.getattr = get_any_attributes;
  yield_hidden_to<&fuse_lowlevel_ops::setattr>(operations);
  yield_hidden_to<&fuse_lowlevel_ops::setxattr>(operations);
  yield_hidden_to<&fuse_lowlevel_ops::create>(operations);
  yield_hidden_to<&fuse_lowlevel_ops::mknod>(operations);
  yield_hidden_to<&fuse_lowlevel_ops::mkdir>(operations);
  yield_hidden_to<&fuse_lowlevel_ops::symlink, 1>(operations);
  yield_hidden_to<&fuse_lowlevel_ops::link, 1>(operations);
  yield_hidden_to<&fuse_lowlevel_ops::rename, 2>(operations);
}

// The argument of a rename begins with the new directory, and that of a listing with its handle.
void FuseDevice::pass_to_real_directory(std::span<char> message) const {
  auto& header = *reinterpret_cast<fuse_in_header*>(message.data());
  auto* const first = reinterpret_cast<uint64_t*>(&header + 1);
  const auto pass = [&](uint64_t& node) {
    if (const Ino real = past.hidden.real_one(node); real != 0) node = real;
  };
  if (header.opcode == FUSE_RENAME || header.opcode == FUSE_RENAME2) pass(*first);
  if (!past.may_become_real(header.nodeid) || header.opcode == FUSE_FORGET) return;
  const bool lists = header.opcode == FUSE_READDIRPLUS || header.opcode == FUSE_RELEASEDIR;
  if (!lists || directories.contains(*first)) pass(header.nodeid);
}

// Nobody writes in the past, so each lock is granted. After EXDEV, the kernel copies a range
// itself.
std::optional<int> FuseDevice::plain_answer_in_past(std::span<const char> message) const {
  const auto& header = *reinterpret_cast<const fuse_in_header*>(message.data());
  const bool is_there = past.has(header.nodeid);
  const auto is_fixed = [&](Node node) { return past.has(node) && !past.may_become_real(node); };
  // The requests to rename and to link both begin with the other node.
  const auto other = [&] {
    uint64_t node = 0;
    std::memcpy(&node, &message[sizeof header], sizeof node);
    return node;
  };
  const auto when = [](bool holds, int error) {
    return holds ? std::optional(error) : std::nullopt;
  };
  switch (header.opcode) {
    case FUSE_SETATTR:
    case FUSE_SETXATTR:
    case FUSE_CREATE:
    case FUSE_MKNOD:
    case FUSE_MKDIR:
    case FUSE_SYMLINK:
      return when(is_fixed(header.nodeid), EROFS);
    case FUSE_REMOVEXATTR:
    case FUSE_UNLINK:
    case FUSE_RMDIR:
      return when(is_there, EROFS);
    case FUSE_RENAME:
    case FUSE_RENAME2:
      return when(is_there || is_fixed(other()), EROFS);
    case FUSE_LINK:
      return is_fixed(header.nodeid) ? EROFS : when(past.has(other()), EXDEV);
    case FUSE_COPY_FILE_RANGE:
      return when(is_there, EXDEV);
    case FUSE_FLUSH:
    case FUSE_FSYNC:
    case FUSE_FSYNCDIR:
    case FUSE_SETLK:
    case FUSE_SETLKW:
      return when(is_there, 0);
    default:
      return std::nullopt;
  }
}

}  // namespace dfs::mount
