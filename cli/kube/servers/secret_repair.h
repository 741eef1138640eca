// A head makes the Secrets of its release again when they are lost, or when their content has
// ended.
#pragma once

#include "cli/kube/servers/release.h"
#include "cli/kube/servers/renewal.h"

namespace dfs::kube {

class SecretRepair {
 public:
  // `keys` is the folder with the keys of the heads.
  SecretRepair(Api api, Release release, std::string root, std::string keys)
      : api_(std::move(api)),
        release_(std::move(release)),
        root_(std::move(root)),
        keys_(std::move(keys)) {}

  // One round. It blocks.
  Result<void> run();

 private:
  Result<std::optional<SecretData>> read(const std::string& name) const;
  Result<void> renew();
  Result<void> write(const std::string& name, const std::optional<SecretData>& stored,
                     const SecretData& wanted) const;

  const Api api_;
  const Release release_;
  const std::string root_;
  const std::string keys_;
  // A lost Secret gets its former content back, and a failed write makes no further tokens.
  ReleaseSecrets known_;
  SecretData seen_driver_;  // these two as the API had them last
  SecretData seen_servers_;
};

}  // namespace dfs::kube
