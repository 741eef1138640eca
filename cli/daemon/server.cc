#include "cli/daemon/server.h"

#include <unistd.h>

#include <iostream>
#include <thread>

#include "cli/daemon/one_time.h"
#include "cli/daemon/owners.h"
#include "cli/daemon/roles.h"
#include "cli/daemon/server_from_vault.h"
#include "cli/daemon/server_process.h"

namespace dfs::cli {

namespace {

constexpr Duration kNameAwaited = std::chrono::minutes(2);

// A network may come at any time. But a name that stays unknown is most likely wrong.
Result<ServerPlan> plan_with_network(const DaemonOptions& options) {
  const Instant begun = steady_now();
  for (bool is_told = false;; is_told = true) {
    Result<ServerPlan> plan = plan_server(options);
    if (plan) return plan;
    const bool awaits_name =
        plan.error().has_reason(kNameAstray) && steady_now() - begun < kNameAwaited;
    if (!awaits_name && !plan.error().has_reason(kNoNetwork)) return plan;
    if (!is_told) {
      std::cout << plan.error().text << "; the server waits "
                << (awaits_name ? "2 min for the name" : "for one") << std::endl;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(500));
  }
}

// From one start of the roles to their stop. Returns whether the server shall begin anew.
Result<bool> live_once(DaemonOptions& options, Marker& pid) {
  DFS_VALUE(ServerPlan plan, plan_with_network(options));
  if (!plan.boot.remark.empty()) std::cout << plan.boot.remark << std::endl;
  DFS_CHECK(plan.home.take());
  DFS_CHECK(server::write_plan(plan.boot, plan.disks, plan.home));
  if (!options.pid_file.empty()) DFS_CHECK(pid.write(options.pid_file, std::to_string(getpid())));
  DFS_CHECK(load_from_vault(plan));
  server::Life life(plan.boot, plan.home.path(), plan.home.head_files(), plan.follows_network);
  DFS_VALUE(const bool was_signalled, ServerProcess(plan).run(life));
  server::finish_life(life, plan.home);
  if (life.has_arrived()) {
    delete_one_time_flags(options.server.once);  // the stop may have come before that step
    forget_one_time_flags(options);
  }
  if (life.failure()) return *life.failure();
  return life.begins_anew() && !was_signalled;
}

}  // namespace

int run_server(DaemonOptions options) {
  const auto refuse = std::bind_front(fail_daemon, Role::server);
  if (const Result<void> owned = check_owners_of_server(options.directories); !owned)
    return refuse(owned.error());
  if (const Result<void> taken = take_one_time_flags(options); !taken) return refuse(taken.error());
  Marker pid;
  while (true) {
    const Result<bool> goes_on = live_once(options, pid);
    if (!goes_on) return refuse(goes_on.error());
    if (!*goes_on) return 0;
  }
}

}  // namespace dfs::cli
