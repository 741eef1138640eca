#include "cli/daemon/server_joining.h"

#include <algorithm>
#include <thread>

#include "cli/local/broker_doors.h"
#include "cli/local/introduction.h"
#include "messages/crypto/join_token.h"

namespace dfs::cli {

namespace {

constexpr Duration kInvitationChecked = std::chrono::seconds(20);
constexpr Duration kHeadAccepts = std::chrono::seconds(3);

// An invitation has all addresses of a server, and the cluster announces one of them. If this
// machine reaches only another one, it asks the server to announce that.
Result<ClusterCard> find_heads(const Invitation& invitation) {
  const ClusterCard known{invitation.brokers, invitation.cluster_keys};
  DescribeCluster request{invitation.token, true};
  DFS_VALUE(ClusterCard card, describe_cluster(known, request, kInvitationChecked));
  if (any_accepts(card.brokers, kHeadAccepts)) return card;

  const std::vector<std::string> closed = closed_doors(known.brokers, kHeadAccepts);
  for (const std::string& alias : known.brokers) {
    if (std::ranges::count(closed, alias) > 0) continue;
    request.reached_at = alias;
    for (const Instant end = steady_now() + kInvitationChecked; steady_now() < end;) {
      const Result<ClusterCard> now =
          describe_cluster({{alias}, known.cluster_keys}, request, kHeadAccepts);
      if (now && any_accepts(now->brokers, kHeadAccepts)) return now;
      std::this_thread::sleep_for(std::chrono::milliseconds(500));
    }
  }
  return Error{
      Code::unavailable,
      "this machine reaches the cluster, but not the address that the cluster announces, " +
          card.brokers.front() +
          "; connect it to that network, or give the other servers --advertise"};
}

// After a rebuild, the same cluster may have new keys.
Result<void> take_new_keys(ServerPlan& plan, const Invitation& invitation) {
  const Result<ClusterCard> card = find_heads(invitation);
  if (!card || card->cluster.empty() || card->cluster != plan.home.cluster_of_node()) {
    return {Code::invalid, plan.home.path() +
                               " belongs to another cluster than the invitation; start without "
                               "--join, or with an empty directory"};
  }
  if (plan.home.has_head() || plan.home.has_keys()) {
    return {Code::invalid, "the cluster has new keys, but " + plan.home.path() +
                               " has its former head; move the folders head and keys away"};
  }
  plan.state.card = {card->brokers, card->cluster_keys};
  return {};
}

}  // namespace

Result<void> take_invitation(ServerPlan& plan) {
  ServerState& state = plan.state;
  const bool is_member = state.founding || !state.gateway_key.bytes.empty() ||
                         (plan.home.has_head() && !plan.home.is_new());
  const std::string& given = plan.options.server.join;
  const Result<Invitation> invitation = read_invitation(given);
  if (!invitation) return is_member && given.starts_with('@') ? Result<void>() : invitation.error();
  plan.token = invitation->token;
  if (state.invited_by == hash_of_token(plan.token)) return {};
  plan.is_newly_invited = true;
  state.invited_by = hash_of_token(plan.token);
  if (!is_member) {
    DFS_VALUE(const ClusterCard card, find_heads(*invitation));
    state.card = {card.brokers, card.cluster_keys};
    return {};
  }
  const std::vector<std::string>& own = state.card.cluster_keys;
  if (std::ranges::find_first_of(own, invitation->cluster_keys) == own.end())
    return take_new_keys(plan, *invitation);
  state.card.brokers = known_brokers(invitation->brokers, state.card.brokers, {});
  return {};
}

}  // namespace dfs::cli
