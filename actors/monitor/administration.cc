#include "actors/monitor/administration.h"

#include <algorithm>

#include "actors/monitor/cluster/operations.h"
#include "actors/monitor/cluster/shortage.h"

namespace dfs {

Result<TaskList> Administration::list_tasks(Rows&, const ListTasks& request,
                                            const Requester&) const {
  TaskList list;
  if (reign_->repairs) list.tasks = reign_->repairs->tasks();
  for (TaskView& task : reign_->jobs.tasks(request.idle)) list.tasks.push_back(std::move(task));
  if (list.tasks.size() > kBatchMax) list.tasks.resize(kBatchMax);
  return list;
}

void Administration::on(const Envelope& envelope, const ControlTask& request) {
  const bool starts = request.action == TaskAction::start && request.id == "rebalance";
  std::vector<PlannedMove> plan;
  if (starts && reign_->repairs) plan = reign_->repairs->plan();
  if (starts && request.dry_run) {
    return head_.service.answer_with(
        envelope, Result<ControlTaskReply>(ControlTaskReply{std::move(plan), {}}));
  }
  head_.service.propose_for(
      envelope, ControlTask::kType, envelope.body,
      [this, plan = std::move(plan)](const Envelope& origin, const Result<Outcome>& outcome) {
        if (!outcome || outcome->type != ControlTaskReply::kType) {
          return head_.service.answer(origin, outcome);
        }
        auto reply = decode<ControlTaskReply>(outcome->body);
        if (reply) reply->plan = plan;
        head_.service.answer_with(origin, reply);
      });
}

void Administration::on(const Envelope& envelope, const Join& request) {
  reign_->nodes.join(envelope, request);
}

void Administration::on(const Envelope& envelope, const ChangeNode& request) {
  if (request.action == NodeAction::remove && !request.dry_run) {
    const Result<void> headless = reign_->head_keeper.check_head_has_left(request.node);
    if (!headless) return head_.service.refuse(envelope, headless.error());
  }
  if (request.dry_run) {
    Rows rows(head_.table);
    return head_.service.answer_with(envelope, try_removal(rows, request.node));
  }
  if (request.action == NodeAction::remove && !request.accept_loss) {
    const Result<void> redundant = check_is_redundant(request.node);
    if (!redundant) return head_.service.refuse(envelope, redundant.error());
  }
  SetStanding change;
  change.node = request.node;
  change.standing = request.action == NodeAction::drain ? NodeStanding::draining : NodeStanding::in;
  change.remove = request.action == NodeAction::remove;
  change.reason = "an administrator asked for it";
  change.accept_loss = request.accept_loss;
  change.accepted = request.accepted;
  head_.service.propose_for(
      envelope, SetStanding::kType, encode(change),
      [this, node = request.node](const Envelope& origin, const Result<Outcome>& outcome) {
        const auto error = outcome && outcome->type == Type::Error
                               ? decode<ErrorReply>(outcome->body)
                               : Error{Code::invalid, ""};
        if (!error) return head_.service.answer(origin, outcome);
        head_.service.refuse(origin, with_advice(error->to_error(), node));
      });
}

// The log entry checks the groups. Only the leader knows the heartbeats and the archive.
Result<void> Administration::check_is_redundant(NodeId node) {
  DFS_CHECK(check_others_undamaged(head_.cluster, head_.members, node));
  return reign_->archiving ? reign_->archiving->check_can_spare(node) : Result<void>();
}

// The advice needs the heartbeats, which the log does not have. It replaces that of the log entry.
Error Administration::with_advice(Error refusal, NodeId number) {
  const NodeView* const node = head_.cluster.node(number);
  if (node == nullptr || !refusal.cause.contains("groups")) return refusal;
  Rows rows(head_.table);
  const Result<ChangeNodeReply> tried = try_removal(rows, number);
  if (!tried) return refusal;
  refusal.text = refusal.text.substr(0, refusal.text.find(';')) + "; " +
                 advice_for_removal(head_.cluster, head_.members, *node, !tried->losing.empty());
  return refusal;
}

}  // namespace dfs
