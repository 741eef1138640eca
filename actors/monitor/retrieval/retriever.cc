#include "actors/monitor/retrieval/retriever.h"

#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/retrieval/operations.h"
#include "actors/monitor/retrieval/restore_run.h"

namespace dfs::retrieval {

JobPace Retriever::pace() const {
  return {.rest = std::chrono::hours(1), .lanes_at_once = kRunningRestoresMax + 1};
}

std::vector<OrderRow> Retriever::running() const {
  Rows rows(world_.head.table);
  Result<std::vector<OrderRow>> all = all_orders(rows);
  if (!all) return {};
  std::erase_if(*all, [](const OrderRow& each) { return !each.view.is_running(); });
  return std::move(*all);
}

std::vector<JobLane> Retriever::lanes() const {
  std::vector<JobLane> all = {kClearing};
  for (const OrderRow& order : running()) all.push_back(order.view.number);
  return all;
}

JobState Retriever::state() const {
  std::string text;
  for (const OrderRow& order : running()) {
    text += (text.empty() ? "restore " : ", restore ") + std::to_string(order.view.number) +
            " has brought " + std::to_string(order.view.files) + " files";
  }
  return {!text.empty(), text};
}

Task<Result<JobStep>> Retriever::step(JobLane lane, JobGate& gate) {
  if (lane == kClearing) co_return DFS_AWAIT(clear());
  if (!runs_.contains(lane))
    runs_[lane] = std::make_shared<RestoreRun>(world_, gate, points_, lane);
  const std::shared_ptr<RestoreRun> run = runs_[lane];
  const Result<void> done = DFS_AWAIT(run->step());
  if (!std::ranges::contains(lanes(), lane)) co_return JobStep();
  DFS_CO_CHECK(done);
  co_return JobStep{.more = true, .deleted = 1};  // so the runner forgets an earlier trouble
}

Task<Result<JobStep>> Retriever::clear() {
  const std::vector<JobLane> wanted = lanes();
  std::erase_if(runs_, [&](const auto& run) { return !std::ranges::contains(wanted, run.first); });
  Rows rows(world_.head.table);
  DFS_CO_VALUE(const auto order, next_to_clear(rows));
  if (order) DFS_AWAIT_OK(apply_command(world_.head, ClearRetrievals()));
  co_return JobStep{.more = order.has_value()};
}

void Retriever::begin(JobRunner& runner) {
  runner_ = &runner;
  runner.run(*this);
}

void Retriever::stop() {
  runner_ = nullptr;
  runs_.clear();
  healer_.stop();
  points_.stop();
}

void Retriever::applied(const Command& command) {
  const bool changes_lanes = command.type == BeginRetrieval::kType ||
                             command.type == EndRetrieval::kType ||
                             command.type == CancelVaultRestore::kType;
  if (!changes_lanes || runner_ == nullptr) return;
  runner_->wake(kind, kClearing);
  runner_->wake(job::kQuotas);  // a restored quota has counted nothing yet
}

std::string Retriever::trouble_of(uint64_t number) const {
  if (settings_of(world_.head.table, kind).paused) {
    return "the task is paused; dfsctl tasks resume vault-restore lets it go on";
  }
  return runner_ != nullptr ? runner_->trouble_of(kind, number) : "";
}

}  // namespace dfs::retrieval
