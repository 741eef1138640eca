// The administrator, who sets the jobs to work while the users are busy.
#pragma once

#include "actors/client/ask.h"
#include "tests/sim/everything/stage.h"

namespace dfs::sim::everything {

class Operator {
 public:
  Operator(Stage& stage, Random random) : stage_(stage), random_(random) {}

  void begin();  // again after each loss of the heads
  void end() { flows_.clear(); }
  Done back_up();
  Done set_lifecycle(std::string bucket);
  // The files of all backups, the oldest first.
  std::vector<std::string> backups;

 private:
  struct Action {
    const char* name;
    uint64_t weight;
    Done (Operator::*run)();
  };
  static const Action kActions[];

  Task<void> run();
  Task<void> keep_changing_key();
  Task<void> keep_switching_formats();
  Done order_move();
  Done abort_moves();
  Done set_move_rule();
  Done set_pool_of_directory();
  Done make_late_pool();
  Done steer_task();
  Done change_lifecycle();
  Done make_bucket();
  Done delete_version();
  Done make_snapshot();
  Done delete_snapshot();
  Done forget_history();
  Done back_up_if_needed();

  template <Request R>
  Done ask(R request) {
    const std::string what = std::string(R::kName) + " " + to_json(request);
    stage_.tell("operator", what);
    const auto answer = DFS_AWAIT(ask_monitor(stage_.client(), request));
    stage_.tell("operator", what + ": " + (answer ? "done" : answer.error().describe()));
    if (!answer) co_return answer.error();
    co_return Result<void>();
  }
  Done ask_under(Ledger::Claim& claim, Done request);
  std::string some_directory(bool bucket = false);
  std::string some_pool(const std::string& path);

  Stage& stage_;
  Random random_;
  TaskScope flows_;
};

}  // namespace dfs::sim::everything
