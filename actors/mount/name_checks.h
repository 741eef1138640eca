// Makes a call by path act on what the path names now.
//
// The request carries the cached names that may have led to its inode, and the heads check them. If
// one leads elsewhere, the call fails with ESTALE. The kernel then looks up the whole path again,
// and repeats the call once. That second try must not fail for the same name: it may begin at a
// descriptor or at the working directory, and so never pass that name.
#pragma once

#include <map>

#include "actors/mount/common.h"
#include "actors/mount/kernel_names.h"

namespace dfs::mount {

// What a call works on.
struct Subjects {
  Ino inode = 0;               // by any of its names; 0: none
  std::vector<At> names = {};  // in directories that the kernel has locked for the call
  // The kernel sends the same request for chmod(2) and fchmod(2), and does not repeat the second.
  bool maybe_by_descriptor = false;
  bool likely_open = false;  // it decides if the mount cannot see the system call
};

bool names_are_outdated(const Error& error);

class NameChecks {
 public:
  NameChecks(MountCommon& common, KernelNames& names) : common_(common), names_(names) {}

  std::vector<CachedName> way_of(uint32_t pid, const Subjects& subjects) const;
  // The heads have refused the names `sent` with `error`. Returns ESTALE, or the names with which
  // to ask again.
  Task<Result<std::vector<CachedName>>> judge(uint32_t pid, Subjects subjects,
                                              std::vector<CachedName> sent, Error error);
  // The same for the look-up at the end of `trail`. `known`: the kernel had the name in its cache.
  Task<Result<std::vector<CachedName>>> judge_look_up(uint32_t pid, Ino subject, Trail trail,
                                                      bool known, LookUp request, Error error);
  // The thread has looked this name up. In a second try, its path passes no other name of the
  // inode.
  void looked_up(uint32_t pid, const CachedName& name);
  // Waits until the kernel has lost the names of the inode that the heads no longer check for this
  // thread. Its next call could follow one. The present call must not hold a directory.
  Task<void> expire_spared(uint32_t pid, Ino ino);
  // The thread has found a directory under this name. The kernel may have it under another one.
  Task<void> make_way_for(uint32_t pid, CachedName name);
  bool tries_again(uint32_t pid) const { return trying_again_.contains(pid); }
  // The same, but it notices a rename after a second try that ended without a request.
  Task<bool> surely_tries_again(uint32_t pid);
  void call_ended(uint32_t pid) { trying_again_.erase(pid); }
  // A removal or a rename with this name fails with ENOENT.
  void note_missing(const At& at);
  // The kernel looks up each name of the inode again before it uses it.
  Task<void> expire_names_of(Ino ino);

 private:
  Task<Result<std::vector<CachedName>>> refuse(uint32_t pid, SystemCall call, Subjects subjects,
                                               std::vector<CachedName> outdated);
  Task<void> expire(CachedName name);

  MountCommon& common_;
  KernelNames& names_;
  struct Refusal {
    Instant when;
    SystemCall call = SystemCall::unknown;
  };
  std::map<uint32_t, Refusal> trying_again_;  // threads, since their ESTALE
};

}  // namespace dfs::mount
