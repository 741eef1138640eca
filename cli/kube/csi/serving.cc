#include "cli/kube/csi/serving.h"

#include <grpcpp/resource_quota.h>
#include <grpcpp/security/server_credentials.h>
#include <grpcpp/server_builder.h>
#include <unistd.h>

#include "broker/log.h"
#include "cli/parsing/exit_codes.h"
#include "cli/terminal/output.h"

namespace dfs::kube {

namespace {

constexpr size_t kTextBytesMax = 800;
constexpr int kCallsAtOnceMax = 512;  // a further one gets RESOURCE_EXHAUSTED

// After ABORTED and UNAVAILABLE, the sidecars know that a volume may exist, and keep asking.
grpc::StatusCode grpc_code_of(Code code) {
  switch (code) {
    case Code::invalid:
    case Code::bad_name:
    case Code::malformed:
    case Code::usage:
      return grpc::INVALID_ARGUMENT;
    case Code::not_found:
      return grpc::NOT_FOUND;
    case Code::exists:
      return grpc::ALREADY_EXISTS;
    case Code::too_large:
      return grpc::OUT_OF_RANGE;
    case Code::no_space:
    case Code::over_quota:
      return grpc::RESOURCE_EXHAUSTED;
    case Code::busy:
      return grpc::ABORTED;
    case Code::login_needed:
      return grpc::UNAUTHENTICATED;
    case Code::denied:
      return grpc::PERMISSION_DENIED;
    case Code::not_empty:
      return grpc::FAILED_PRECONDITION;
    default:
      return is_retryable(code) || code == Code::cancelled ? grpc::UNAVAILABLE : grpc::INTERNAL;
  }
}

}  // namespace

Result<std::unique_ptr<grpc::Server>> serve_at(const std::string& socket,
                                               const std::vector<grpc::Service*>& services) {
  ::unlink(socket.c_str());
  grpc::ServerBuilder builder;
  builder.SetResourceQuota(grpc::ResourceQuota().SetMaxThreads(kCallsAtOnceMax));
  builder.AddListeningPort("unix:" + socket, grpc::InsecureServerCredentials());
  for (grpc::Service* const service : services) builder.RegisterService(service);
  std::unique_ptr<grpc::Server> server = builder.BuildAndStart();
  if (server) return server;
  return Error{Code::local_io,
               "cannot listen at " + socket +
                   "; its directory must exist, and the path has 107 bytes at most"};
}

grpc::Status status_of(const Error& error) {
  log_event(error.code == Code::busy ? Level::info : Level::warn, "driver", "call refused",
            {{"why", error.text}});
  // Kubernetes cuts an event at 1 KiB, and the reason stands behind a long path.
  std::string text = error.text;
  if (text.size() > kTextBytesMax)
    text.replace(kTextBytesMax / 4, text.size() - kTextBytesMax, "...");
  return {grpc_code_of(error.code), cli::printable(text)};
}

grpc::Status missing_field(const char* name) {
  return status_of({Code::invalid, std::string("the request lacks a valid ") + name});
}

Result<VolumeOptions> options_of(const csi::VolumeCapability& capability) {
  if (!capability.has_mount()) {
    return Error{Code::invalid, "ZDFS has no block volumes; give the claim volumeMode: Filesystem"};
  }
  const auto& flags = capability.mount().mount_flags();
  DFS_VALUE(VolumeOptions options, parse_volume_options({flags.begin(), flags.end()}));
  using Access = csi::VolumeCapability::AccessMode;
  const Access::Mode mode = capability.access_mode().mode();
  if (mode == Access::UNKNOWN) return Error{Code::invalid, "the request names no access mode"};
  options.read_only |=
      mode == Access::SINGLE_NODE_READER_ONLY || mode == Access::MULTI_NODE_READER_ONLY;
  return options;
}

grpc::Status IdentityService::GetPluginInfo(grpc::ServerContext*, const csi::GetPluginInfoRequest*,
                                            csi::GetPluginInfoResponse* reply) {
  reply->set_name(name_);
  reply->set_vendor_version(cli::version_number());
  return grpc::Status::OK;
}

grpc::Status IdentityService::GetPluginCapabilities(grpc::ServerContext*,
                                                    const csi::GetPluginCapabilitiesRequest*,
                                                    csi::GetPluginCapabilitiesResponse* reply) {
  using Kind = csi::PluginCapability;
  reply->add_capabilities()->mutable_service()->set_type(Kind::Service::CONTROLLER_SERVICE);
  reply->add_capabilities()->mutable_volume_expansion()->set_type(Kind::VolumeExpansion::ONLINE);
  return grpc::Status::OK;
}

}  // namespace dfs::kube
