// The conversation "inodes": the namespace as a kernel asks for it. The monitor answers.
//
// A request begins at an inode, so it still works after a rename. The heads also check the way from
// the root to that inode: to know a number gives no right. `not_found` with cause `reason` "stale"
// means that the inode has no name any more; KeepFile (mounts.h) keeps a file usable then. All
// other errors are those of namespace.h.
#pragma once

#include <initializer_list>
#include <string>
#include <vector>

#include "messages/doors/leases.h"
#include "messages/links.h"
#include "messages/namespace.h"
#include "messages/xattrs.h"

namespace dfs {

inline constexpr uint64_t kHardLinksMax = 65'000;       // names of one file
inline constexpr size_t kDeepPathBytesMax = 16 * 1024;  // from the root to an inode

// For invalid(): the first of the reasons that is not nullptr.
const char* first_reason(std::initializer_list<const char*> reasons);
bool is_stale(const Error& error);

// A path that begins at an inode, as for openat(2). "/" is the inode itself.
struct At {
  Ino in = kRootIno;
  std::string path = "/";
  const char* invalid() const { return bad_path(path); }
  DFS_FIELDS(in, path)
};

// lstat(2), and access(2) if `rights` are given.
struct LookUp {
  At at;
  Caller as = {};
  uint32_t rights = 0;  // read 4, write 2, execute 1
  MountId mount = 0;    // the caller opens it in this session: the reply has a permit for `rights`
  bool lists = false;   // not sent: a mount that answers from memory needs the access lists too
  using Reply = StatReply;
  const char* invalid() const { return first_reason({at.invalid(), as.invalid()}); }
  DFS_MESSAGE(LookUp, at, as, rights, mount)
};

// Like List.
struct ReadDirectory {
  Ino ino = 0;
  Caller as = {};
  std::string after = {};
  uint32_t limit = kListEntriesMax;
  bool sparse = false;
  using Reply = ListReply;
  const char* invalid() const;
  DFS_MESSAGE(ReadDirectory, ino, as, after, limit, sparse)
};

// All extended attributes that the caller may read.
struct ReadXattrs {
  Ino ino = 0;
  Caller as = {};
  using Reply = XattrList;
  const char* invalid() const { return as.invalid(); }
  DFS_MESSAGE(ReadXattrs, ino, as)
};

// Bytes of content: the space of the nodes divided by the pool's copies, or the tightest quota.
struct RoomReply {
  uint64_t bytes = 0;
  uint64_t bytes_free = 0;
  uint64_t files = 0;
  uint64_t files_free = 0;
  DFS_MESSAGE(RoomReply, bytes, bytes_free, files, files_free)
};
// statfs(2).
struct GetRoom {
  Ino ino = kRootIno;
  Caller as = {};
  using Reply = RoomReply;
  const char* invalid() const { return as.invalid(); }
  DFS_MESSAGE(GetRoom, ino, as)
};

// The inodes that a change touched, as they are after it. The subject of the request is the first,
// and directories follow. Of an inode that lost its last name it tells only `ino`, and `links` 0.
struct InodesChanged {
  std::vector<InodeInfo> inodes;
  Receipt receipt;
  OpenPermit permit = {};               // for a MakeInode that names a mount
  std::vector<LeaseGrant> leases = {};  // one, if a MakeInode got it
  const char* invalid() const { return inodes.empty() ? "no inode is named" : nullptr; }
  DFS_MESSAGE(InodesChanged, inodes, receipt, permit, leases)
};

// Makes an empty file, a directory, a symbolic link, a fifo, a socket or a device node. Only
// administrators make device nodes, but for the character device 0:0. `exists` if the name is
// taken.
struct MakeInode {
  At at;
  Caller as = {};
  FileType type = FileType::file;
  uint32_t mode = 0644;
  uint32_t umask = 0;
  uint64_t device = 0;      // as makedev(3) on Linux
  std::string target = {};  // of a symbolic link
  bool unfinished = false;  // of a file: the first commit amends this version (slices.h)
  MountId mount = 0;        // the caller opens the file in this session: the reply has a permit
  bool nameless = false;    // O_TMPFILE: `at` is a directory, and the session keeps the file
  LeaseKind lease = LeaseKind::none;  // on the new directory, for `as.holder`, if that is possible
  using Reply = InodesChanged;
  const char* invalid() const;
  DFS_MESSAGE(MakeInode, at, as, type, mode, umask, device, target, unfinished, mount, nameless,
              lease)
};

// link(2). The caller must own the file, or have the rights to read and write it. `too_large` with
// reason "links" above kHardLinksMax names. It also gives a nameless new file its first name.
struct AddName {
  At of;
  At at;
  Caller as = {};
  using Reply = InodesChanged;
  const char* invalid() const { return first_reason({of.invalid(), at.invalid(), as.invalid()}); }
  DFS_MESSAGE(AddName, of, at, as)
};

// unlink(2), or rmdir(2).
struct RemoveName {
  At at;
  Caller as = {};
  bool directory = false;
  using Reply = InodesChanged;
  const char* invalid() const { return first_reason({at.invalid(), as.invalid()}); }
  DFS_MESSAGE(RemoveName, at, as, directory)
};

// renameat2(2).
struct MoveName {
  At from;
  At to;
  Caller as = {};
  bool replace = true;
  bool exchange = false;  // both exist, and swap their names
  bool whiteout = false;  // the character device 0:0 takes the old name, for overlayfs
  using Reply = InodesChanged;
  const char* invalid() const { return first_reason({from.invalid(), to.invalid(), as.invalid()}); }
  DFS_MESSAGE(MoveName, from, to, as, replace, exchange, whiteout)
};

// What an inode had when a mount accepted a change of its attributes.
struct SeenAttributes {
  uint32_t mode = 0;
  uint32_t uid = 0;
  uint32_t gid = 0;
  uint32_t lists = 0;  // checksum_of_lists() in rights.h
  bool with_times = false;
  int64_t modified_ms = 0;
  uint32_t modified_ns = 0;
  int64_t accessed_ns = 0;
  // Queued changes have made these times. The log gives its own time to a change that is very late.
  bool times_are_queued = false;
  DFS_FIELDS(mode, uid, gid, lists, with_times, modified_ms, modified_ns, accessed_ns,
             times_are_queued)
};

// chmod(2), chown(2), utimensat(2) and access lists. It always sets the time of the last change.
struct ChangeInode {
  At at;
  Caller as = {};
  GivenAttributes given = {};
  uint32_t mode = 0;  // with given.set_mode
  bool set_accessed = false;
  int64_t accessed_ns = 0;  // since 1970, or kTimeOfChange
  // One at most, of a change that a mount has held back; from feature level 11 on. `conflict` with
  // reason "overtaken" if the change would undo what another client has done since.
  std::vector<SeenAttributes> seen = {};
  using Reply = InodesChanged;
  bool sets_rights() const {
    return given.set_mode || given.set_owner || given.set_group || given.set_acl ||
           given.set_default_acl;
  }
  const char* invalid() const;
  DFS_MESSAGE(ChangeInode, at, as, given, mode, set_accessed, accessed_ns, seen)
};

enum class XattrAction : uint8_t { set = 1, create = 2, replace = 3, remove = 4 };

// setxattr(2) and removexattr(2). Errors: `exists`, and `not_found` with cause `xattr`.
struct ChangeXattr {
  Ino ino = 0;
  Caller as = {};
  Xattr xattr = {};
  XattrAction action = XattrAction::set;
  using Reply = InodesChanged;
  const char* invalid() const;
  DFS_MESSAGE(ChangeXattr, ino, as, xattr, action)
};

}  // namespace dfs
