// What the heads last said of the inodes that were used lately. The kernel names inodes by their
// numbers in the cluster, so the mount may forget any of them at any time.
#pragma once

#include <string_view>
#include <unordered_map>

#include "broker/bus.h"
#include "messages/namespace.h"

namespace dfs::mount {

// Of an answer: the state of the log that it tells, and when the question left.
struct AsOf {
  LogIndex index = 0;
  Instant asked;
};

struct KnownInode {
  InodeInfo info;
  AsOf as_of;
  Ino parent = 0;  // where the kernel found it last; 0: not known
  size_t name_hash = 0;
  uint64_t cached_version = 0;  // of the pages that the kernel has of a closed file

  void set_name(Ino directory, std::string_view name);
  bool has_name(Ino directory, std::string_view name) const;
};

class AttributeCache {
 public:
  static constexpr size_t kInodesMax = 64 * 1024;

  // An answer that was overtaken changes nothing. Both results are good until the next call.
  KnownInode& learn(const InodeInfo& info, AsOf as_of);
  KnownInode* find(Ino ino);
  void keep_always(Ino ino) { kept_ = ino; }

 private:
  // When the young half is full, the old half is dropped.
  std::unordered_map<Ino, KnownInode> young_;
  std::unordered_map<Ino, KnownInode> old_;
  Ino kept_ = 0;
};

}  // namespace dfs::mount
