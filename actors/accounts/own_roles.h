// Tells the log which roles this head has from its flags or its file. So the keys of such a role
// stay ended too, after a leader has run without it.
#pragma once

#include "actors/accounts/account_part.h"
#include "actors/accounts/machine/role_stamps.h"

namespace dfs::lock {

class OwnRoles : private AccountPart {
 public:
  // The settings must not have the stored roles yet.
  explicit OwnRoles(const AccountContext& context);

  // Returns true if the log has them. Else it writes them.
  bool note();
  // Refuses a request for a key while the log lacks them, because that key might end at once.
  bool holds_back(const Envelope& envelope);
  void reset() { noting_ = false; }

 private:
  RoleDigests roles_;
  bool noting_ = false;
};

}  // namespace dfs::lock
