#include "cli/daemon/server_plan.h"

#include <algorithm>
#include <filesystem>

#include "broker/runtime/resolver.h"
#include "cli/daemon/loopback_names.h"
#include "cli/daemon/own_address.h"
#include "cli/daemon/server_options.h"
#include "cli/local/introduction.h"
#include "cli/parsing/endpoints.h"
#include "messages/crypto/join_token.h"

namespace dfs::cli {

namespace {

constexpr Duration kInvitationChecked = std::chrono::seconds(20);

Result<void> check_ports(const DaemonOptions& options) {
  for (int port = 0; port < kServerPorts; ++port) {
    DFS_CHECK(check_port_free(endpoint_after(options.listen, port), "listen"));
  }
  DFS_CHECK(check_port_free("tcp://" + options.server.console_listen, "console-listen"));
  return options.s3.listen.empty() ? Result<void>()
                                   : check_port_free("tcp://" + options.s3.listen, "s3-listen");
}

// The invitation may stay in the settings of a member. It then only names further brokers.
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
  if (!is_member) {
    DFS_VALUE(state.card, describe_cluster({invitation->brokers, invitation->cluster_keys},
                                           {plan.token, true}, kInvitationChecked));
    state.invited_by = hash_of_token(plan.token);
    return {};
  }
  const std::vector<std::string>& own = state.card.cluster_keys;
  if (std::ranges::find_first_of(own, invitation->cluster_keys) == own.end()) {
    return {Code::invalid, plan.home.path() +
                               " belongs to another cluster than the invitation; start without "
                               "--join, or with an empty directory"};
  }
  state.card.brokers = known_brokers(invitation->brokers, state.card.brokers, {});
  state.invited_by = hash_of_token(plan.token);
  return {};
}

Result<void> check_founding(const ServerPlan& plan) {
  if (const std::string used = plan.home.used_directory(); !used.empty()) {
    return {Code::invalid, used +
                               " has data of a cluster, so the server founds no new one; give "
                               "--join with an invitation of that cluster, or an empty directory"};
  }
  return {};
}

// A server that starts without these would look healthy, and serve nothing or too little.
Result<void> check_whole(const ServerHome& home, bool restores) {
  if (const std::string left = home.forgotten_directory(); !left.empty()) {
    return {Code::usage,
            left +
                " has blocks of this server too; add it to --data. To give its blocks up, delete " +
                left + kServerNodeFolder};
  }
  if (!home.state().is_only_head || home.has_head() || restores) return {};
  return {Code::not_found,
          "this machine has the only head of the cluster, but no data directory has the folder "
          "head; mount its disk, or restore the head with --restore"};
}

Result<void> choose_address(ServerPlan& plan) {
  DaemonOptions& options = plan.options;
  if (options.advertise.empty()) {
    options.advertise = is_wildcard(options.listen) ? own_address(plan.state.card.brokers)
                                                    : HostPort::of(options.listen).host;
  }
  const std::string broker = announced(options, options.listen);
  if (options.storage.host.empty())
    options.storage.host = machine_name() + "@" + HostPort::of(broker).host;
  options.brokers = plan.state.card.brokers;
  DFS_CHECK(check_loopback_names(Role::server, options));
  // A head that the others cannot reach would keep the cluster from growing.
  if (plan.home.is_new() && !reaches_itself(options.listen, broker)) {
    return {Code::unavailable, "this machine does not reach itself at " + broker +
                                   "; correct --advertise, or publish the ports there"};
  }
  if (plan.state.founding) options.brokers.clear();
  if (plan.state.founding || plan.home.has_head() || plan.home.has_keys())
    options.brokers = known_brokers({broker}, options.brokers, {});
  return {};
}

}  // namespace

Result<ServerPlan> plan_server(DaemonOptions options) {
  for (std::string& directory : options.directories) {
    std::error_code unknown;
    directory =
        std::filesystem::absolute(directory + "/", unknown).lexically_normal().parent_path();
  }
  DFS_VALUE(ServerHome home, ServerHome::look_at(options.directories));
  const ServerState state = home.state();
  ServerPlan plan{std::move(options), std::move(home), state};
  const MonitorSettings& monitor = plan.options.monitor;
  const bool restores = !monitor.restore.empty() || !monitor.restore_from.empty();
  if (restores && !plan.home.has_keys()) {
    return Error{Code::usage, "a restore needs the keys of the cluster; copy them to " +
                                  plan.home.path() + kServerKeysFolder};
  }
  DFS_CHECK(check_whole(plan.home, restores));
  if (plan.home.is_new()) DFS_CHECK(check_ports(plan.options));
  if (!plan.options.server.join.empty()) {
    DFS_CHECK(take_invitation(plan));
  } else if (plan.home.is_new() && !restores) {
    DFS_CHECK(check_founding(plan));
    plan.state.founding = true;
  }
  DFS_CHECK(choose_address(plan));
  return plan;
}

Result<void> begin_plan(ServerPlan& plan) {
  DFS_CHECK(plan.home.take());
  if (plan.state.founding && !plan.home.has_keys()) {
    const KeyPair cluster = make_key_pair();
    const KeyPair sealing = make_key_pair();
    DFS_CHECK(plan.home.install(
        {{cluster.public_key}, {cluster.secret_key}, sealing.public_key, {sealing.secret_key}}));
  }
  std::vector<std::string>& keys = plan.state.card.cluster_keys;
  if (plan.home.has_keys()) {
    DFS_VALUE(const HeadKeys own, head_keys({.keys = plan.home.path() + kServerKeysFolder}));
    keys = known_brokers(own.cluster_keys, keys, {});
  }
  plan.options.security_options.cluster_keys = keys;
  const bool is_changed = plan.home.is_new() || encode(plan.state) != encode(plan.home.state());
  return is_changed ? plan.home.save(plan.state) : Result<void>();
}

}  // namespace dfs::cli
