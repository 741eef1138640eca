#include "cli/commands/cluster/ask_status.h"

#include <algorithm>

#include "actors/client/machines/roll_call.h"
#include "cli/local/broker_doors.h"

namespace dfs::cli {

Result<StatusView> ask_status(Context& context) {
  const Duration deadline = std::min(context.options.timeout, kLeaderAnswersWithin);
  const auto status = context.session().run<ClusterStatus>(
      [&](Client& client) { return client.status(false, deadline); });
  if (status) return StatusView{*status, {status->heads, {}, false, status->machines}};
  if (exit_code_of(status.code()) != kExitUnavailable ||
      !any_accepts(context.known_brokers(), std::chrono::seconds(1))) {
    return status.error();
  }
  DFS_VALUE(const StatusAnswer known, context.session().run<StatusAnswer>([&](Client& client) {
    return status_without_leader(client, status.error(), deadline);
  }));
  StatusView view{
      known.status, {known.status.heads, known.answers, true, known.status.machines}, false};
  if (view.heads.list.leader == 0) view.status.reason = no_leader_text(view.heads);
  if (const std::string calls = calls_text(view.heads); !calls.empty()) {
    view.status.reason += "; " + calls;
  }
  return view;
}

}  // namespace dfs::cli
