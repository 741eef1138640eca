// The kernel above a mount: its caches, and the programs that call.
#pragma once

#include <unistd.h>

#include <string>
#include <vector>

#include "broker/task.h"
#include "messages/doors/slices.h"

namespace dfs::mount {

inline const auto kPageBytes = static_cast<uint64_t>(::getpagesize());
inline uint64_t page_of(uint64_t offset) {
  return offset / kPageBytes * kPageBytes;
}

// The kernel's number for an inode: the number in the cluster, and a generation in the top 16 bits.
// Each node has its own pages. So a file gets a new generation when a put replaces its content
// while programs read the old one.
using Node = uint64_t;
inline constexpr int kGenerationShift = 48;
constexpr Ino ino_in(Node node) {
  return node & ((Node{1} << kGenerationShift) - 1);
}
constexpr Node next_generation(Node node) {
  return node + (Node{1} << kGenerationShift);
}

// The program that calls. `pid` is the number of its thread.
struct Who {
  Caller as = {};
  uint32_t pid = 0;
  uint64_t call = 0;  // the kernel's number for it, which stays when a successor repeats it
};

// What a request of the kernel does not tell of the system call behind it.
enum class SystemCall : uint8_t {
  unknown,
  not_repeated,   // after ESTALE: bind(2), and calls of the kernel's NFS server
  makes_name,     // mkdir(2), mknod(2), symlink(2) or link(2), for the name in question
  seeks_version,  // stat(2) of a name in .snapshots/.by-time of the directory in question
  close,
  by_path,  // chmod(2), stat(2) and their relatives, but not fchmod(2) or fstat(2)
  chdir,    // by path too
  fchdir,
  chown,  // by path too
  fchown,
  fstatfs,
  rename,
  write_append,     // pwritev2(2) with RWF_APPEND
  write_no_append,  // with RWF_NOAPPEND
  other,
};

enum class CallEffect : uint8_t {
  unknown,
  looks,  // stat(2) and its relatives: the program holds nothing afterwards
  reads,  // it changes nothing, but the program may hold the inode afterwards
  may_change,
};

// What a request of the kernel does not tell of the rights of its caller.
struct Credentials {
  bool is_known = false;
  std::vector<uint32_t> groups = {};
  // By its capabilities, over the files of one owner.
  bool acts_as_owner = false;
  bool passes_modes = false;
};

// A name, and the names of the directories above it, from the inside out.
using Trail = std::vector<std::string>;

// The flows that change a cache may wait for requests to this mount. They must run to their end, so
// a call starts them with MountCommon::wait_at_most().
class Kernel {
 public:
  virtual ~Kernel() = default;
  virtual void drop_attributes(Node node) = 0;
  // The attributes too. The kernel first writes dirty pages to the mount. Length 0: to the end.
  virtual Task<void> drop_pages(Node node, FileRange range) = 0;
  // The same while a writer waits for it. Other drops may wait for that writer.
  virtual Task<void> drop_appended(Node node, FileRange range) = 0;
  // Raises the size that the kernel has. It changes no byte.
  virtual Task<void> grow(Node node, uint64_t size) = 0;
  // The kernel looks these names up again before their next use.
  virtual Task<void> expire_names(std::vector<CachedName> names) = 0;
  // The kernel forgets the name and those below it, unless programs hold them.
  virtual Task<void> drop_name(CachedName name) = 0;
  // The next readdir(3) from the start reaches the mount. This runs in the background.
  virtual void drop_listing(Ino directory) = 0;

  // `trail`: of the name that the thread looks up.
  virtual Task<SystemCall> call_of(uint32_t pid, Trail trail = {}) = 0;
  // For a write. `may_be_async`: its thread need not wait for it.
  virtual Task<SystemCall> write_of(uint32_t /*pid*/, bool /*may_be_async*/) {
    co_return SystemCall::other;
  }
  virtual std::vector<uint32_t> groups_of(uint32_t pid) = 0;
  // `uid` is that of the request.
  virtual Credentials credentials_of(uint32_t /*pid*/, uint32_t /*uid*/, uint32_t /*owner*/) {
    return {};
  }

  // False: expire_names() acts as drop_name(). That detaches a mount on the name, and an open file
  // looks deleted in /proc.
  bool can_expire_names = true;
};

}  // namespace dfs::mount
