#include "tests/sim/everything/health_drill.h"

#include "tests/sim/everything/auditor.h"
#include "tests/sim/health/judge.h"

namespace dfs::sim::everything {

namespace {

HealthJudge judge_of(Stage& stage) {
  const auto paths = [&stage] {
    const auto is_file = [](const Promise& each) {
      return each.kind == Promise::Kind::name && each.content && each.is_certain();
    };
    std::vector<std::string> all;
    for (const PromisePointer& file : stage.ledger.promises(is_file)) all.push_back(file->path());
    return all;
  };
  const auto read_all = [&stage]() -> Result<void> {
    if (stage.must("the audit", audit_all_promises(stage))) return {};
    return {Code::corrupt, "the audit fails"};
  };
  return HealthJudge({stage.world, stage.findings, std::bind_front(&Stage::client, &stage), paths,
                      read_all, stage.scenario.nearly_full});
}

// Clients that know only one broker need it, whatever the cluster promises.
JudgedMachine judged_machine(Stage& stage, const Process& main, NodeId node) {
  const auto stop = [&stage, &main] {
    for (const auto& process : stage.world.processes()) {
      if (process->settings().relay && stage.options.one_broker_known) continue;
      if (process->machine() == main.machine() && process->running()) process->kill(Crash::machine);
    }
  };
  return {node, [node] { return node == 0; }, stop};
}

Result<void> try_machines(Stage& stage) {
  DFS_VALUE(const ClusterMap map, stage.await(stage.client().map()));
  std::vector<JudgedMachine> machines;
  for (const Process* head : stage.cluster.monitors())
    machines.push_back(judged_machine(stage, *head, 0));
  for (const Process* storage : stage.cluster.storages()) {
    for (const NodeView& node : map.nodes) {
      if (node.host == storage->name() && node.state == NodeState::up)
        machines.push_back(judged_machine(stage, *storage, node.node));
    }
  }
  return judge_of(stage).try_promises(std::move(machines));
}

bool is_no_fault(Stage& stage, const Result<void>& verdict) {
  if (!verdict) stage.findings.fault("the health is not true: " + verdict.error().describe());
  return stage.findings.good();
}

}  // namespace

bool has_no_finding(Stage& stage) {
  return is_no_fault(stage, judge_of(stage).check_no_finding());
}

bool keeps_promises_of_health(Stage& stage) {
  const Result<void> verdict = try_machines(stage);
  stage.cluster.start_all();
  return is_no_fault(stage, verdict);
}

}  // namespace dfs::sim::everything
