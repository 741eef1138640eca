#include "actors/client/machines/roll_call.h"

#include <algorithm>

#include "actors/client/machines/side_by_side.h"
#include "messages/cluster/finding_words.h"

namespace dfs {

namespace {

constexpr Duration kMachineAnswersWithin = std::chrono::seconds(1);
constexpr size_t kCalledAtOnce = 128;

void note_answer_of_head(ClusterStatus& status, MemberId head) {
  for (MachineStatus& machine : status.machines)
    machine.answers = machine.answers || std::ranges::contains(machine.heads, head);
}

Task<void> call_roll_of_heads(Client* client, StatusAnswer* answer) {
  auto lists = DFS_AWAIT(client->ask_heads(answer->status.heads.heads, kMachineAnswersWithin));
  if (lists) answer->answers = std::move(*lists);
  for (const HeadList& list : answer->answers) note_answer_of_head(answer->status, list.from);
}

Task<void> call_roll_of_node(Client* client, NodeView node, ClusterStatus* status) {
  CallOptions options;
  options.deadline = kMachineAnswersWithin;
  const Result<Answer<Ping>> pong = DFS_AWAIT(
      client->calls().call(node.endpoint, "storage/" + std::to_string(node.node), Ping(), options));
  if (!pong) co_return;
  for (MachineStatus& machine : status->machines)
    machine.answers = machine.answers || std::ranges::contains(machine.nodes, node.node);
}

}  // namespace

Task<Result<StatusAnswer>> status_in_any_case(Client& client, Duration deadline) {
  Result<ClusterStatus> status = DFS_AWAIT(client.status(false, deadline));
  if (status) co_return StatusAnswer{std::move(*status)};
  if (!is_retryable(status.code())) co_return status.error();
  co_return DFS_AWAIT(status_without_leader(client, status.error(), deadline));
}

Task<Result<StatusAnswer>> status_without_leader(Client& client, Error failure, Duration deadline) {
  Result<ClusterStatus> known = DFS_AWAIT(client.status(true, deadline));
  if (!known) co_return failure;
  StatusAnswer answer{std::move(*known), false, {}, std::move(failure)};
  ClusterStatus& status = answer.status;
  const uint64_t age_ms = std::min<uint64_t>(status.freshness.stale_ms, status.uptime_ms);
  const int64_t since_ms = client.bus().wall_ms() - static_cast<int64_t>(age_ms);
  for (MachineStatus& machine : status.machines) machine.answers = false;
  note_answer_of_head(status, status.heads.from);
  std::vector<Task<void>> calls;
  calls.push_back(call_roll_of_heads(&client, &answer));
  for (const NodeStatus& node : status.nodes)
    calls.push_back(call_roll_of_node(&client, node.view, &status));
  DFS_AWAIT(run_side_by_side(client.bus(), std::move(calls), kCalledAtOnce));
  status.health = "unavailable";
  if (status.heads.leader != 0) {
    status.reason = "head " + std::to_string(status.heads.leader) +
                    " leads but does not answer: " + answer.failure.text;
  }
  status.findings.assign(1, no_majority_finding(status.machines, since_ms));
  co_return answer;
}

}  // namespace dfs
