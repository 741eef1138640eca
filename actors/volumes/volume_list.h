// Lists the volumes that the driver has made.
#pragma once

#include "actors/volumes/volume_record.h"

namespace dfs::volumes {

struct ListedVolume {
  std::string handle;
  Record record;
  std::optional<uint64_t> bytes_used = {};  // nothing: it has no quota
};

// In the order of their claims. It needs an administrator.
Task<Result<std::vector<ListedVolume>>> list_volumes(Client& client, Places places);

}  // namespace dfs::volumes
