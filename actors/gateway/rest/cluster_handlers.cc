// The cluster itself, for administrators: the heads judge who that is.
#include <array>
#include <charconv>

#include "actors/client/agent_choice.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/views.h"
#include "messages/crypto/join_token.h"

namespace dfs::gateway {

namespace {

constexpr int64_t kTokenLastsMs = 10 * 60 * 1000;  // of one that is used at once

Result<NodeId> node_of(const std::string& text) {
  NodeId node = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, node);
  if (error == std::errc() && stop == end && node != 0) return node;
  return Result<NodeId>(Code::invalid, "`" + text + "` is not the number of a node");
}

Task<HttpResponse> change_node(Call call, NodeAction action) {
  const Result<NodeId> node = node_of(call.name);
  if (!node) co_return error_response(node.error());
  const Result<ChangeNodeReply> reply = DFS_AWAIT(call.client().change_node(*node, action));
  co_return answer_of(reply);
}

}  // namespace

Task<HttpResponse> show_cluster(Call call) {
  const Result<ClusterStatus> status = DFS_AWAIT(call.client().status());
  co_return answer_of(status);
}

Task<HttpResponse> list_nodes(Call call) {
  const Result<ClusterStatus> status = DFS_AWAIT(call.client().status());
  if (!status) co_return error_response(status.error());
  co_return json_response(NodesView{status->nodes});
}

Task<HttpResponse> list_heads(Call call) {
  const Result<HeadList> heads = DFS_AWAIT(call.client().heads());
  co_return answer_of(heads);
}

Task<HttpResponse> list_tasks(Call call) {
  const Result<TaskList> tasks = DFS_AWAIT(call.client().tasks());
  co_return answer_of(tasks);
}

Task<HttpResponse> list_agents(Call call) {
  const Result<AgentList> agents = DFS_AWAIT(call.client().agents());
  co_return answer_of(agents);
}

Task<HttpResponse> list_locks(Call call) {
  const Result<uint64_t> after = number_of(*call.request, "after", 0, UINT64_MAX);
  if (!after) co_return error_response(after.error());
  ListLocks request;
  request.after = *after;
  const Result<LockList> locks = DFS_AWAIT(call.client().list_locks(request));
  co_return answer_of(locks);
}

Task<HttpResponse> break_lock(Call call) {
  const Result<uint64_t> lock = number_in(call.name, "lock", UINT64_MAX);
  if (!lock) co_return error_response(lock.error());
  co_return answer_of(DFS_AWAIT(call.client().break_lock(*lock)));
}

Task<HttpResponse> change_pool(Call call) {
  const Result<PoolOrder> order = DFS_AWAIT(body_as<PoolOrder>(call));
  if (!order) co_return error_response(order.error());
  const SetPool request{call.name, false, order->replicas, order->min_copies};
  co_return answer_of(DFS_AWAIT(call.client().set_pool(request)));
}

Task<HttpResponse> drain_node(Call call) {
  return change_node(std::move(call), NodeAction::drain);
}
Task<HttpResponse> undrain_node(Call call) {
  return change_node(std::move(call), NodeAction::undrain);
}
Task<HttpResponse> remove_node(Call call) {
  return change_node(std::move(call), NodeAction::remove);
}

Task<HttpResponse> create_node(Call call) {
  const Result<NodeOrder> order = DFS_AWAIT(body_as<NodeOrder>(call));
  if (!order) co_return error_response(order.error());
  CreateNode request{order->name, order->rack, order->capacity_bytes, 0, make_join_token()};
  if (const char* why = request.invalid()) {
    co_return error_response(Error{Code::invalid, why});
  }
  std::string host = order->host;
  if (host.empty()) {
    const Result<AgentList> agents = DFS_AWAIT(call.client().agents());
    if (!agents) co_return error_response(agents.error());
    const AgentStatus* const best = roomiest(agents->agents);
    if (best == nullptr) {
      co_return error_response(Error{
          Code::unavailable,
          "no agent is there that could start a node; start dfsd agent on a machine with disks"});
    }
    host = best->beat.host;
  }
  const Result<AddJoinTokenReply> admitted = DFS_AWAIT(
      call.client().add_join_token(AddJoinToken{hash_of_token(request.token), kTokenLastsMs, 1}));
  if (!admitted) co_return error_response(admitted.error());
  const Result<CreateNodeReply> created =
      DFS_AWAIT(call.client().create_node(host, std::move(request)));
  co_return answer_of(created);
}

Task<HttpResponse> control_task(Call call) {
  const Result<TaskOrder> order = DFS_AWAIT(body_as<TaskOrder>(call));
  if (!order) co_return error_response(order.error());
  constexpr std::array kActions = {
      std::pair("start", TaskAction::start), std::pair("pause", TaskAction::pause),
      std::pair("resume", TaskAction::resume), std::pair("abort", TaskAction::abort),
      std::pair("limit", TaskAction::limit)};
  for (const auto& [name, action] : kActions) {
    if (order->action != name) continue;
    // "/drain/7" is the task drain/7.
    const ControlTask request{call.path.substr(1), action, order->limit};
    const Result<ControlTaskReply> reply = DFS_AWAIT(call.client().control_task(request));
    co_return answer_of(reply);
  }
  co_return error_response(
      Error{Code::invalid, "action is none of start, pause, resume, abort, limit"});
}

}  // namespace dfs::gateway
