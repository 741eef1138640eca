// The cluster itself, for administrators: the heads judge who that is.
#include <array>
#include <charconv>

#include "actors/client/agent_choice.h"
#include "actors/client/ask.h"
#include "actors/gateway/rest/handlers.h"
#include "actors/gateway/rest/health_views.h"
#include "actors/gateway/rest/views.h"
#include "messages/cluster/jobs.h"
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

Answered change_node(Call call, NodeAction action) {
  DFS_CO_VALUE(const NodeId node, node_of(call.name));
  co_return answer_of(DFS_AWAIT(call.client().change_node(node, action)));
}

}  // namespace

Answered show_cluster(Call call) {
  co_return answer_of(DFS_AWAIT(call.client().status()));
}

Answered list_nodes(Call call) {
  DFS_AWAIT_VALUE(const ClusterStatus status, call.client().status());
  co_return json_response(NodesView{status.nodes});
}

Answered list_heads(Call call) {
  co_return answer_of(DFS_AWAIT(call.client().heads()));
}

Answered list_tasks(Call call) {
  co_return answer_of(DFS_AWAIT(call.client().tasks()));
}

Answered list_jobs(Call call) {
  const ListTasks request{true};
  DFS_AWAIT_VALUE(const TaskList all, ask_monitor(call.client(), request));
  JobsView view;
  for (const TaskView& task : all.tasks) {
    const JobKind* const kind = job::named(task.id);
    if (kind != nullptr) view.jobs.push_back({task, kind->purpose, kind->moves_bytes});
  }
  co_return json_response(view);
}

Answered list_agents(Call call) {
  co_return answer_of(DFS_AWAIT(call.client().agents()));
}

Answered list_locks(Call call) {
  DFS_CO_VALUE(const uint64_t after, number_of(*call.request, "after", 0, UINT64_MAX));
  ListLocks request;
  request.after = after;
  co_return answer_of(DFS_AWAIT(call.client().list_locks(request)));
}

Answered break_lock(Call call) {
  DFS_CO_VALUE(const uint64_t lock, number_in(call.name, "lock", UINT64_MAX));
  co_return answer_of(DFS_AWAIT(call.client().break_lock(lock)));
}

Answered drain_node(Call call) {
  return change_node(std::move(call), NodeAction::drain);
}
Answered undrain_node(Call call) {
  return change_node(std::move(call), NodeAction::undrain);
}
Answered remove_node(Call call) {
  return change_node(std::move(call), NodeAction::remove);
}

Answered create_node(Call call) {
  DFS_AWAIT_VALUE(const NodeOrder order, body_as<NodeOrder>(call));
  CreateNode request{order.name, order.rack, order.capacity_bytes, 0, make_join_token()};
  if (const char* why = request.invalid()) co_return Error{Code::invalid, why};
  std::string host = order.host;
  if (host.empty()) {
    DFS_AWAIT_VALUE(const AgentList agents, call.client().agents());
    const AgentStatus* const best = roomiest(agents.agents);
    if (best == nullptr) {
      co_return Error{
          Code::unavailable,
          "no agent is there that could start a node; add a machine with POST /api/v1/invitations"};
    }
    host = best->beat.host;
  }
  DFS_AWAIT_OK(
      call.client().add_join_token(AddJoinToken{hash_of_token(request.token), kTokenLastsMs, 1}));
  co_return answer_of(DFS_AWAIT(call.client().create_node(host, std::move(request))));
}

Answered control_task(Call call) {
  DFS_AWAIT_VALUE(const TaskOrder order, body_as<TaskOrder>(call));
  constexpr std::array kActions = {
      std::pair("start", TaskAction::start), std::pair("pause", TaskAction::pause),
      std::pair("resume", TaskAction::resume), std::pair("abort", TaskAction::abort),
      std::pair("limit", TaskAction::limit)};
  for (const auto& [name, action] : kActions) {
    if (order.action != name) continue;
    // "/drain/7" is the task drain/7.
    const ControlTask request{call.path.substr(1), action, order.limit};
    co_return answer_of(DFS_AWAIT(call.client().control_task(request)));
  }
  co_return Error{Code::invalid, "action is none of start, pause, resume, abort, limit"};
}

}  // namespace dfs::gateway
