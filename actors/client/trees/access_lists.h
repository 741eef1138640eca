// Edits the entry of one user or group in an access list (acl(5)).
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <vector>

#include "messages/attributes.h"

namespace dfs::trees {

using AccessList = std::vector<AclEntry>;

// A certain user or a certain group.
struct ShareTarget {
  AclTag tag = AclTag::user;
  uint32_t id = 0;
  bool is_group() const { return tag == AclTag::group; }
  bool has(const AclEntry& entry) const { return entry.tag == tag && entry.id == id; }
  auto operator<=>(const ShareTarget&) const = default;
};

// What the entry of the target gives, within the mask. An entry without rights shuts it out.
std::optional<uint32_t> rights_of_target(const AccessList& list, ShareTarget target);
std::optional<uint32_t> rights_of_user(const AccessList& list, uint32_t uid);

// The list with these rights for the target, or without an entry. An empty list stands for `mode`.
// Other users and groups keep their rights, even if the mask must grow.
AccessList with_target(AccessList list, uint32_t mode, ShareTarget target,
                       std::optional<uint32_t> rights);
AccessList with_user(AccessList list, uint32_t mode, uint32_t uid, std::optional<uint32_t> rights);

}  // namespace dfs::trees
