#include "messages/snapshots.h"

#include "messages/doors/rights.h"

namespace dfs {

bool ListSnapshots::asks_for(const std::string& its_name, const std::string& path) const {
  if (!name.empty() && name != its_name) return false;
  return below.empty() || is_within(path, below) || (above && is_within(below, path));
}

}  // namespace dfs
