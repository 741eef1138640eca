// After a restore from the vault, a reader may ask for objects that no node has (../vault.md).
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/rows/rows.h"

namespace dfs {

// The objects of one answer.
class AbsentObjects {
 public:
  void note(ObjectId id, const ObjectRow& row);
  bool any() const { return has_lost_ || !in_vault_.empty(); }
  // An error with the reason kLost or kInVault, unless the nodes have them all.
  Result<void> check() const;

 private:
  bool has_lost_ = false;
  std::vector<ObjectId> in_vault_;
};

// Those of an error with the reason kInVault.
std::vector<ObjectId> objects_awaited_by(const Error& error);

}  // namespace dfs
