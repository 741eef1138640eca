// kubelet shows each key of a Secret or a ConfigMap as a file in one folder.
#pragma once

#include "cli/kube/common/api.h"

namespace dfs::kube {

// A value loses the line ends at its end. A missing folder has no keys.
Result<SecretData> read_key_folder(const std::string& folder);

// A file for `dfsd --config`, in which each key is a setting. A setting whose name ends with
// "-file" gets the path of its file. Several lines make a list. A key with a dot is only a file.
std::string settings_text(const SecretData& keys, const std::string& folder);

}  // namespace dfs::kube
