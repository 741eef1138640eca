// One look at the mount's memory, for one caller. It finds inodes and checks rights as the heads
// would. It only ever says yes: when anything is unknown or forbidden, the heads must answer.
#pragma once

#include <optional>
#include <variant>

#include "actors/mount/heads/held_leases.h"
#include "messages/doors/rights.h"

namespace dfs::mount {

// The name by which the kernel knows an inode. It may be out of date.
using NameOf = std::function<std::optional<NameIn>(Ino)>;

// What the parts of the mount's memory share.
struct Memory {
  Bus& bus;
  MountSession& session;
  TreeCache& tree;
  HeldLeases& leases;
  ChangeQueue& queue;
  NameOf name_of = {};
};

// What the mount could load, and then answer after all.
struct Lack {
  enum class Kind : uint8_t { inode, page, small_files, room, stream };
  Kind kind = Kind::inode;
  Ino ino = 0;
  std::string name = {};  // of an inode: it is this entry of the directory `ino`
  uint32_t owner = 0;     // of room
  auto operator<=>(const Lack&) const = default;
};

// The fields of an inode that messages/doors/rights.h needs.
struct Attributes : InodeInfo {
  std::vector<AclEntry> acl = {};
  std::vector<AclEntry> default_acl = {};
};

class Inquiry {
 public:
  // Each inode that it finds must be under a lease of this kind.
  Inquiry(Memory& memory, const Caller& as, LeaseKind kind);
  // Without a caller: no rights count.
  explicit Inquiry(Memory& memory);

  Memory& memory() const { return memory_; }
  const Requester& who() const { return who_; }
  HeldLease& lease() const { return *lease_; }  // of the inode that was found last

  // Null, or nothing: memory cannot tell.
  CachedInode* inode(Ino ino);
  CachedInode* directory(Ino ino, uint32_t rights);
  // 0: the directory has no such name.
  std::optional<Ino> entry(CachedInode& directory, const std::string& name);
  bool knows_all_names(CachedInode& directory);
  // The names that the caller's kernel has followed are right, and so are its claims.
  bool confirms(const Caller& as);

  bool may(CachedInode& inode, uint32_t rights);
  bool admits(HeldLease& lease);
  const InodeLists* lists_of(CachedInode& inode);
  std::optional<Attributes> attributes_of(CachedInode& inode);
  std::string path_of(const CachedInode& inode) const;
  // The directories above the inode, the nearest first.
  std::vector<Ino> way_of(const CachedInode& inode) const;

  void lack(Lack what);  // the first one counts
  const std::optional<Lack>& lacks() const { return lacks_; }

 private:
  HeldLease* lease_of(CachedInode& inode, LeaseKind kind);
  HeldLease* climb(CachedInode& from, const NameIn* name, LeaseKind kind);
  void seek(Ino ino);
  bool may_list(CachedInode& directory);
  bool confirms(const CachedName& cached);
  bool confirms(const Caller& as, const Claim& claim);
  std::optional<Attributes> rights_of(Ino ino);

  Memory& memory_;
  const LeaseKind kind_;
  Requester who_;
  bool is_known_ = true;  // the heads would act for `who_`
  HeldLease* lease_ = nullptr;
  std::optional<Lack> lacks_;
};

}  // namespace dfs::mount
