// Server 0 gives the cluster the vault that a Secret describes, and follows changes of that Secret.
// The kit goes into another Secret, before the cluster gets the vault.
#pragma once

#include "cli/kube/common/api.h"
#include "cli/kube/servers/release.h"

namespace dfs::kube {

class VaultKeeper {
 public:
  // `folder` has the keys of the Secret as files.
  VaultKeeper(Api api, Release release, std::string folder)
      : api_(std::move(api)), release_(std::move(release)), folder_(std::move(folder)) {}

  // It asks the cluster only if the files differ from those of its last success, or if the kit is
  // lost.
  Result<void> follow();

 private:
  const Api api_;
  const Release release_;
  const std::string folder_;
  SecretData applied_;
};

}  // namespace dfs::kube
