// For whom a mount asks, and what that program relies on.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "messages/ids.h"
#include "messages/message.h"

namespace dfs {

// For which local users the holder of a ticket may ask. Administrators may ask for all.
enum class ForOthers : uint8_t {
  none = 0,
  all = 1,       // the machine may act as root, so its kernel and its claims decide
  not_root = 2,  // root becomes nobody, and the heads check each caller's rights too
};

inline constexpr size_t kCallerGroupsMax = 1024;
inline constexpr size_t kCachedNamesMax = 256;
inline constexpr size_t kClaimsMax = 4;
inline constexpr size_t kPermitProofBytes = 16;

// The heads' word that a caller has opened an inode. With it, the caller keeps these rights when
// the inode gets another mode, owner or place. It ends with the session of the mount, and it
// replaces no ticket.
struct OpenPermit {
  uint64_t mount = 0;  // 0: no permit
  Ino ino = 0;
  uint32_t rights = 0;  // read 4, write 2
  Blob proof = {};
  DFS_FIELDS(mount, ino, rights, proof)
};

// A name that a kernel has in its cache.
struct CachedName {
  Ino directory = 0;
  std::string name = {};
  Ino ino = 0;
  bool operator==(const CachedName&) const = default;
  DFS_FIELDS(directory, name, ino)
};

// The mount that sends a request. Its own leases are not in the way (doors/leases.h), unless it
// took them in a later epoch. A mount begins a new epoch when it cannot tell what became of a
// change.
struct LeaseHolder {
  uint64_t mount = 0;  // 0: none
  uint64_t epoch = 0;
  DFS_FIELDS(mount, epoch)
};

// Where and when a mount has accepted a change. The change is *late* once that session has ended.
// A late change fails as `conflict` with reason "late" if another client has changed its subject
// after the log entry `heard`, or if the cluster was restored since.
struct ChangeOrigin {
  uint64_t writer = 0;   // the first session of the mount; 0: the change has no origin
  uint64_t session = 0;  // 0: the mount itself calls the change late
  LogIndex heard = 0;
  uint64_t incarnation = 0;
  static constexpr size_t kFieldsWrittenAlways = 0;
  DFS_FIELDS(writer, session, heard, incarnation)
};

enum class Deed : uint8_t {
  use = 1,       // the caller has the rights `bits`: read 4, write 2, execute 1
  own = 2,       // the caller is the owner
  touch = 3,     // the caller is the owner, or may write
  take = 4,      // the caller may remove or replace `name` in this directory
  set_mode = 5,  // the caller is the owner, or the mode `bits` only drops set-id bits
};
// A kernel has allowed this by the attributes in its cache, which may be old.
struct Claim {
  Deed deed = Deed::use;
  Ino ino = 0;
  uint32_t bits = 0;
  std::string name = {};
  DFS_FIELDS(deed, ino, bits, name)
};

// A local user. Without `named`, the user of the ticket asks.
struct Caller {
  bool named = false;
  uint32_t uid = 0;
  uint32_t gid = 0;
  std::vector<uint32_t> groups = {};  // besides gid; for ForOthers::not_root, and for claims
  bool checked = false;               // the kernel has not checked the rights, so the heads do
  OpenPermit permit = {};
  // The caller's path may have led through these names. If some lead elsewhere now, the request
  // fails as `conflict` with reason "names". The cause `names` has their positions: "0 3".
  std::vector<CachedName> cached = {};
  LeaseHolder holder = {};
  // For ForOthers::all, from feature level 11 on. If the present attributes contradict a claim, the
  // request fails as `denied` with reason "claim". The causes `ino` and `owner` name that inode.
  std::vector<Claim> claims = {};
  // The caller may search the directories of `cached`. Else the cause `names` has their positions.
  bool claims_way = false;
  // The mount cannot tell the groups. A claim then holds if any groups would make it true.
  bool groups_unknown = false;
  // Of a change, from feature level 12 on. With it, the session of `holder` must live. Else the
  // request fails as `fenced` with reason "session".
  ChangeOrigin origin = {};
  const char* invalid() const;
  static constexpr size_t kFieldsWrittenAlways = 8;
  DFS_FIELDS(named, uid, gid, groups, checked, permit, cached, holder, claims, claims_way,
             groups_unknown, origin)
};

}  // namespace dfs
