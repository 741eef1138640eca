#include "actors/server/head_errands.h"

#include <algorithm>

#include "actors/accounts/passwords/first_password.h"
#include "actors/client/ask.h"
#include "actors/client/transfers/transfer.h"
#include "messages/encoding/hex.h"

namespace dfs::server {

Task<Result<FoundedCluster>> prepare_new_cluster(Client& client, std::string s3_root,
                                                 bool rebuilds) {
  const RandomBytes random = client.workbench().random_bytes;
  FoundedCluster cluster;
  const Blob first{lock::new_first_password(random)};
  cluster.password = lock::new_first_password(random);
  DFS_AWAIT_OK(ask_monitor(client, ResetPassword{kAdminName, first}));
  DFS_AWAIT_VALUE(cluster.log_in, client.log_in({kAdminName, first}));
  client.set_ticket(cluster.log_in.ticket.bytes);
  DFS_AWAIT_VALUE(cluster.log_in, client.change_password({first, {cluster.password}}));
  client.set_ticket(cluster.log_in.ticket.bytes);
  // A cluster that is being rebuilt takes no directory.
  if (!rebuilds) DFS_AWAIT_OK(client.make_dir(MakeDir{s3_root, true, 01777}));
  cluster.s3_key = {.access_key = "ZDFS" + to_hex(random(8)),
                    .secret = {to_hex(random(20))},
                    .label = "first key"};
  DFS_AWAIT_OK(ask_monitor(client, cluster.s3_key));
  DFS_AWAIT_VALUE(const MadeInvitation own, invite_machines(client, {}));
  cluster.own_token = own.invitation.token;
  DFS_AWAIT_VALUE(cluster.invited, invite_machines(client, {kFirstInvitationUses}));
  cluster.is_rebuilt = rebuilds;
  co_return cluster;
}

Task<Result<RestorePhase>> restore_phase(Client& client) {
  DFS_AWAIT_VALUE(const RestoreState state, ask_monitor(client, RestoreHeads{0, UINT32_MAX, true}));
  co_return state.phase;
}

// No broker knows a head that has stepped back.
Task<Result<HeadRetired>> retire_head(Client& client, std::string endpoint, MemberId id,
                                      RetireHead request) {
  const Workbench bench = client.workbench();
  DFS_AWAIT_VALUE(
      const Answer<RetireHead> answer,
      bench.calls.call(endpoint, "monitor/" + std::to_string(id), request, {bench.ask_deadline}));
  co_return answer.message;
}

Task<Result<bool>> is_listed(Client& client, MemberId id) {
  DFS_AWAIT_VALUE(const HeadList list, ask_monitor(client, ListHeads{}));
  co_return std::ranges::contains(list.heads, id, &HeadStatus::head);
}

}  // namespace dfs::server
