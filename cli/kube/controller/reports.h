// What an administrator asks about the volumes and their users.
#pragma once

#include <string>
#include <vector>

#include "actors/volumes/volume_list.h"

namespace dfs::kube {

// A table, or one line of JSON for each volume.
std::string volumes_text(const std::vector<volumes::ListedVolume>& all, bool as_json);

// One warning for each quota of a user whose uid an image may have.
Task<Result<std::vector<std::string>>> shared_quota_warnings(Client& client);

}  // namespace dfs::kube
