#include "actors/client/trees/access_lists.h"

#include <algorithm>
#include <tuple>

namespace dfs::trees {

namespace {

uint32_t mask_of(const AccessList& list) {
  for (const AclEntry& entry : list) {
    if (entry.tag == AclTag::mask) return entry.rights;
  }
  return 7;
}

}  // namespace

std::optional<uint32_t> rights_of_user(const AccessList& list, uint32_t uid) {
  return rights_of_target(list, {AclTag::user, uid});
}

std::optional<uint32_t> rights_of_target(const AccessList& list, ShareTarget target) {
  for (const AclEntry& entry : list) {
    if (target.has(entry)) return entry.rights & mask_of(list);
  }
  return std::nullopt;
}

AccessList with_user(AccessList list, uint32_t mode, uint32_t uid, std::optional<uint32_t> rights) {
  return with_target(std::move(list), mode, {AclTag::user, uid}, rights);
}

AccessList with_target(AccessList list, uint32_t mode, ShareTarget target,
                       std::optional<uint32_t> rights) {
  if (list.empty()) {
    list = {{AclTag::owner, 0, mode >> 6 & 7},
            {AclTag::owning_group, 0, mode >> 3 & 7},
            {AclTag::others, 0, mode & 7}};
  }
  const uint32_t old_mask = mask_of(list);
  std::erase_if(
      list, [&](const AclEntry& entry) { return entry.tag == AclTag::mask || target.has(entry); });
  uint32_t mask = rights.value_or(0);
  for (AclEntry& entry : list) {
    if (entry.tag == AclTag::owner || entry.tag == AclTag::others) continue;
    entry.rights &= old_mask;
    mask |= entry.rights;
  }
  if (rights) list.push_back({target.tag, target.id, *rights});
  if (list.size() > 3) list.push_back({AclTag::mask, 0, mask});
  std::sort(list.begin(), list.end(), [](const AclEntry& a, const AclEntry& b) {
    return std::tie(a.tag, a.id) < std::tie(b.tag, b.id);
  });
  return list;
}

}  // namespace dfs::trees
