// Gives the groups that a rebuild or a restore has found on the nodes a row and a pool.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "actors/monitor/rows/cluster_view.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "messages/rebuild.h"

namespace dfs {

// For one command. A scan does not see what that command has written, so this remembers it.
class FoundPools {
 public:
  FoundPools(VersionedRows& rows, const ImportGroups& request, Recovery kind)
      : rows_(rows), request_(request), restores_(kind == Recovery::restore) {}

  Result<void> begin();
  // The pool of the group, which exists afterwards with its whole band. `invalid` if the group has
  // another shape already, or if the cluster has no room for it; then nothing has changed.
  Result<PoolRow> place(const FoundGroup& found);

 private:
  Result<void> prepare_default_pool();
  Result<void> check_band_is_free(const FoundGroup& found);
  Result<PoolRow> pool_named(const std::string& name, const FoundGroup& found);

  VersionedRows& rows_;
  const ImportGroups& request_;
  const bool restores_;
  size_t groups_ = 0;  // of the cluster
  PoolId next_pool_ = 0;
  std::map<PoolId, std::string> names_;
  bool has_used_key_ = false;
};

}  // namespace dfs
