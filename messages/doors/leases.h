// The conversation "leases": a mount keeps other clients away from a tree, so that it can answer
// from its memory. The monitor answers. All of it needs feature level 6.
//
// A request that meets the lease of another client changes nothing. It fails as `busy` with reason
// "lease", and the leader recalls the lease with the news of RenewMount (mounts.h).
#pragma once

#include <string>
#include <vector>

#include "messages/feature_levels.h"
#include "messages/namespace.h"

namespace dfs {

using MountId = uint64_t;  // a session of a mount (mounts.h); 0: none

inline constexpr uint32_t kLeasesLevel = 6;
inline constexpr size_t kAllowanceOwnersMax = 32;
inline constexpr size_t kMountLeasesMax = 256;
inline constexpr size_t kClusterLeasesMax = 65'536;
inline constexpr size_t kLeaseDepthMax = 64;  // names from the root to the directory
// A mount trusts its leases this long after it has sent a renewal that the leader confirmed.
inline constexpr int64_t kLeaseTrustMs = 3500;
// The leader breaks a lease this long after the recall. The holder then gets none for a while.
inline constexpr int64_t kRecallMs = 4000;
inline constexpr int64_t kBarredMs = 600'000;

enum class LeaseKind : uint8_t {
  none = 0,
  read = 1,   // no other client changes the directory, or anything below it
  write = 2,  // no other client reads there either
  locks = 3,  // of a file: no other mount has a lock on it
};
const char* name_of(LeaseKind kind);

struct Lease {
  Ino ino = 0;
  LeaseKind kind = LeaseKind::none;
  LogIndex since = 0;  // the entry that granted it
  LogIndex stamp = 0;  // the entry that gave it this kind
  DFS_FIELDS(ino, kind, since, stamp)
};

// The heads' word that they will take the changes that a mount queues under a write lease. They
// have set the room aside. It covers only inodes without `has_rules`, and no directory with another
// pool. It ends with the write lease, or when the answer to a batch says so.
struct Allowance {
  // At any moment, the whole queue of the mount may add so much.
  uint64_t bytes = 0;
  uint64_t files = 0;
  std::vector<uint32_t> owners = {};  // of what grows
  bool any_owner = false;             // no user has a quota
  std::string pool = {};              // empty: the default pool
  DFS_FIELDS(bytes, files, owners, any_owner, pool)
};

// Who may pass a directory on the way to a lease.
struct WayRights {
  Ino ino = 0;
  uint32_t mode = 0;
  uint32_t uid = 0;
  uint32_t gid = 0;
  std::vector<AclEntry> acl = {};
  DFS_FIELDS(ino, mode, uid, gid, acl)
};

// The names and the rights on the way stay as they are while the lease lasts.
struct LeaseGrant {
  Lease lease;
  std::vector<CachedName> way = {};       // from the root; the last name is that of the directory
  std::vector<Allowance> allowance = {};  // one at most
  std::vector<WayRights> rights = {};     // for ForOthers::all, as far as the ticket reaches
  static constexpr size_t kFieldsWrittenAlways = 2;
  DFS_FIELDS(lease, way, allowance, rights)
};

std::string path_of_way(const std::vector<CachedName>& way);

struct LeaseGranted {
  LeaseGrant grant;
  DFS_MESSAGE(LeaseGranted, grant)
};
// Asks for a lease on a directory, or makes a read lease a write lease. It recalls nothing:
// `conflict` if other clients work there. The caller must be allowed to read the directory, and to
// write it for a write lease.
struct TakeLease {
  Ino ino = 0;
  Caller as = {};  // `as.holder` gets the lease
  LeaseKind kind = LeaseKind::read;
  bool queues = false;  // `conflict` unless a write lease gets an allowance that covers `owner`
  uint32_t owner = 0;   // only an administrator names another user than the caller
  using Reply = LeaseGranted;
  const char* invalid() const;
  DFS_MESSAGE(TakeLease, ino, as, kind, queues, owner)
};

struct LeaseView {
  MountId mount = 0;
  Ino ino = 0;
  std::string kind;  // "read" | "write" | "locks"
  std::string path;  // empty for a file without a name
  std::string host;
  std::string user;
  std::string directory;  // the mount point
  DFS_FIELDS(mount, ino, kind, path, host, user, directory)
};
struct LeaseList {
  std::vector<LeaseView> leases;
  bool more = false;  // ask again, after the last one
  DFS_MESSAGE(LeaseList, leases, more)
};
// Lists the leases at, above and below a path. It recalls none. Administrators see all leases,
// other users their own.
struct ListLeases {
  std::string path = "/";
  MountId after_mount = 0;
  Ino after_ino = 0;
  using Reply = LeaseList;
  const char* invalid() const { return bad_path(path); }
  DFS_MESSAGE(ListLeases, path, after_mount, after_ino)
};

}  // namespace dfs
