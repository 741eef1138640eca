// The kernel of a mount for all users checks rights by the attributes in its cache. Another machine
// may have changed those. So each change and each open tells the heads which rights it needs
// (Claim in messages/caller.h). They check these by the present attributes, and so does memory
// under a lease.
//
// A request of the kernel has neither the groups nor the capabilities of its caller. The mount
// reads them only after a refusal, and then tries again.
#pragma once

#include <map>

#include "actors/mount/common.h"
#include "actors/mount/kernel_names.h"

namespace dfs::mount {

class Claims {
 public:
  Claims(MountCommon& common, const KernelNames& names) : common_(common), names_(names) {}

  // These do nothing for root, and where the heads check all rights anyway.
  void add(Caller& as, Claim claim) const;
  void add_to(LookUp& request) const;
  void add_to(ReadSlices& request) const;
  void add_to(MakeInode& request) const;
  void add_to(AddName& request) const;
  void add_to(RemoveName& request) const;
  void add_to(MoveName& request) const;
  void add_to(ChangeInode& request) const;
  void add_to(ChangeXattr& request) const;

  // True if the mount knows that the caller is no member of the group, and has no capability.
  bool is_outside_group(uint32_t pid, const Caller& as, uint32_t gid, uint32_t owner) const;
  bool are_needed(const Caller& as) const;

  // True if the caller has more rights than the request told; `as` then has them. Else a refusal
  // of the way becomes one of old names (name_checks.h), so that the kernel walks the path again.
  bool deserves_retry(uint32_t pid, Caller& as, Error& error);

 private:
  static constexpr size_t kUsersMax = 1024;

  bool kernel_had_present_rights(Error& refusal) const;

  MountCommon& common_;
  const KernelNames& names_;
  // By uid, as they were read last. They can only add to a yes of the kernel.
  std::map<uint32_t, std::vector<uint32_t>> groups_;
};

}  // namespace dfs::mount
