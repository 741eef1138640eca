// Machines and their disks: invitations, maintenance and removal. The heads judge who may ask.
#include "actors/client/invite.h"
#include "actors/client/maintenance.h"
#include "actors/gateway/rest/admin_views.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/strict_body.h"

namespace dfs::gateway {

namespace {

Result<NodeId> node_named_in(const Call& call) {
  DFS_VALUE(const uint64_t node, number_in(call.name, "node", UINT32_MAX));
  return static_cast<NodeId>(node);
}

Answered answer_with_disks(Call call, ControlDisk request) {
  DFS_CO_VALUE(const NodeId node, node_named_in(call));
  DFS_AWAIT_VALUE(const NodeDisks found, change_disk(call.client(), node, request));
  DisksView view;
  for (const NodeDisk& disk : found.disks) {
    view.disks.push_back({disk.path, disk_state_text(disk.state), disk.disk_class, disk.total_bytes,
                          disk.used_bytes, disk.blocks, disk.trouble});
  }
  if (request.action == DiskAction::remove) view.steps = steps_after_removal(found);
  co_return json_response(view);
}

}  // namespace

Answered make_invitation(Call call) {
  DFS_AWAIT_VALUE(const InvitationOrder order,
                  strict_body_as<InvitationOrder>(call, "uses lasts_ms allows_head"));
  if (order.uses == 0 || order.lasts_ms == 0) {
    co_return Error{Code::invalid, "uses and lasts_ms must be above 0"};
  }
  const InviteOptions options{order.uses, std::chrono::milliseconds(order.lasts_ms),
                              order.allows_head};
  DFS_AWAIT_VALUE(const MadeInvitation made, invite_machines(call.client(), options));
  const std::string text = invitation_text(made.invitation);
  const std::string flags = " --data /var/lib/zdfs --join " + text;
  const InvitationView view{text, "dfsd server" + flags, "sudo dfsd setup" + flags,
                            made.expires_ms};
  co_return json_response(view, 201);
}

Answered maintain_node(Call call) {
  DFS_CO_VALUE(const NodeId node, node_named_in(call));
  DFS_AWAIT_VALUE(const MaintenanceOrder order, body_as<MaintenanceOrder>(call));
  MaintainNode request{node, MaintainAction::ask, order.lasts_ms, order.force};
  if (order.action == "begin") {
    request.action = MaintainAction::begin;
  } else if (order.action == "end") {
    request.action = MaintainAction::end;
  } else if (order.action != "ask") {
    co_return Error{Code::invalid, "action is none of ask, begin, end"};
  }
  co_return answer_of(DFS_AWAIT(maintain_machine(call.client(), request)));
}

Answered list_disks(Call call) {
  return answer_with_disks(std::move(call), ControlDisk());
}

Answered control_disk(Call call) {
  DFS_AWAIT_VALUE(const DiskOrder order, body_as<DiskOrder>(call));
  ControlDisk request{DiskAction::drain, order.path};
  if (order.action == "undrain") {
    request.action = DiskAction::undrain;
  } else if (order.action == "remove") {
    request.action = DiskAction::remove;
  } else if (order.action != "drain") {
    co_return Error{Code::invalid, "action is none of drain, undrain, remove"};
  }
  co_return DFS_AWAIT(answer_with_disks(call, request));
}

Answered remove_head(Call call) {
  DFS_CO_VALUE(const uint64_t head, number_in(call.name, "head", UINT32_MAX));
  co_return answer_of(DFS_AWAIT(call.client().remove_head(static_cast<MemberId>(head))));
}

}  // namespace dfs::gateway
