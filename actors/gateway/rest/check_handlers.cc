// The checks of the stored data: fsck, and the scrub of a node.
#include <algorithm>

#include "actors/gateway/rest/fsck_run.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/health_views.h"
#include "messages/path_text.h"

namespace dfs::gateway {

namespace {

Answered answer_with_scrub(Call call, ScrubAction action) {
  DFS_CO_VALUE(const uint64_t number, number_in(call.name, "node", UINT32_MAX));
  DFS_AWAIT_VALUE(const ClusterStatus status, admit_administrator(call));
  const auto node = std::ranges::find_if(
      status.nodes, [&](const NodeStatus& each) { return each.view.node == number; });
  if (node == status.nodes.end()) co_return Error{Code::not_found, "there is no node " + call.name};
  if (node->view.state != NodeState::up) {
    co_return Error{Code::unavailable, "node " + call.name + " is down; start its machine"};
  }
  co_return answer_of(DFS_AWAIT(call.client().control_scrub(node->view, action)));
}

}  // namespace

Answered show_fsck(Call call) {
  DFS_AWAIT_OK(admit_administrator(call));
  co_return json_response(call.fsck->view());
}

Answered start_fsck(Call call) {
  DFS_AWAIT_VALUE(const FsckOrder order, body_as<FsckOrder>(call));
  DFS_CO_VALUE(const std::string path, path_of_text(order.path));
  if (const char* why = bad_path(path)) co_return Error{Code::bad_name, why};
  DFS_AWAIT_OK(admit_administrator(call));
  DFS_AWAIT_OK(call.client().stat(path));
  const FsckRun::Check check = [session = call.session](FsckOptions options) {
    return session->client.fsck(std::move(options));
  };
  DFS_CO_CHECK(call.fsck->start(path, check));
  co_return json_response(call.fsck->view());
}

Answered stop_fsck(Call call) {
  DFS_AWAIT_OK(admit_administrator(call));
  call.fsck->stop();
  co_return json_response(call.fsck->view());
}

Answered show_scrub(Call call) {
  return answer_with_scrub(std::move(call), ScrubAction::status);
}

Answered control_scrub(Call call) {
  DFS_AWAIT_VALUE(const ScrubOrder order, body_as<ScrubOrder>(call));
  const ScrubAction action = order.action == "start" ? ScrubAction::start : ScrubAction::pause;
  co_return DFS_AWAIT(answer_with_scrub(call, action));
}

}  // namespace dfs::gateway
