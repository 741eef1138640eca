#include "cli/daemon/server_plan.h"

#include <filesystem>
#include <set>

#include "actors/server/server.h"
#include "broker/runtime/resolver.h"
#include "cli/daemon/head_catalog.h"
#include "cli/daemon/loopback_names.h"
#include "cli/daemon/own_address.h"
#include "cli/daemon/server_from_vault.h"
#include "cli/daemon/server_joining.h"
#include "cli/daemon/server_options.h"
#include "cli/daemon/start_gateway.h"
#include "cli/local/introduction.h"
#include "cli/local/key_copy.h"
#include "cli/parsing/endpoints.h"
#include "cli/terminal/output.h"

namespace dfs::cli {

namespace {

// Heads and nodes connect again after half a second at most.
constexpr Duration kListensForCallers = std::chrono::milliseconds(1200);

// Each endpoint with the name of its setting.
std::vector<std::pair<std::string, std::string>> ports_of(const DaemonOptions& options) {
  std::vector<std::pair<std::string, std::string>> ports;
  ports.reserve(kServerPorts + 2);
  for (int port = 0; port < kServerPorts; ++port)
    ports.emplace_back(endpoint_after(options.listen, port), "listen");
  ports.emplace_back("tcp://" + options.server.console_listen, "console-listen");
  if (!options.s3.listen.empty()) ports.emplace_back("tcp://" + options.s3.listen, "s3-listen");
  if (options.redirect_listen.contains(':'))
    ports.emplace_back("tcp://" + options.redirect_listen, "redirect-listen");
  return ports;
}

// "All addresses" means those of the family in which the others reach this machine.
void listen_in_family_of(const std::string& host, DaemonOptions& options) {
  const auto numbers = numbers_of(parse_address(host, 1).text());
  if (!numbers || !std::ranges::all_of(*numbers, is_ipv6)) return;
  constexpr std::string_view kAll = "0.0.0.0";
  for (std::string* listen : {&options.listen, &options.server.console_listen, &options.s3.listen,
                              &options.redirect_listen}) {
    const size_t at = listen->rfind('/') + 1;
    if (listen->compare(at, kAll.size(), kAll) == 0) listen->replace(at, kAll.size(), "[::]");
  }
}

Result<server::Flags> read_flags(const DaemonOptions& options) {
  const ServerOptions& given = options.server;
  const MonitorSettings& head = options.monitor;
  const FromVaultOptions& vault = given.from_vault;
  server::Flags flags{.join_is_file = given.join.starts_with('@'),
                      .replaces = given.replaces,
                      .others = other_servers(options),
                      .named = head.rebuild.empty() ? head.restore : head.rebuild,
                      .rehearses = vault.rehearses(),
                      .vault_at = vault.choice()};
  flags.former_key = given.former_key;
  if (given.found == "yes") flags.found = server::Founding::yes;
  if (given.found == "no") flags.found = server::Founding::no;
  if (!given.join.empty()) flags.join = read_invitation(given.join);
  if (!head.restore.empty()) flags.recovery = server::Recovery::archive;
  if (!head.restore_from.empty()) flags.recovery = server::Recovery::backup;
  if (!head.rebuild.empty()) flags.recovery = server::Recovery::rebuild;
  if (vault.is_given()) flags.recovery = server::Recovery::vault;
  if (flags.named.empty() || is_cluster_id(flags.named)) return flags;
  DFS_VALUE(flags.copy, read_key_copy(flags.named));
  return flags;
}

HeadKeys fresh_keys() {
  const KeyPair cluster = make_key_pair();
  const KeyPair sealing = make_key_pair();
  return {{cluster.public_key}, {cluster.secret_key}, sealing.public_key, {sealing.secret_key}};
}

// Only members connect to the ports of the news and of the log.
std::string await_caller(DaemonOptions options) {
  const std::string own = server::place_for(look_at_network(), {}).host;
  listen_in_family_of(options.advertise.empty() ? own : options.advertise, options);
  return first_caller({endpoint_after(options.listen, 1), endpoint_after(options.listen, 2),
                       raft_endpoint_of(options.listen)},
                      kListensForCallers);
}

Result<server::BootPlan> inquire(ServerPlan& plan) {
  DFS_VALUE(server::Flags flags, read_flags(plan.options));
  server::BootFacts facts{std::move(flags), plan.disks, fresh_keys()};
  if (plan.disks.state) facts.point_time = human_time(plan.disks.state->vault_point_ms);
  while (true) {
    DFS_VALUE(server::BootPlan boot, server::plan_boot(facts));
    switch (boot.asks) {
      case server::Inquiry::none:
        return boot;
      case server::Inquiry::ports:
        facts.ports = check_ports(plan.options);
        break;
      case server::Inquiry::caller:
        facts.caller = await_caller(plan.options);
        break;
      case server::Inquiry::inviter:
        facts.inviter = find_heads(**facts.flags.join);
        break;
      case server::Inquiry::point:
        facts.point = find_vault_point(plan);
        break;
    }
  }
}

Result<void> plan_address(ServerPlan& plan) {
  DaemonOptions& options = plan.options;
  server::State& state = plan.boot.state;
  plan.follows_network = options.advertise.empty() && is_wildcard(options.listen);
  if (plan.follows_network) {
    const server::OwnPlace place = server::place_for(look_at_network(), state);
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
  listen_in_family_of(options.advertise, options);
  const std::string broker = announced(options, options.listen);
  if (options.storage.host.empty())
    options.storage.host = machine_name() + "@" + HostPort::of(broker).host;
  options.brokers = state.card.brokers;
  DFS_CHECK(check_loopback_names(Role::server, options));
  // A head that the others cannot reach would keep the cluster from growing.
  if (!plan.disks.state && !reaches_itself(options.listen, broker)) {
    Error astray{Code::unavailable, "this machine does not reach itself at " + broker +
                                        "; correct --advertise, or publish the ports there"};
    if (!is_numeric(broker)) astray.cause["reason"] = kNameAstray;
    return astray;
  }
  server::place_at(plan.boot, plan.disks, broker);
  options.brokers = plan.boot.brokers;
  return {};
}

}  // namespace

Result<void> check_named_files(const DaemonOptions& options) {
  MonitorSettings head;
  DFS_CHECK(gateway_settings(gateway_options(options)));
  DFS_CHECK(open_outside(options.outside));
  return add_catalog(options, head);
}

Result<void> check_ports(const DaemonOptions& options, const DaemonOptions* running) {
  std::set<int> own;
  if (running != nullptr) {
    if (running->redirect_listen == "auto" && running->server.console_listen.ends_with(":443"))
      own.insert(80);
    for (const auto& port : ports_of(*running)) own.insert(parse_endpoint(port.first).port);
  }
  for (const auto& [endpoint, setting] : ports_of(options)) {
    Endpoint tried = parse_endpoint(endpoint);
    if (own.contains(tried.port)) tried.port = 0;  // the address may still be wrong
    DFS_CHECK(check_port_free(tried.port == 0 ? tried.text() : endpoint, setting));
  }
  return {};
}

Result<ServerPlan> plan_server(DaemonOptions options) {
  for (std::string& directory : options.directories) {
    std::error_code unknown;
    directory =
        std::filesystem::absolute(directory + "/", unknown).lexically_normal().parent_path();
  }
  DFS_VALUE(ServerHome home, ServerHome::look_at(options.directories));
  ServerPlan plan{std::move(options), std::move(home)};
  plan.disks = plan.home.facts();
  DFS_VALUE(plan.boot, inquire(plan));
  const server::State& state = plan.boot.state;
  if (plan.boot.restores) plan.options.monitor.restore = plan.boot.cluster;
  plan.options.monitor.rebuild = state.rebuilds;
  plan.options.security_options.cluster_keys = state.card.cluster_keys;
  if (state.rehearses) {
    plan.options.health_hook = {};
    plan.options.webhooks = {};
  }
  DFS_CHECK(plan_address(plan));
  return plan;
}

}  // namespace dfs::cli
