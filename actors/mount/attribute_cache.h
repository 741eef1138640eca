// What the heads last said of the inodes that were used lately. The kernel names inodes by their
// numbers in the cluster, so the mount may forget any of them at any time.
#pragma once

#include <optional>
#include <unordered_map>
#include <vector>

#include "broker/bus.h"
#include "messages/namespace.h"

namespace dfs::mount {

// Of an answer: the state of the log that it tells, and when the question left.
struct AsOf {
  LogIndex index = 0;
  Instant asked;
};

// An answer of then has expired. The clock may begin at the start of the machine.
inline constexpr Instant kLongAgo = Instant() - std::chrono::years(10);

inline AsOf as_of(const Freshness& freshness, Instant asked) {
  return {freshness.applied, asked - std::chrono::milliseconds(freshness.stale_ms)};
}

// What the kernel may have of a file that is not open.
struct KeptPages {
  uint64_t node = 0;             // 0: the number of the inode
  uint64_t version = 0;          // of its pages; 0: not known
  uint64_t read_until = 0;       // it has read no page behind this
  std::optional<uint64_t> size;  // it believes no smaller size
};

struct KnownInode {
  InodeInfo info;
  AsOf as_of;
  KeptPages kept = {};
  std::optional<Instant> rights_changed = {};  // when an answer last had other rights
};

class AttributeCache {
 public:
  static constexpr size_t kInodesMax = 64 * 1024;

  // An answer that was overtaken changes nothing. Both results are good until the next call.
  KnownInode& learn(const InodeInfo& info, AsOf as_of);
  KnownInode* find(Ino ino);
  std::vector<Ino> all() const;
  void keep_always(Ino ino) { kept_ = ino; }

 private:
  // When the young half is full, the old half is dropped.
  std::unordered_map<Ino, KnownInode> young_;
  std::unordered_map<Ino, KnownInode> old_;
  Ino kept_ = 0;
};

}  // namespace dfs::mount
