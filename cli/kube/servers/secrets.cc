#include "cli/kube/servers/secrets.h"

#include "actors/client/ask.h"
#include "actors/client/invite.h"
#include "cli/kube/common/credentials.h"
#include "cli/kube/servers/release.h"
#include "messages/crypto/saved_keys.h"
#include "messages/crypto/ticket_text.h"
#include "messages/doors/access_keys.h"
#include "messages/encoding/hex.h"
#include "messages/pod_users.h"

namespace dfs::kube {

namespace {

Task<Result<void>> fill_token(Client& client, AddServiceToken request, std::string& value) {
  if (!value.empty()) co_return Result<void>();
  request.user = kKubernetesUser;
  request.lasts_ms = kNoEndMs;
  if (request.below == "/") request.below.clear();
  DFS_AWAIT_VALUE(const TicketReply token, client.add_service_token(request));
  value = ticket_text(token.ticket.bytes);
  co_return Result<void>();
}

Task<Result<void>> fill_invitation(Client& client, std::string brokers, bool allows_head,
                                   std::string& value) {
  if (!value.empty()) co_return Result<void>();
  DFS_AWAIT_VALUE(
      MadeInvitation made,
      invite_machines(client, {.uses = kBatchMax, .allows_head = allows_head, .endless = true}));
  made.invitation.brokers = words_in(brokers);  // the cluster may have only its first head so far
  value = invitation_text(made.invitation);
  co_return Result<void>();
}

Task<Result<void>> fill_gateway_key(Client& client, std::string& value) {
  if (!value.empty()) co_return Result<void>();
  const AddAccessKey gateway{.access_key = "ZDFS" + to_hex(secure_random(8)),
                             .secret = {to_hex(secure_random(20))},
                             .user = kKubernetesUser,
                             .label = "gateways of the chart",
                             .gateway = true};
  DFS_AWAIT_OK(ask_monitor(client, gateway));
  value = gateway.access_key + ":" + gateway.secret.bytes;
  co_return Result<void>();
}

}  // namespace

Task<Result<void>> add_service_user(Client& client, std::string name) {
  const Result<UserReply> added =
      DFS_AWAIT(client.add_user({name, {to_hex(secure_random(20))}, Role::admin}));
  if (!added && added.code() != Code::exists) co_return added.error();
  co_return Result<void>();
}

Task<Result<void>> describe_access(Client& client, std::string brokers, SecretData& data) {
  DFS_AWAIT_VALUE(const ClusterCard card, ask_monitor(client, DescribeCluster{}));
  if (card.cluster_keys.empty()) {
    co_return Error{Code::invalid, "the cluster has no keys, so it cannot keep pods apart"};
  }
  data[kBrokersKey] = brokers.empty() ? with_commas(card.brokers) : brokers;
  data[kClusterKeyKey] = with_commas(card.cluster_keys);
  co_return Result<void>();
}

Task<Result<void>> fill_driver_secret(Client& client, std::string root, std::string brokers,
                                      SecretData& data) {
  DFS_AWAIT_OK(describe_access(client, brokers, data));
  DFS_AWAIT_OK(add_service_user(client, kKubernetesUser));
  DFS_AWAIT_OK(client.make_dir(MakeDir{root, true}, Links::refused));
  DFS_AWAIT_OK(fill_token(client, {"", "controller of volumes", root}, data[kControllerTokenKey]));
  AddServiceToken mounts{"", "mounts of volumes", root};
  mounts.others = ForOthers::all;
  co_return DFS_AWAIT(fill_token(client, mounts, data[kNodeTokenKey]));
}

Task<Result<void>> fill_servers_secret(Client& client, std::string brokers, SecretData& data) {
  DFS_AWAIT_OK(describe_access(client, brokers, data));
  DFS_AWAIT_OK(add_service_user(client, kKubernetesUser));
  DFS_AWAIT_OK(add_service_user(client, kRenewingUser));
  DFS_AWAIT_OK(fill_token(client, {"", "the chart", ""}, data[kAdminTokenKey]));
  AddServiceToken metrics{"", "metrics of the chart", ""};
  metrics.read_only = true;
  DFS_AWAIT_OK(fill_token(client, metrics, data[kMetricsTokenKey]));
  DFS_AWAIT_OK(fill_invitation(client, brokers, true, data[kHeadInvitationKey]));
  DFS_AWAIT_OK(fill_invitation(client, brokers, false, data[kInvitationKey]));
  co_return DFS_AWAIT(fill_gateway_key(client, data[kGatewayKeyKey]));
}

Task<Result<void>> fill_admin_secret(Client& client, SecretData& data) {
  DFS_AWAIT_VALUE(const SavedKeys saved, ask_monitor(client, ExportKeys{}));
  data["keys"] = saved_keys_text(saved);
  co_return Result<void>();
}

}  // namespace dfs::kube
