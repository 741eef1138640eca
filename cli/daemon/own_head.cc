#include "cli/daemon/own_head.h"

#include <algorithm>
#include <limits>

#include "actors/client/ask.h"
#include "actors/client/invite.h"

namespace dfs::cli {

namespace {

template <class T>
Result<T> run_as_head(const DaemonOptions& head, std::function<Task<Result<T>>(Client&)> flow) {
  DFS_VALUE(SessionSettings settings, session_of_head(head));
  settings.deadline = std::chrono::seconds(3);
  return Session(std::move(settings)).run<T>(std::move(flow));
}

}  // namespace

Result<SessionSettings> session_of_head(const DaemonOptions& head) {
  SessionSettings settings;
  settings.brokers = known_brokers({announced(head, head.listen)}, head.join, {});
  settings.pool_threads = 1;
  settings.finds_heads = false;
  settings.as_head = true;
  DFS_VALUE(settings.security, head_security(head.security_options));
  return settings;
}

Result<RestorePhase> restore_phase(const DaemonOptions& head) {
  const RestoreHeads never{0, std::numeric_limits<uint32_t>::max(), true};
  DaemonOptions alone = head;
  alone.join.clear();  // a former head would answer that there is nothing to restore
  DFS_VALUE(const RestoreState state, run_as_head<RestoreState>(alone, [&](Client& client) {
              return ask_monitor(client, never);
            }));
  return state.phase;
}

Result<std::string> invite_own_node(const DaemonOptions& head) {
  DFS_VALUE(const MadeInvitation made, run_as_head<MadeInvitation>(head, [](Client& client) {
              return invite_machines(client, {});
            }));
  return made.invitation.token;
}

Result<bool> is_listed(const DaemonOptions& head, MemberId id) {
  DFS_VALUE(const HeadList list, run_as_head<HeadList>(head, [](Client& client) {
              return ask_monitor(client, ListHeads{});
            }));
  return std::ranges::count(list.heads, id, &HeadStatus::head) > 0;
}

}  // namespace dfs::cli
