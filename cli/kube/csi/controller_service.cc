// The CSI service Controller. It reads requests and fills replies; actors/volumes does the work.
#include <grpcpp/server.h>

#include <charconv>

#include "actors/volumes/volume_snapshots.h"
#include "cli/kube/common/signals.h"
#include "cli/kube/common/ticker.h"
#include "cli/kube/controller/controller.h"
#include "cli/kube/csi/driver.h"
#include "cli/kube/csi/serving.h"

namespace dfs::kube {

namespace {

using grpc::ServerContext;
using grpc::Status;
using volumes::Provisioner;
using volumes::VolumeSnapshot;
using Parameters = google::protobuf::Map<std::string, std::string>;

constexpr uint64_t kUsualVolumeBytes = 1 << 30;
constexpr size_t kSnapshotsListedMax = 1000;
constexpr std::string_view kSidecarPrefix = "csi.storage.k8s.io/";

std::string parameter(const Parameters& all, const std::string& name) {
  const auto found = all.find(name);
  return found == all.end() ? "" : found->second;
}

Result<void> check_parameters(const Parameters& all, bool has_pool) {
  for (const auto& each : all) {
    if (each.first.starts_with(kSidecarPrefix) || (has_pool && each.first == "pool")) continue;
    if (has_pool && each.first == "compress") {
      return {Code::invalid,
              "compression belongs to a pool; run dfsctl pool create NAME --compress, and give the "
              "class the parameter pool"};
    }
    return {Code::invalid, "the class has the unknown parameter " + each.first +
                               (has_pool ? "; the only one is pool" : "; it takes none")};
  }
  return {};
}

Result<uint64_t> bytes_in(const csi::CapacityRange& range) {
  const int64_t least = range.required_bytes();
  const int64_t most = range.limit_bytes();
  if (least < 0 || most < 0 || (most != 0 && most < least)) {
    return Error{Code::invalid, "the range of sizes is empty or negative"};
  }
  if (least != 0) return static_cast<uint64_t>(least);
  return most != 0 ? std::min(static_cast<uint64_t>(most), kUsualVolumeBytes) : kUsualVolumeBytes;
}

Result<volumes::Order> order_of(const csi::CreateVolumeRequest& request) {
  for (const csi::VolumeCapability& each : request.volume_capabilities())
    DFS_CHECK(options_of(each));
  const Parameters& parameters = request.parameters();
  DFS_CHECK(check_parameters(parameters, true));
  volumes::Order order{request.name(), {}};
  DFS_VALUE(order.record.bytes, bytes_in(request.capacity_range()));
  if (const int64_t most = request.capacity_range().limit_bytes(); most != 0)
    order.bytes_max = static_cast<uint64_t>(most);
  order.record.pool = parameter(parameters, "pool");
  const csi::VolumeContentSource& source = request.volume_content_source();
  order.record.origin = {source.snapshot().snapshot_id(), source.volume().volume_id()};
  if (request.has_volume_content_source() && !order.record.origin.is_given()) {
    return Error{Code::invalid, "the source of the volume has no id"};
  }
  const std::string claim = parameter(parameters, "csi.storage.k8s.io/pvc/name");
  if (!claim.empty())
    order.record.claim = parameter(parameters, "csi.storage.k8s.io/pvc/namespace") + "/" + claim;
  return order;
}

void describe(const VolumeSnapshot& snapshot, csi::Snapshot& into) {
  into.set_snapshot_id(snapshot.name);
  into.set_source_volume_id(snapshot.volume);
  into.set_size_bytes(static_cast<int64_t>(snapshot.bytes));
  into.mutable_creation_time()->set_seconds(snapshot.created_ms / 1000);
  into.mutable_creation_time()->set_nanos(
      static_cast<int32_t>(snapshot.created_ms % 1000 * 1'000'000));
  into.set_ready_to_use(true);
}

// A directory that the driver has not made is no volume that exists already.
Status status_of_change(Error error) {
  if (error.code == Code::exists) error.code = Code::not_empty;
  return status_of(error);
}

class ControllerService final : public csi::Controller::Service {
 public:
  explicit ControllerService(Controller& controller)
      : controller_(controller), places_(controller.places()) {}

  Status ControllerGetCapabilities(ServerContext*, const csi::ControllerGetCapabilitiesRequest*,
                                   csi::ControllerGetCapabilitiesResponse* reply) override {
    using Rpc = csi::ControllerServiceCapability::RPC;
    for (const Rpc::Type type :
         {Rpc::CREATE_DELETE_VOLUME, Rpc::CREATE_DELETE_SNAPSHOT, Rpc::LIST_SNAPSHOTS,
          Rpc::CLONE_VOLUME, Rpc::EXPAND_VOLUME, Rpc::SINGLE_NODE_MULTI_WRITER}) {
      reply->add_capabilities()->mutable_rpc()->set_type(type);
    }
    return Status::OK;
  }

  Status CreateVolume(ServerContext*, const csi::CreateVolumeRequest* request,
                      csi::CreateVolumeResponse* reply) override {
    if (request->name().empty()) return missing_field("name");
    if (request->volume_capabilities().empty()) return missing_field("volume_capabilities");
    const Result<volumes::Order> order = order_of(*request);
    if (!order) return status_of(order.error());
    const Result<uint64_t> bytes =
        controller_.provision<uint64_t>([&](Provisioner& all) { return all.create(*order); });
    if (!bytes) return status_of(bytes.error());
    csi::Volume& volume = *reply->mutable_volume();
    volume.set_volume_id(places_.handle_of(order->name));
    volume.set_capacity_bytes(static_cast<int64_t>(*bytes));
    if (request->has_volume_content_source())
      *volume.mutable_content_source() = request->volume_content_source();
    return Status::OK;
  }

  Status DeleteVolume(ServerContext*, const csi::DeleteVolumeRequest* request,
                      csi::DeleteVolumeResponse*) override {
    if (request->volume_id().empty()) return missing_field("volume_id");
    const Result<void> removed = controller_.provision<void>(
        [&](Provisioner& all) { return all.remove(request->volume_id()); });
    return removed ? Status::OK : status_of_change(removed.error());
  }

  Status ControllerExpandVolume(ServerContext*, const csi::ControllerExpandVolumeRequest* request,
                                csi::ControllerExpandVolumeResponse* reply) override {
    if (request->volume_id().empty()) return missing_field("volume_id");
    if (!request->has_capacity_range()) return missing_field("capacity_range");
    const Result<uint64_t> wanted = bytes_in(request->capacity_range());
    if (!wanted) return status_of(wanted.error());
    const Result<uint64_t> bytes = controller_.provision<uint64_t>(
        [&](Provisioner& all) { return all.expand(request->volume_id(), *wanted); });
    if (!bytes) return status_of_change(bytes.error());
    reply->set_capacity_bytes(static_cast<int64_t>(*bytes));
    return Status::OK;
  }

  Status ValidateVolumeCapabilities(ServerContext*,
                                    const csi::ValidateVolumeCapabilitiesRequest* request,
                                    csi::ValidateVolumeCapabilitiesResponse* reply) override {
    const std::string& handle = request->volume_id();
    if (handle.empty()) return missing_field("volume_id");
    if (request->volume_capabilities().empty()) return missing_field("volume_capabilities");
    if (!places_.contains(handle))
      return status_of({Code::not_found, "there is no volume " + handle});
    const Result<InodeInfo> found =
        controller_.link().run<InodeInfo>([&](Client& client) { return client.stat(handle); });
    if (!found) return status_of(found.error());
    for (const csi::VolumeCapability& each : request->volume_capabilities()) {
      const Result<VolumeOptions> options = options_of(each);
      if (!options) reply->set_message(options.error().text);
    }
    if (reply->message().empty())
      *reply->mutable_confirmed()->mutable_volume_capabilities() = request->volume_capabilities();
    return Status::OK;
  }

  Status CreateSnapshot(ServerContext*, const csi::CreateSnapshotRequest* request,
                        csi::CreateSnapshotResponse* reply) override {
    if (request->name().empty()) return missing_field("name");
    if (request->source_volume_id().empty()) return missing_field("source_volume_id");
    if (const Result<void> known = check_parameters(request->parameters(), false); !known)
      return status_of(known.error());
    const auto snapshot = controller_.link().run<VolumeSnapshot>([&](Client& client) {
      return volumes::take_snapshot(client, places_, request->name(), request->source_volume_id());
    });
    if (!snapshot) return status_of(snapshot.error());
    describe(*snapshot, *reply->mutable_snapshot());
    return Status::OK;
  }

  Status DeleteSnapshot(ServerContext*, const csi::DeleteSnapshotRequest* request,
                        csi::DeleteSnapshotResponse*) override {
    if (request->snapshot_id().empty()) return missing_field("snapshot_id");
    const Result<void> dropped = controller_.link().run<void>([&](Client& client) {
      return volumes::drop_snapshot(client, places_, request->snapshot_id());
    });
    return dropped ? Status::OK : status_of(dropped.error());
  }

  Status ListSnapshots(ServerContext*, const csi::ListSnapshotsRequest* request,
                       csi::ListSnapshotsResponse* reply) override {
    if (!request->snapshot_id().empty()) return list_one(*request, *reply);
    const std::string& token = request->starting_token();
    uint64_t after = 0;
    std::from_chars(token.data(), token.data() + token.size(), after);
    if (!token.empty() && token != std::to_string(after))
      return status_of({Code::busy, "the starting_token is not valid; begin the list again"});
    const auto wanted = static_cast<size_t>(request->max_entries());
    const size_t limit = wanted == 0 ? kSnapshotsListedMax : std::min(wanted, kSnapshotsListedMax);
    const auto page = controller_.link().run<volumes::SnapshotPage>([&](Client& client) {
      return volumes::list_snapshots(client, places_, request->source_volume_id(), after, limit);
    });
    if (!page) return status_of(page.error());
    for (const VolumeSnapshot& each : page->snapshots)
      describe(each, *reply->add_entries()->mutable_snapshot());
    if (page->next != 0) reply->set_next_token(std::to_string(page->next));
    return Status::OK;
  }

 private:
  Status list_one(const csi::ListSnapshotsRequest& request, csi::ListSnapshotsResponse& reply) {
    const auto found = controller_.link().run<VolumeSnapshot>([&](Client& client) {
      return volumes::find_snapshot(client, places_, request.snapshot_id());
    });
    if (!found) return found.code() == Code::not_found ? Status::OK : status_of(found.error());
    if (request.source_volume_id().empty() || request.source_volume_id() == found->volume)
      describe(*found, *reply.add_entries()->mutable_snapshot());
    return Status::OK;
  }

  Controller& controller_;
  const volumes::Places& places_;
};

}  // namespace

Result<void> serve_controller(const DriverOptions& options) {
  ClusterLink link(options.secret, kControllerTokenKey);
  Controller controller(link, volumes::Places(options.root));
  IdentityService identity(options.name);
  ControllerService service(controller);
  DFS_VALUE(const auto server, serve_at(options.socket, {&identity, &service}));
  const Result<Api> api = Api::of_this_pod();
  const std::jthread sweeps = every(std::chrono::hours(1), [&] { controller.sweep(); });
  const std::jthread watch = every(std::chrono::seconds(15), [&] {
    if (api) controller.tell_of_full_volumes(*api, options.name);
  });
  end_at_signal();
}

}  // namespace dfs::kube
