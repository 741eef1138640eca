#include "cli/kube/servers/renewal.h"

#include <algorithm>

#include "actors/client/ask.h"
#include "cli/kube/common/credentials.h"
#include "cli/kube/servers/release.h"
#include "cli/kube/servers/secrets.h"
#include "messages/crypto/invitation.h"
#include "messages/crypto/join_token.h"
#include "messages/crypto/ticket_text.h"
#include "messages/encoding/hex.h"
#include "messages/pod_users.h"

namespace dfs::kube {

namespace {

// Each of these three clears what has ended, and returns whether all is still valid.
Task<Result<bool>> check_tokens(Client& client, ReleaseSecrets& secrets) {
  DFS_AWAIT_VALUE(const TicketKeys keys, ask_monitor(client, GetTicketKeys{}));
  TicketJudge judge;
  judge.learn(keys.cluster, keys.version, keys.keys, keys.revoked);
  bool are_valid = true;
  for (std::string* text : {&secrets.driver[kControllerTokenKey], &secrets.driver[kNodeTokenKey],
                            &secrets.servers[kAdminTokenKey], &secrets.servers[kMetricsTokenKey]}) {
    const Result<std::string> bytes = ticket_of_text(*text);
    const Result<Ticket> ticket = bytes ? unverified_ticket(*bytes) : bytes.error();
    // A clock that is behind must not end a new token.
    if (ticket && judge.judge(*bytes, std::max(client.bus().wall_ms(), ticket->issued_ms)))
      continue;
    text->clear();
    are_valid = false;
  }
  co_return are_valid;
}

Task<Result<bool>> check_invitations(Client& client, SecretData& servers) {
  DFS_AWAIT_VALUE(const JoinTokenList open, client.join_tokens());
  bool are_valid = true;
  for (const char* key : {kHeadInvitationKey, kInvitationKey}) {
    Result<Invitation> invitation = parse_invitation(servers[key]);
    const std::string hash = invitation ? hash_of_token(invitation->token) : "";
    if (invitation && std::ranges::contains(open.tokens, hash, &JoinTokenView::hash)) {
      invitation->cluster_keys = words_in(servers[kClusterKeyKey]);
      servers[key] = invitation_text(*invitation);
    } else {
      servers[key].clear();
      are_valid = false;
    }
  }
  co_return are_valid;
}

Task<Result<bool>> check_gateway_key(Client& client, std::string& key) {
  const std::string name = key.substr(0, key.find(':'));
  for (ListSessions request{kKubernetesUser}; !name.empty();) {
    const Result<SessionList> page = DFS_AWAIT(client.sessions(request));
    if (page.code() == Code::not_found) break;
    DFS_CO_CHECK(page);
    if (std::ranges::contains(page->sessions, name, &SessionView::access_key)) co_return true;
    if (!page->more || page->sessions.empty()) break;
    request.after = page->sessions.back().session;
  }
  key.clear();
  co_return false;
}

// The client needs an administrator's ticket.
Task<Result<bool>> check_other_keys(Client& client, std::string brokers, ReleaseSecrets& secrets) {
  DFS_AWAIT_OK(describe_access(client, brokers, secrets.driver));
  DFS_AWAIT_OK(describe_access(client, brokers, secrets.servers));
  DFS_AWAIT_VALUE(const bool invites, check_invitations(client, secrets.servers));
  DFS_AWAIT_VALUE(const bool has_key, check_gateway_key(client, secrets.servers[kGatewayKeyKey]));
  const bool are_valid = invites && has_key;
  co_return are_valid;
}

// This ends all tokens of the user.
Task<Result<void>> log_in_by_key(Client& client, std::string user) {
  const Blob first{to_hex(secure_random(20))};
  DFS_AWAIT_OK(ask_monitor(client, ResetPassword{user, first}));
  DFS_AWAIT_VALUE(const TicketReply limited, client.log_in({user, first}));
  client.set_ticket(limited.ticket.bytes);
  DFS_AWAIT_VALUE(const TicketReply whole,
                  client.change_password({first, {to_hex(secure_random(20))}}));
  client.set_ticket(whole.ticket.bytes);
  co_return Result<void>();
}

Task<Result<void>> log_in_to_renew(Client& client) {
  Result<void> done = DFS_AWAIT(log_in_by_key(client, kRenewingUser));
  if (done.code() == Code::not_found) done = DFS_AWAIT(log_in_by_key(client, kKubernetesUser));
  if (done.code() != Code::not_found) co_return done;
  co_return Error{
      Code::not_found,
      std::string("the users of the chart are gone; run dfsctl user add --service --admin ") +
          kRenewingUser};
}

}  // namespace

Task<Result<void>> renew_secrets(Client& client, std::string root, std::string brokers,
                                 ReleaseSecrets& secrets) {
  const bool lacks_admin = secrets.wants_admin && secrets.admin.empty();
  DFS_AWAIT_VALUE(const bool has_tokens, check_tokens(client, secrets));
  if (const std::string token = secrets.servers[kAdminTokenKey]; !token.empty()) {
    client.set_ticket(*ticket_of_text(token));
    DFS_AWAIT_VALUE(const bool has_others, check_other_keys(client, brokers, secrets));
    if (has_tokens && has_others && !lacks_admin) co_return Result<void>();
    DFS_AWAIT_OK(add_service_user(client, kRenewingUser));
  }
  // Only a log-in makes tokens. It may end some, so the checks run again.
  DFS_AWAIT_OK(log_in_to_renew(client));
  DFS_AWAIT_OK(check_tokens(client, secrets));
  DFS_AWAIT_OK(check_other_keys(client, brokers, secrets));
  DFS_AWAIT_OK(fill_driver_secret(client, root, brokers, secrets.driver));
  DFS_AWAIT_OK(fill_servers_secret(client, brokers, secrets.servers));
  if (lacks_admin) DFS_AWAIT_OK(fill_admin_secret(client, secrets.admin));
  DFS_AWAIT_OK(ask_monitor(client, LogOut{}));
  co_return Result<void>();
}

}  // namespace dfs::kube
