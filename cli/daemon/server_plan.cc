#include "cli/daemon/server_plan.h"

#include <filesystem>

#include "broker/runtime/resolver.h"
#include "cli/daemon/loopback_names.h"
#include "cli/daemon/own_address.h"
#include "cli/daemon/server_from_vault.h"
#include "cli/daemon/server_joining.h"
#include "cli/daemon/server_options.h"
#include "cli/local/key_copy.h"
#include "cli/parsing/endpoints.h"
#include "messages/crypto/saved_keys.h"

namespace dfs::cli {

namespace {

// Heads and nodes connect again after half a second at most.
constexpr Duration kListensForCallers = std::chrono::milliseconds(1200);

Result<void> check_ports(const DaemonOptions& options) {
  for (int port = 0; port < kServerPorts; ++port) {
    DFS_CHECK(check_port_free(endpoint_after(options.listen, port), "listen"));
  }
  DFS_CHECK(check_port_free("tcp://" + options.server.console_listen, "console-listen"));
  return options.s3.listen.empty() ? Result<void>()
                                   : check_port_free("tcp://" + options.s3.listen, "s3-listen");
}

Result<void> check_founding(const ServerPlan& plan) {
  if (const std::string used = plan.home.used_directory(); !used.empty()) {
    return {Code::invalid, used +
                               " has data of a cluster, so the server founds no new one; give "
                               "--join with an invitation of that cluster, or an empty directory"};
  }
  const auto refusal = [](const std::string& why) {
    return Error{Code::usage,
                 "the data directories are empty, and " + why +
                     ". If a disk is missing, mount it. To return to that cluster, give --join "
                     "with a new invitation, or --restore if it has lost its heads. For a new "
                     "cluster, give --found yes"};
  };
  const DaemonOptions& options = plan.options;
  if (options.server.found == "yes") return {};
  if (options.server.found == "no") return refusal("the setting found says that a cluster exists");
  // Only members connect to the ports of the news and of the log.
  const std::string caller =
      first_caller({endpoint_after(options.listen, 1), endpoint_after(options.listen, 2),
                    raft_endpoint_of(options.listen)},
                   kListensForCallers);
  if (caller.empty()) return {};
  return refusal(caller + " calls this machine as a head of its cluster");
}

// A server that starts without these would look healthy, and serve nothing or too little.
Result<void> check_whole(const ServerHome& home, bool gets_head) {
  if (const std::string left = home.forgotten_directory(); !left.empty()) {
    return {Code::usage,
            left +
                " has blocks of this server too; add it to --data. To give its blocks up, delete " +
                left + kServerNodeFolder};
  }
  if (home.has_head() && !home.has_keys() && !gets_head) {
    return {Code::not_found, home.path() +
                                 " has the folder head, but not the folder keys; move that there "
                                 "from the former disk, or from another head"};
  }
  if (!home.state().is_only_head || home.has_head() || gets_head) return {};
  return {Code::not_found,
          "this machine has the only head of the cluster, but no data directory has the folder "
          "head; mount its disk, or restore the head with --restore"};
}

// `named` is the value of --restore or --rebuild. It becomes the id of the cluster.
Result<void> take_key_copy(ServerPlan& plan, std::string& named) {
  if (named.empty() || is_cluster_id(named)) return {};
  DFS_VALUE(SavedKeys saved, read_key_copy(named));
  const std::optional<Identity> head = plan.home.head_identity();
  const std::string own = head ? head->cluster : plan.home.cluster_of_node();
  if (saved.cluster.empty()) saved.cluster = own;
  if (saved.cluster.empty() && plan.options.monitor.restore_from.empty()) {
    return {Code::usage, "the folder " + named + " does not name its cluster; copy it to " +
                             plan.home.path() + kServerKeysFolder +
                             ", and give the id that DIR/storage/identity on any server has"};
  }
  if (!own.empty() && own != saved.cluster) {
    return {Code::invalid, named + " has the keys of cluster " + saved.cluster + ", but " +
                               plan.home.path() + " belongs to cluster " + own};
  }
  ServerState& state = plan.state;
  state.card.brokers = known_brokers(state.card.brokers, saved.brokers, {});
  for (const std::string& node : saved.nodes)
    state.servers = known_brokers(state.servers, {broker_beside(node)}, {});
  const std::string folder = plan.home.path() + kServerKeysFolder;
  const Result<HeadKeys> present = head_keys({.keys = folder});
  if (!present || digest_of(*present) != digest_of(saved.keys)) {
    // The keys have changed, and only the operator knows which ones are newer.
    if (present && head) {
      return {Code::invalid, named +
                                 " has other keys than the head of this machine. If the head "
                                 "has the newer ones, give " +
                                 folder + " in place of the file; else move that folder away"};
    }
    plan.keys = std::move(saved.keys);
  }
  named = std::move(saved.cluster);
  return {};
}

Result<void> plan_restore(ServerPlan& plan) {
  DFS_CHECK(take_key_copy(plan, plan.options.monitor.restore));
  if (!plan.keys && !plan.home.has_keys()) {
    return {Code::usage,
            "a restore needs the keys of the cluster; give --restore the file of dfsctl cluster "
            "save-keys, or copy the folder keys to " +
                plan.home.path() + kServerKeysFolder};
  }
  plan.state.invites_itself = plan.home.cluster_of_node().empty() && plan.token.empty();
  return {};
}

Result<void> plan_rebuild(ServerPlan& plan) {
  std::string& cluster = plan.options.monitor.rebuild;
  DFS_CHECK(take_key_copy(plan, cluster));
  if (plan.home.has_head() && plan.state.rebuilds != cluster) {
    return {Code::invalid, plan.home.path() + kServerHeadFolder +
                               " has a head; start without --rebuild, or use --restore. If the "
                               "head is beyond repair, move its folder away"};
  }
  if (const std::string own = plan.home.cluster_of_node(); !own.empty() && own != cluster)
    return {Code::invalid, plan.home.path() + " belongs to cluster " + own + ", not to " + cluster};
  plan.state.founding = true;
  plan.state.rebuilds = cluster;
  return {};
}

Result<void> plan_address(ServerPlan& plan) {
  DaemonOptions& options = plan.options;
  ServerState& state = plan.state;
  plan.follows_network = options.advertise.empty() && is_wildcard(options.listen);
  if (plan.follows_network) {
    const OwnPlace place = place_for(state);
    if (place.host.empty()) {
      return Error{Code::unavailable,
                   "this machine has no address at which the other servers could reach it",
                   {{"reason", kNoNetwork}}};
    }
    options.advertise = state.address = place.host;
    state.interface = place.interface;
  } else if (options.advertise.empty()) {
    options.advertise = HostPort::of(options.listen).host;
  }
  const std::string broker = announced(options, options.listen);
  if (options.storage.host.empty())
    options.storage.host = machine_name() + "@" + HostPort::of(broker).host;
  options.brokers = state.card.brokers;
  DFS_CHECK(check_loopback_names(Role::server, options));
  // A head that the others cannot reach would keep the cluster from growing.
  if (plan.home.is_new() && !reaches_itself(options.listen, broker)) {
    Error astray{Code::unavailable, "this machine does not reach itself at " + broker +
                                        "; correct --advertise, or publish the ports there"};
    if (!is_numeric(broker)) astray.cause["reason"] = kNameAstray;
    return astray;
  }
  if (state.founding) options.brokers.clear();
  if (state.founding || plan.keys || plan.home.has_head() || plan.home.has_keys())
    options.brokers = known_brokers({broker}, options.brokers, {});
  return {};
}

}  // namespace

OwnPlace place_for(const ServerState& state) {
  return choose_address(look_at_network(), {state.address, state.interface}, state.card.brokers,
                        state.is_alone);
}

Result<ServerPlan> plan_server(DaemonOptions options) {
  for (std::string& directory : options.directories) {
    std::error_code unknown;
    directory =
        std::filesystem::absolute(directory + "/", unknown).lexically_normal().parent_path();
  }
  DFS_VALUE(ServerHome home, ServerHome::look_at(options.directories));
  const ServerState state = home.state();
  ServerPlan plan{std::move(options), std::move(home), state};
  std::string& rebuild = plan.options.monitor.rebuild;
  if (rebuild.empty()) rebuild = state.rebuilds;
  const bool recovers =
      restores(plan.options) || !rebuild.empty() || plan.options.server.from_vault.is_given();
  DFS_CHECK(check_whole(plan.home, recovers));
  if (plan.home.is_new()) DFS_CHECK(check_ports(plan.options));
  DFS_CHECK(plan_from_vault(plan));
  if (!plan.options.server.join.empty()) {
    DFS_CHECK(take_invitation(plan));
  } else if (plan.home.is_new() && !recovers) {
    DFS_CHECK(check_founding(plan));
    plan.state.founding = plan.state.is_alone = true;
  }
  if (restores(plan.options)) DFS_CHECK(plan_restore(plan));
  if (!rebuild.empty()) DFS_CHECK(plan_rebuild(plan));
  if (!plan.state.founding) {
    std::vector<std::string>& brokers = plan.state.card.brokers;
    brokers = known_brokers(other_servers(plan.options), brokers, {});
  }
  DFS_CHECK(plan_address(plan));
  return plan;
}

Result<void> begin_plan(ServerPlan& plan) {
  DFS_CHECK(plan.home.take());
  if (plan.state.founding && !plan.keys && !plan.home.has_keys()) {
    const KeyPair cluster = make_key_pair();
    const KeyPair sealing = make_key_pair();
    plan.keys = {
        {cluster.public_key}, {cluster.secret_key}, sealing.public_key, {sealing.secret_key}};
  }
  if (plan.keys) DFS_CHECK(plan.home.install(*plan.keys));
  std::vector<std::string>& keys = plan.state.card.cluster_keys;
  if (plan.home.has_keys()) {
    DFS_VALUE(const HeadKeys own, head_keys({.keys = plan.home.path() + kServerKeysFolder}));
    const bool knows_best = plan.state.founding || plan.home.has_head();
    keys = known_brokers(own.cluster_keys, knows_best ? own.cluster_keys : keys, {});
  }
  plan.options.security_options.cluster_keys = keys;
  const bool is_changed = plan.home.is_new() || encode(plan.state) != encode(plan.home.state());
  // This also gives the state to a directory that was added.
  const Result<void> saved = plan.home.save(plan.state);
  return is_changed ? saved : Result<void>();
}

}  // namespace dfs::cli
