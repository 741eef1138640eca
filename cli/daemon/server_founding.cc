#include "cli/daemon/server_founding.h"

#include "actors/accounts/passwords/first_password.h"
#include "actors/client/ask.h"
#include "cli/daemon/own_head.h"
#include "cli/terminal/output.h"
#include "messages/encoding/hex.h"

namespace dfs::cli {

namespace {

Task<Result<FoundedCluster>> prepare_as_administrator(Client& client, std::string s3_root,
                                                      bool rebuilds) {
  FoundedCluster cluster;
  const Blob first{lock::new_first_password(secure_random)};
  cluster.password = lock::new_first_password(secure_random);
  DFS_AWAIT_OK(ask_monitor(client, ResetPassword{kAdminName, first}));
  DFS_AWAIT_VALUE(cluster.log_in, client.log_in({kAdminName, first}));
  client.set_ticket(cluster.log_in.ticket.bytes);
  DFS_AWAIT_VALUE(cluster.log_in, client.change_password({first, {cluster.password}}));
  client.set_ticket(cluster.log_in.ticket.bytes);
  // A cluster that is being rebuilt takes no directory.
  if (!rebuilds) DFS_AWAIT_OK(client.make_dir(MakeDir{s3_root, true, 01777}));
  cluster.s3_key = {.access_key = "ZDFS" + to_hex(secure_random(8)),
                    .secret = {to_hex(secure_random(20))},
                    .label = "first key"};
  DFS_AWAIT_OK(ask_monitor(client, cluster.s3_key));
  DFS_AWAIT_VALUE(const MadeInvitation own, invite_machines(client, {}));
  cluster.own_token = own.invitation.token;
  DFS_AWAIT_VALUE(cluster.invited, invite_machines(client, {kFirstInvitationUses}));
  cluster.is_rebuilt = rebuilds;
  co_return cluster;
}

}  // namespace

Result<FoundedCluster> prepare_new_cluster(const DaemonOptions& head) {
  DFS_VALUE(SessionSettings settings, session_of_head(head));
  Session session(std::move(settings));
  return session.run<FoundedCluster>([&](Client& client) {
    return prepare_as_administrator(client, head.s3.root, !head.monitor.rebuild.empty());
  });
}

std::string welcome_text(const FoundedCluster& cluster, const std::string& console,
                         const std::string& s3, const std::string& keys) {
  const Invitation& invitation = cluster.invited.invitation;
  const std::string word = invitation_text(invitation);
  std::string text = cluster.is_rebuilt
                         ? "This machine has founded its cluster again, without files."
                         : "This machine has founded a new ZDFS cluster.";
  text += " Keep these lines; it shows them once.\n\n";
  const auto row = [&](const char* name, const std::string& value) { text += name + value + "\n"; };
  row("  console        ", console);
  row("  administrator  ", kAdminName);
  row("  password       ", cluster.password);
  if (!s3.empty()) row("  S3             ", s3);
  row("  access key     ", cluster.s3_key.access_key);
  row("  secret key     ", cluster.s3_key.secret.bytes);
  row("  fingerprint    ", fingerprint_of(invitation.cluster_keys.front()));
  text += "\nAdd up to " + counted(kFirstInvitationUses, "machine") + ", until " +
          human_time(cluster.invited.expires_ms) + ":\n";
  row("  dfsd server --data DIR --join ", word);
  text += "Set up a client:\n";
  row("  dfsctl connect ", word);
  if (cluster.is_rebuilt)
    text += "When all other servers have joined again:\n  dfsctl rebuild --nodes N\n";
  return text + "Save the secret keys; only " + printable(keys) +
         " has them, and a restore needs them:\n  dfsctl cluster save-keys FILE\n";
}

}  // namespace dfs::cli
