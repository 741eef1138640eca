// The CSI service Node, and the registration with kubelet. cli/kube/node does the work.
#include <grpcpp/server.h>
#include <registration.grpc.pb.h>
#include <sys/resource.h>

#include <charconv>
#include <filesystem>

#include "broker/log.h"
#include "cli/kube/common/signals.h"
#include "cli/kube/common/ticker.h"
#include "cli/kube/csi/driver.h"
#include "cli/kube/csi/serving.h"
#include "cli/kube/node/upkeep.h"
#include "cli/kube/node/volume_mounts.h"
#include "cli/parsing/exit_codes.h"
#include "cli/terminal/output.h"

namespace dfs::kube {

namespace {

using grpc::ServerContext;
using grpc::Status;
namespace registration = ::pluginregistration;

Result<std::optional<gid_t>> group_in(const std::string& text) {
  if (text.empty()) return std::optional<gid_t>();
  gid_t group = 0;
  std::from_chars(text.data(), text.data() + text.size(), group);
  if (text == std::to_string(group) && group != static_cast<gid_t>(-1)) return std::optional(group);
  return Error{Code::invalid, "the fsGroup " + text + " is no number of a group"};
}

Writers writers_of(const csi::VolumeCapability& capability) {
  using Access = csi::VolumeCapability::AccessMode;
  switch (capability.access_mode().mode()) {
    case Access::SINGLE_NODE_SINGLE_WRITER:
      return Writers::one_pod;
    case Access::SINGLE_NODE_WRITER:
    case Access::SINGLE_NODE_MULTI_WRITER:
    case Access::MULTI_NODE_SINGLE_WRITER:
      return Writers::one_node;
    default:
      return Writers::any;
  }
}

void add_usage(csi::NodeGetVolumeStatsResponse& reply, csi::VolumeUsage::Unit unit, uint64_t total,
               uint64_t free) {
  const auto fitted = [](uint64_t count) {
    return static_cast<int64_t>(std::min<uint64_t>(count, INT64_MAX));
  };
  csi::VolumeUsage& usage = *reply.add_usage();
  usage.set_unit(unit);
  usage.set_total(fitted(total));
  usage.set_available(fitted(free));
  usage.set_used(fitted(total - std::min(total, free)));
}

class NodeService final : public csi::Node::Service {
 public:
  NodeService(VolumeMounts& mounts, std::string node) : mounts_(mounts), node_(std::move(node)) {}

  Status NodeGetInfo(ServerContext*, const csi::NodeGetInfoRequest*,
                     csi::NodeGetInfoResponse* reply) override {
    reply->set_node_id(node_);
    return Status::OK;
  }

  Status NodeGetCapabilities(ServerContext*, const csi::NodeGetCapabilitiesRequest*,
                             csi::NodeGetCapabilitiesResponse* reply) override {
    using Rpc = csi::NodeServiceCapability::RPC;
    for (const Rpc::Type type : {Rpc::GET_VOLUME_STATS, Rpc::VOLUME_CONDITION,
                                 Rpc::SINGLE_NODE_MULTI_WRITER, Rpc::VOLUME_MOUNT_GROUP}) {
      reply->add_capabilities()->mutable_rpc()->set_type(type);
    }
    return Status::OK;
  }

  Status NodePublishVolume(ServerContext* context, const csi::NodePublishVolumeRequest* request,
                           csi::NodePublishVolumeResponse*) override {
    if (request->volume_id().empty()) return missing_field("volume_id");
    if (!request->target_path().starts_with('/')) return missing_field("target_path");
    if (!request->has_volume_capability()) return missing_field("volume_capability");
    Result<VolumeOptions> options = options_of(request->volume_capability());
    if (!options) return status_of(options.error());
    options->read_only |= request->readonly();
    const auto group = group_in(request->volume_capability().mount().volume_mount_group());
    if (!group) return status_of(group.error());
    const Result<void> done = mounts_.publish(
        {request->volume_id(), request->target_path(), *options, *group,
         [context] { return context->IsCancelled(); }, writers_of(request->volume_capability())});
    return done ? Status::OK : status_of(done.error());
  }

  Status NodeUnpublishVolume(ServerContext*, const csi::NodeUnpublishVolumeRequest* request,
                             csi::NodeUnpublishVolumeResponse*) override {
    if (request->volume_id().empty()) return missing_field("volume_id");
    if (!request->target_path().starts_with('/')) return missing_field("target_path");
    const Result<void> done = mounts_.unpublish(request->volume_id(), request->target_path());
    return done ? Status::OK : status_of(done.error());
  }

  Status NodeGetVolumeStats(ServerContext*, const csi::NodeGetVolumeStatsRequest* request,
                            csi::NodeGetVolumeStatsResponse* reply) override {
    if (request->volume_id().empty()) return missing_field("volume_id");
    if (request->volume_path().empty()) return missing_field("volume_path");
    const Result<VolumeState> state = mounts_.state(request->volume_id(), request->volume_path());
    if (!state) return status_of(state.error());
    // kubelet drops the condition of an answer without usage.
    const struct statvfs& space = state->space;
    add_usage(*reply, csi::VolumeUsage::BYTES, space.f_blocks * space.f_frsize,
              space.f_bavail * space.f_frsize);
    add_usage(*reply, csi::VolumeUsage::INODES, space.f_files, space.f_ffree);
    reply->mutable_volume_condition()->set_abnormal(!state->trouble.empty());
    reply->mutable_volume_condition()->set_message(
        state->trouble.empty() ? "connected" : cli::printable(state->trouble));
    return Status::OK;
  }

 private:
  VolumeMounts& mounts_;
  const std::string node_;
};

class RegistrationService final : public registration::Registration::Service {
 public:
  RegistrationService(std::string name, std::string socket)
      : name_(std::move(name)), socket_(std::move(socket)) {}

  Status GetInfo(ServerContext*, const registration::InfoRequest*,
                 registration::PluginInfo* reply) override {
    reply->set_type("CSIPlugin");
    reply->set_name(name_);
    reply->set_endpoint(socket_);
    reply->add_supported_versions("1.0.0");
    return Status::OK;
  }

  // A new socket makes kubelet try again, so a refusal ends the process.
  Status NotifyRegistrationStatus(ServerContext*, const registration::RegistrationStatus* request,
                                  registration::RegistrationStatusResponse*) override {
    if (request->plugin_registered()) {
      log_event(Level::info, "driver", "kubelet knows the driver");
      return Status::OK;
    }
    log_event(Level::error, "driver", "kubelet refuses the driver", {{"why", request->error()}});
    flush_log();
    std::_Exit(cli::kExitFailed);
  }

 private:
  const std::string name_;
  const std::string socket_;
};

}  // namespace

Result<void> serve_node(const DriverOptions& options) {
  // The change of a group holds one directory open for each level of the tree.
  if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {
    files.rlim_cur = files.rlim_max;
    ::setrlimit(RLIMIT_NOFILE, &files);
  }
  std::error_code error;
  const std::string kubelet = std::filesystem::canonical(options.kubelet, error);
  if (error || !std::filesystem::is_directory(kubelet + "/plugins_registry", error)) {
    return {Code::usage, options.kubelet +
                             " has no folder plugins_registry; set node.kubeletDirectory "
                             "of the chart to the --root-dir of kubelet"};
  }
  const MountHouse house(kubelet + "/plugins/" + options.name);
  ClusterLink link(options.secret, kNodeTokenKey);
  Upkeep upkeep(house, link, options.root, options.mount_program);
  DFS_CHECK(upkeep.begin());
  VolumeMounts mounts(house, link, volumes::Places(options.root));
  IdentityService identity(options.name);
  NodeService node(mounts, options.node);
  const std::string socket = house.plugin_directory() + "/csi.sock";
  DFS_VALUE(const auto server, serve_at(socket, {&identity, &node}));
  RegistrationService registrar(options.name, socket);
  const std::string announcement = kubelet + "/plugins_registry/" + options.name + ".sock";
  DFS_VALUE(const auto announcer, serve_at(announcement, {&registrar}));
  const std::jthread files = every(std::chrono::seconds(2), [&] { upkeep.renew_files(); });
  const std::jthread upgrades = every(std::chrono::seconds(5), [&] { upkeep.upgrade(); });
  const std::jthread sweeps = every(std::chrono::seconds(10), [&] { mounts.sweep(); });
  end_at_signal([&] { ::unlink(announcement.c_str()); });
}

}  // namespace dfs::kube
