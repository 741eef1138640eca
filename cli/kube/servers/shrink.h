// Runs before each installation, upgrade and rollback. If the release gets fewer servers, it drains
// and removes the nodes of the others, and then deletes their claims.
#pragma once

#include "cli/kube/servers/release.h"
#include "messages/result.h"

namespace dfs::kube {

// It needs no cluster if no server leaves. It may be repeated.
Result<void> shrink_release(const Release& release, uint32_t servers, const std::string& selector);

}  // namespace dfs::kube
