// What a version of the heads understands has a number, its feature level. An entry of a kind that
// came with a level is written only when all heads have it.
//
// Each release has one level, with a name. All that is new in a release asks for that level.
#pragma once

#include <cstdint>

namespace dfs {

// Release 0.1.0.
inline constexpr uint32_t kFilesLevel = 1;

// Release 0.2.0: users and locks in the log of the monitors (from 2 on); mounts, slices, hard
// links, S3 and shared links.
inline constexpr uint32_t kDoorsLevel = 3;

// Release 0.3.0: erasure-coded pools, classes of disks, and moves between pools. It also brought
// the steps below. No release has one of their numbers, but stored logs and programs name them.
// 4: open permits, cached names, nameless new files, whiteouts, and the mark of a put.
// 5: the archive, and the commands that an operator needs after a loss.
// 6: leases and batches of mounts. 7: the documents of buckets, and what follows from them.
// 8: invitations, groups with names, log-ins by LDAP and OpenID Connect, the index of sharing.
// 9: packs, and the joined changes of a gateway.
inline constexpr uint32_t kCodesLevel = 10;

// Commit 908af0d7: jobs that keep all copies, the ages of keys, restores that find what has moved,
// allowances of mounts, leases that stop the leader's own commands, people and principals by id,
// tags and grants that end with their content, wrapped keys of packs, and stored settings.
inline constexpr uint32_t kServersLevel = 11;

// Release 0.5.0: the last writer of inodes, fences, whole moments, far uids beside pods, nodes
// that compare after each start, fewer copies of a pool, and the change of keys.
inline constexpr uint32_t kFencingLevel = 12;

// These programs: heads that compare their tables, files that follow the pool of their directory,
// and restores that prove their result.
inline constexpr uint32_t kSafeDefaultsLevel = 13;

inline constexpr uint32_t kFeatureLevel = kSafeDefaultsLevel;

}  // namespace dfs
