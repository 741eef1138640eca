// The names that the chart gives to the parts of one release.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace dfs::kube {

inline constexpr uint32_t kHeadPods = 3;  // the pods 0 to 2, so the list of brokers never changes

// The keys of the servers' Secret, besides those for the brokers and the cluster's key.
inline constexpr const char* kHeadInvitationKey = "head-invitation";
inline constexpr const char* kInvitationKey = "invitation";
inline constexpr const char* kAdminTokenKey = "admin-token";
inline constexpr const char* kGatewayKeyKey = "gateway-key";
inline constexpr const char* kMetricsTokenKey = "metrics-token";

struct Release {
  std::string name;    // of the StatefulSet
  std::string domain;  // of its headless Service

  std::string admin_secret() const { return name + "-admin"; }
  std::string driver_secret() const { return name + "-driver"; }
  std::string servers_secret() const { return name + "-servers"; }
  std::string kit_secret() const { return name + "-kit"; }

  std::string pod_name(uint32_t pod) const { return name + "-" + std::to_string(pod); }
  std::string host_of(uint32_t pod) const;
  std::string brokers() const;  // with commas
  // The number of the pod with this name, or of its claim, or of its node.
  std::optional<uint32_t> number_of_pod(const std::string& pod) const;
  std::optional<uint32_t> number_of_claim(const std::string& claim) const;
  std::optional<uint32_t> number_of_endpoint(const std::string& endpoint) const;
};

}  // namespace dfs::kube
