// Pods own their files under the uids of their images, such as 1001. People must not get these.
#pragma once

#include <cstdint>
#include <string>

namespace dfs {

// It owns the tokens of the CSI driver, so no person's new password ends them. From feature level
// 12 on, a cluster with this user gives far numbers to new users.
inline constexpr const char* kKubernetesUser = "kubernetes";
inline constexpr uint32_t kImageUidMax = 65'535;

inline std::string shared_quota_warning(uint32_t uid) {
  return "pods that run with the uid " + std::to_string(uid) +
         " share the quota of that user; to keep them apart, put the quota on the user's home "
         "instead";
}

}  // namespace dfs
