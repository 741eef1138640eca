// Edits the entry of one user in an access list (acl(5)).
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "messages/attributes.h"

namespace dfs::trees {

using AccessList = std::vector<AclEntry>;

// What the entry of `uid` gives, within the mask. An entry without rights shuts the user out.
std::optional<uint32_t> rights_of_user(const AccessList& list, uint32_t uid);

// The list with these rights for `uid`, or without an entry. An empty list stands for `mode`.
// Other users and groups keep their rights, even if the mask must grow.
AccessList with_user(AccessList list, uint32_t mode, uint32_t uid, std::optional<uint32_t> rights);

}  // namespace dfs::trees
