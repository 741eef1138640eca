#include "cli/daemon/server_process.h"

#include <iostream>

#include "broker/runtime/resolver.h"
#include "cli/daemon/greeter.h"
#include "cli/daemon/mounts.h"
#include "cli/daemon/new_disk.h"
#include "cli/daemon/one_time.h"
#include "cli/daemon/own_address.h"
#include "cli/daemon/own_head.h"
#include "cli/daemon/roles.h"
#include "cli/daemon/server_clients.h"
#include "cli/daemon/server_options.h"

namespace dfs::cli {

namespace {

constexpr size_t kAliasesMax = 8;

std::string broker_at(DaemonOptions options, std::string host) {
  options.advertise = std::move(host);
  return announced(options, options.listen);
}

// The broker of a server that listens on all addresses, at those that it does not announce.
std::vector<std::string> aliases_of(const DaemonOptions& options) {
  std::vector<std::string> aliases;
  for (const server::InterfaceAddress& own : look_at_network().addresses) {
    if (server::is_ipv6_host(own.host) && !is_ipv6(options.listen)) continue;
    if (own.has_carrier && own.host != options.advertise && aliases.size() < kAliasesMax)
      aliases.push_back(broker_at(options, own.host));
  }
  return aliases;
}

}  // namespace

ServerProcess::ServerProcess(ServerPlan& plan) : plan_(plan), output_(plan), process_(settings()) {}

ProcessSettings ServerProcess::settings() const {
  ProcessSettings settings = process_settings(Role::server, plan_.options);
  settings.known_keys = known_;
  settings.stop_deadline *= 2;  // the roles stop one after the other
  return settings;
}

Result<bool> ServerProcess::run(server::Life& life) {
  ActorSettings actor = greeter_settings(plan_.options.listen);
  actor.address = "server";
  actor.pool_threads = 2;  // for the disks, and for the network
  DFS_VALUE(actor_, process_.start(std::move(actor), [&](Bus& bus) {
    return std::make_unique<server::Server>(bus, life, plan_.home, *this, plan_.options.s3.root);
  }));
  process_.run();
  return process_.was_signalled();
}

ServerProcess::Done ServerProcess::on_main_thread(std::function<Result<void>()> work) {
  Completion<Result<void>> completion;
  process_.post([this, work, fire = completion.fire()] {
    actor_->post([fire, outcome = work()](Actor&) { fire(outcome); });
  });
  Result<void> outcome = co_await completion;
  co_return outcome;
}

void ServerProcess::report(std::function<void(server::Life&)> news) {
  actor_->post(
      [news = std::move(news)](Actor& actor) { static_cast<server::Server&>(actor).tell(news); });
}

DaemonOptions ServerProcess::options_with(const ClusterCard& card) const {
  DaemonOptions options = plan_.options;
  options.brokers = card.brokers;
  return options;
}

ServerHooks ServerProcess::hooks() {
  const auto found_heads = [this](const std::vector<std::string>& brokers) {
    report([brokers](server::Life& life) { life.hear_call(brokers); });
  };
  if (!plan_.follows_network) return {.found_heads = found_heads};
  const auto reached_at = [this](const std::string& broker) {
    for (const server::InterfaceAddress& own : look_at_network().addresses) {
      if (broker_at(plan_.options, own.host) != broker) continue;
      report([own](server::Life& life) { life.hear_reached_at({own.host, own.interface}); });
    }
  };
  return {std::bind_front(aliases_of, plan_.options), reached_at, found_heads};
}

ServerProcess::Done ServerProcess::start_head(ClusterCard card, bool founds) {
  const auto fail = [this](const Error& why) {
    report([why](server::Life& life) { life.fail(why); });
  };
  const auto start = [this, card, founds, fail]() -> Result<void> {
    DaemonOptions head = head_options(options_with(card), plan_.home.path());
    head.bootstrap = founds;
    if (!founds) head.monitor.rebuild.clear();
    head.lock.founding = [](const std::string&) {};  // prepare_new_cluster() replaces this password
    head.monitor.failed = [fail](const Error& why) {
      fail({why.code, "its head stops: " + why.text});
    };
    head.monitor.server = hooks();
    DFS_VALUE(head.security, head_security(head.security_options, known_));
    DFS_CHECK(start_role(process_, Role::head, head, fail));
    return {};
  };
  return on_main_thread([this, start] { return process_.start_all_or_none(start); });
}

void ServerProcess::offer(const GetServerDuty& request) {
  const std::lock_guard lock(offering_);
  offer_ = request;
}

storage::DutyListener ServerProcess::duty_listener() {
  const auto request = [this] {
    const std::lock_guard lock(offering_);
    return offer_;
  };
  const auto heard = [this](const Result<ServerDuty>& duty, const HeadKeys& keys) {
    if (duty) settledness_.hear(duty->unsettled);
    actor_->post(
        [duty, keys](Actor& actor) { static_cast<server::Server&>(actor).hear(duty, keys); });
  };
  const auto joined = [this](ProbeTarget target) { *own_node_.lock() = std::move(target); };
  return {request, heard, std::bind_front(&Settledness::closed_door, &settledness_), joined};
}

ServerProcess::Done ServerProcess::start_node(ClusterCard card, std::string token) {
  return on_main_thread([this, card, token]() -> Result<void> {
    DaemonOptions node = node_options(options_with(card));
    node.join_token = token;
    node.storage.server = duty_listener();
    DFS_VALUE(const std::vector<std::string> mounted, mounted_of(node.directories));
    accept_new_disks_of_server(plan_.options.directories);
    accept_new_disks(mounted);
    DFS_VALUE(node.security, node_security(node.security_options, mounted));
    DFS_CHECK(start_role(process_, Role::storage, node, [this](const Error& why) {
      report([why](server::Life& life) { life.lose_node(why); });
    }));
    return {};
  });
}

Result<void> ServerProcess::start_doors(const ClusterCard& card, const Blob& gateway_key) {
  DaemonOptions options = gateway_options(options_with(card));
  if (options.s3.ticket.empty()) options.s3.ticket = gateway_key.bytes;
  DFS_VALUE(options.security, client_security(options.security_options));
  DFS_VALUE(GatewaySettings settings, gateway_settings(options));
  settings.unsettled = std::bind_front(&Settledness::lack, &settledness_);
  settings.needs_ports = false;
  settings.probe_period = options.server.probe_period;
  settings.probe_target = [this] { return *own_node_.lock(); };
  DFS_VALUE(gateway_, start_gateway(process_, options, settings));
  return {};
}

ServerProcess::Done ServerProcess::open_doors(ClusterCard card, Blob gateway_key) {
  return on_main_thread([this, card, gateway_key]() -> Result<void> {
    if (!gateway_)
      doors_.outcome = process_.start_all_or_none([&] { return start_doors(card, gateway_key); });
    if (gateway_) doors_ = gateway_->open_ports();
    settledness_.see_doors(doors_.outcome);
    return doors_.outcome;
  });
}

ServerProcess::Done ServerProcess::as_head(std::vector<std::string> brokers, Duration deadline,
                                           Errand errand) {
  return on_main_thread([this, brokers, deadline, errand]() -> Result<void> {
    DFS_VALUE(SessionSettings settings,
              session_of_head(head_options(plan_.options, plan_.home.path())));
    settings.brokers = brokers;
    settings.deadline = deadline;
    return Session(std::move(settings)).run<void>(errand);
  });
}

ServerProcess::Done ServerProcess::announce_restore(ClusterCard card) {
  return on_main_thread([this, card] { return output_.announce_restore(card); });
}

ServerProcess::Done ServerProcess::welcome(std::optional<server::FoundedCluster> founded) {
  return on_main_thread([this, founded] { return output_.welcome(founded, doors_); });
}

ServerProcess::Done ServerProcess::announce_ready(ClusterCard card) {
  return on_main_thread([this, card] { return output_.announce_ready(card, doors_); });
}

ServerProcess::Done ServerProcess::publish(ClusterCard card) {
  return on_main_thread([this, card] {
    for (const std::string& broker : card.brokers) {
      if (gateway_) gateway_->add_broker(broker);
    }
    publish_client_settings(plan_.options, plan_.home.path(), card, nullptr);
    return Result<void>();
  });
}

ServerProcess::Done ServerProcess::forget_flags() {
  return on_main_thread([this] {
    delete_one_time_flags(plan_.options.server.once);
    return Result<void>();
  });
}

void ServerProcess::say(const std::string& line) {
  std::cout << line + "\n" << std::flush;
}

server::LocalNetwork ServerProcess::network() const {
  return look_at_network();
}

}  // namespace dfs::cli
