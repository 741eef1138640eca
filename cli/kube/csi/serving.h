// What the two halves of the driver share: sockets, errors, and the service Identity.
#pragma once

#include <csi.grpc.pb.h>

#include <memory>
#include <string>
#include <vector>

#include "cli/kube/common/mount_options.h"

namespace dfs::kube {

namespace csi = ::csi::v1;

// Replaces the socket of a predecessor.
Result<std::unique_ptr<grpc::Server>> serve_at(const std::string& socket,
                                               const std::vector<grpc::Service*>& services);

// It also logs the error.
grpc::Status status_of(const Error& error);
grpc::Status missing_field(const char* name);
// `invalid` for what the driver does not offer.
Result<VolumeOptions> options_of(const csi::VolumeCapability& capability);

class IdentityService final : public csi::Identity::Service {
 public:
  explicit IdentityService(std::string name) : name_(std::move(name)) {}

  grpc::Status GetPluginInfo(grpc::ServerContext*, const csi::GetPluginInfoRequest*,
                             csi::GetPluginInfoResponse* reply) override;
  grpc::Status GetPluginCapabilities(grpc::ServerContext*, const csi::GetPluginCapabilitiesRequest*,
                                     csi::GetPluginCapabilitiesResponse* reply) override;
  // It does not ask the cluster: a restart of the driver would not help.
  grpc::Status Probe(grpc::ServerContext*, const csi::ProbeRequest*, csi::ProbeResponse*) override {
    return grpc::Status::OK;
  }

 private:
  const std::string name_;
};

}  // namespace dfs::kube
