#include "cli/kube/servers/secrets.h"

#include "actors/client/ask.h"
#include "actors/client/invite.h"
#include "cli/kube/common/credentials.h"
#include "cli/kube/servers/release.h"
#include "messages/crypto/saved_keys.h"
#include "messages/crypto/ticket_text.h"
#include "messages/doors/access_keys.h"
#include "messages/encoding/hex.h"

namespace dfs::kube {

namespace {

// Its password is random, and no one learns it.
Task<Result<void>> add_service_user(Client& client) {
  const Result<UserReply> added =
      DFS_AWAIT(client.add_user({kServiceUser, {to_hex(secure_random(20))}, Role::admin}));
  if (!added && added.code() != Code::exists) co_return added.error();
  co_return Result<void>();
}

Task<Result<std::string>> make_token(Client& client, std::string label, std::string below,
                                     ForOthers others) {
  if (below == "/") below.clear();
  DFS_AWAIT_VALUE(const TicketReply token,
                  client.add_service_token({kServiceUser, label, below, false, kNoEndMs, others}));
  co_return ticket_text(token.ticket.bytes);
}

Task<Result<SecretData>> describe_access(Client& client, std::string brokers) {
  DFS_AWAIT_VALUE(const ClusterCard card, ask_monitor(client, DescribeCluster{}));
  if (card.cluster_keys.empty()) {
    co_return Error{Code::invalid, "the cluster has no keys, so it cannot keep pods apart"};
  }
  SecretData data;
  data[kBrokersKey] = brokers.empty() ? with_commas(card.brokers) : brokers;
  data[kClusterKeyKey] = with_commas(card.cluster_keys);
  co_return data;
}

Task<Result<std::string>> make_invitation(Client& client, std::string brokers, bool allows_head) {
  DFS_AWAIT_VALUE(
      MadeInvitation made,
      invite_machines(client, {.uses = kBatchMax, .allows_head = allows_head, .endless = true}));
  made.invitation.brokers = words_in(brokers);  // the cluster has only its first head so far
  co_return invitation_text(made.invitation);
}

}  // namespace

Task<Result<SecretData>> make_driver_secret(Client& client, std::string root, std::string brokers) {
  DFS_AWAIT_VALUE(SecretData data, describe_access(client, brokers));
  DFS_AWAIT_OK(add_service_user(client));
  DFS_AWAIT_OK(client.make_dir(MakeDir{root, true}, Links::refused));
  DFS_AWAIT_VALUE(data[kControllerTokenKey],
                  make_token(client, "controller of volumes", root, ForOthers::none));
  DFS_AWAIT_VALUE(data[kNodeTokenKey],
                  make_token(client, "mounts of volumes", root, ForOthers::all));
  co_return data;
}

Task<Result<SecretData>> make_servers_secret(Client& client, std::string brokers) {
  DFS_AWAIT_VALUE(SecretData data, describe_access(client, brokers));
  DFS_AWAIT_OK(add_service_user(client));
  DFS_AWAIT_VALUE(data[kHeadInvitationKey], make_invitation(client, brokers, true));
  DFS_AWAIT_VALUE(data[kInvitationKey], make_invitation(client, brokers, false));
  DFS_AWAIT_VALUE(data[kAdminTokenKey], make_token(client, "the chart", "", ForOthers::none));
  const AddAccessKey gateway{.access_key = "ZDFS" + to_hex(secure_random(8)),
                             .secret = {to_hex(secure_random(20))},
                             .user = kServiceUser,
                             .label = "gateways of the chart",
                             .gateway = true};
  DFS_AWAIT_OK(ask_monitor(client, gateway));
  data[kGatewayKeyKey] = gateway.access_key + ":" + gateway.secret.bytes;
  co_return data;
}

Task<Result<SecretData>> make_admin_secret(Client& client, SecretData known) {
  DFS_AWAIT_VALUE(const SavedKeys saved, ask_monitor(client, ExportKeys{}));
  known["keys"] = saved_keys_text(saved);
  co_return known;
}

}  // namespace dfs::kube
