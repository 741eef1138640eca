#include "actors/mount/system_calls.h"

#include <fcntl.h>
#include <sys/syscall.h>
#include <sys/uio.h>

namespace dfs::mount {

namespace {

// The headers of Debian 12 do not have these yet. They are the same on all processors.
constexpr long kFchmodat2 = 452;
constexpr long kSetxattrat = 463;
constexpr long kRemovexattrat = 466;
constexpr uint64_t kNoAppend = 0x20;

CallEffect effect_of_open(uint64_t flags) {
  return (flags & (O_CREAT | O_TRUNC)) == 0 ? CallEffect::reads : CallEffect::may_change;
}

}  // namespace

std::optional<PathArguments> paths_of(long number) {
  switch (number) {
#ifdef SYS_mkdir
    case SYS_mkdir:
    case SYS_mknod:
      return PathArguments{0};
    case SYS_symlink:
      return PathArguments{1};
    case SYS_link:
      return PathArguments{1, 0};
#endif
    case SYS_mkdirat:
    case SYS_mknodat:
      return PathArguments{1, {}, true};
    case SYS_symlinkat:
      return PathArguments{2, {}, true};
    case SYS_linkat:
      return PathArguments{3, 1, true};
    default:
      return std::nullopt;
  }
}

std::optional<PathArguments> paths_if_free(long number, const Arguments& arguments) {
  const auto if_creates = [&](PathArguments paths) {
    return (arguments[paths.made + 1] & O_CREAT) != 0 ? std::optional(paths) : std::nullopt;
  };
  switch (number) {
#ifdef SYS_open
    case SYS_open:
      return if_creates({0});
    case SYS_creat:
      return PathArguments{0};
    case SYS_rename:
      return PathArguments{1, 0};
#endif
    case SYS_openat:
      return if_creates({1, {}, true});
#ifdef SYS_renameat
    case SYS_renameat:
#endif
    case SYS_renameat2:
      return PathArguments{3, 1, true};
    default:
      return std::nullopt;
  }
}

SystemCall kind_of(long number, const Arguments& arguments) {
  switch (number) {
    case SYS_close:
      return SystemCall::close;
    case SYS_fstatfs:
      return SystemCall::fstatfs;
#ifdef SYS_rename
    case SYS_rename:
#endif
#ifdef SYS_renameat
    case SYS_renameat:
#endif
    case SYS_renameat2:
      return SystemCall::rename;
    case SYS_bind:
      return SystemCall::not_repeated;
    case SYS_pwritev2:
      if ((arguments[5] & RWF_APPEND) != 0) return SystemCall::write_append;
      return (arguments[5] & kNoAppend) != 0 ? SystemCall::write_no_append : SystemCall::other;
#ifdef SYS_chown
    case SYS_chown:
    case SYS_lchown:
#endif
    case SYS_fchownat:
      return SystemCall::chown;
    case SYS_fchown:
      return SystemCall::fchown;
    case SYS_chdir:
    case SYS_chroot:
      return SystemCall::chdir;
    case SYS_fchdir:
      return SystemCall::fchdir;
#ifdef SYS_chmod
    case SYS_access:
    case SYS_chmod:
    case SYS_lstat:
    case SYS_stat:
    case SYS_utime:
    case SYS_utimes:
#endif
    case SYS_faccessat:
    case SYS_faccessat2:
    case SYS_fchmodat:
    case SYS_lremovexattr:
    case SYS_lsetxattr:
    case SYS_removexattr:
    case SYS_setxattr:
    case SYS_truncate:
    case kFchmodat2:
      return SystemCall::by_path;
    case SYS_newfstatat:  // fstat(3) calls these with an empty path
      return (arguments[3] & AT_EMPTY_PATH) == 0 ? SystemCall::by_path : SystemCall::other;
    case SYS_statx:
      return (arguments[2] & AT_EMPTY_PATH) == 0 ? SystemCall::by_path : SystemCall::other;
    case SYS_utimensat:  // without a path these work on a descriptor
    case kSetxattrat:
    case kRemovexattrat:
      return arguments[1] != 0 ? SystemCall::by_path : SystemCall::other;
    default:
      return SystemCall::other;
  }
}

CallEffect effect_of(long number, const Arguments& arguments) {
  switch (number) {
#ifdef SYS_stat
    case SYS_access:
    case SYS_lstat:
    case SYS_readlink:
    case SYS_stat:
#endif
    case SYS_faccessat:
    case SYS_faccessat2:
    case SYS_fstat:
    case SYS_fstatfs:
    case SYS_getxattr:
    case SYS_lgetxattr:
    case SYS_listxattr:
    case SYS_llistxattr:
    case SYS_newfstatat:
    case SYS_readlinkat:
    case SYS_statfs:
    case SYS_statx:
    case SYS_umount2:
      return CallEffect::looks;
#ifdef SYS_open
    case SYS_open:
      return effect_of_open(arguments[1]);
#endif
    case SYS_openat:
      return effect_of_open(arguments[2]);
    case SYS_chdir:
    case SYS_close:
    case SYS_execve:
    case SYS_fcntl:
    case SYS_fdatasync:
    case SYS_flock:
    case SYS_fsync:
    case SYS_getdents64:
    case SYS_lseek:
    case SYS_pread64:
    case SYS_preadv:
    case SYS_read:
    case SYS_readv:
      return CallEffect::reads;
    default:
      return CallEffect::may_change;
  }
}

}  // namespace dfs::mount
