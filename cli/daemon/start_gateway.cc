#include "cli/daemon/start_gateway.h"

#include <sched.h>

#include <algorithm>
#include <filesystem>
#include <future>
#include <thread>

#include "actors/gateway/gateway.h"
#include "actors/gateway/worker.h"
#include "broker/watching.h"
#include "broker/whole_file.h"
#include "cli/daemon/own_address.h"
#include "cli/daemon/stored_options.h"
#include "cli/parsing/exit_codes.h"

namespace dfs::cli {

namespace {

Result<std::string> read_file(const std::string& path) {
  constexpr size_t kBytesMax = 16 << 20;  // a file of the console may be large
  auto bytes = read_whole_file(path, kBytesMax);
  if (!bytes) return Error{Code::not_found, bytes.error().text};
  if (bytes->empty()) return Error{Code::not_found, path + ": it is empty"};
  return bytes;
}

Result<std::string> read_secret_line(const std::string& setting, const std::string& path) {
  using std::filesystem::perms;
  DFS_VALUE(const std::string text, read_file(path));
  std::error_code failed;
  const perms mode = std::filesystem::status(path, failed).permissions();
  if ((mode & (perms::group_all | perms::others_all)) != perms::none) {
    return Error{Code::usage, "other users can read the " + setting + "; run: chmod 600 " + path};
  }
  return text.substr(0, text.find_first_of("\r\n", 1));
}

Result<gateway::CertificateText> read_certificate(const std::string& chain,
                                                  const std::string& key) {
  gateway::CertificateText text;
  DFS_VALUE(text.chain, read_file(chain));
  DFS_VALUE(text.key, read_file(key));
  return text;
}

// The leader decides which of them a certificate gets.
std::vector<std::string> names_of_machine(const DaemonOptions& options) {
  const std::string name = machine_name();
  const std::string label = name.substr(0, name.find('.'));
  std::vector<std::string> names = {name, label, label + ".local"};
  for (const std::string& listen : {options.listen, options.s3.listen})
    names.push_back(listen.substr(0, std::min(listen.rfind(':'), kTlsNameBytesMax)));
  for (const server::InterfaceAddress& own : look_at_network().addresses) {
    if (names.size() < kTlsNamesMax) names.push_back(own.host);
  }
  return names;
}

std::string redirect_address(const DaemonOptions& options) {
  if (options.redirect_listen == "off") return {};
  if (options.redirect_listen != "auto") return options.redirect_listen;
  const std::string& listen = options.listen;
  return listen.ends_with(":443") ? listen.substr(0, listen.rfind(':')) + ":80" : "";
}

GatewayPolicy gateway_policy(const DaemonOptions& own, const SettingValues& stored) {
  StoredOptions made = with_stored(Role::gateway, own, stored);
  GatewayPolicy policy{made.options.s3};
  if (Result<gateway::Webhooks> webhooks = open_webhooks(made.options.webhooks)) {
    for (const auto& file : made.files) {
      for (auto& [name, webhook] : *webhooks) {
        if (webhook.authorities == file->path()) webhook.keeps = file;
      }
    }
    policy.webhooks = std::move(*webhooks);
  } else {
    made.note(webhooks.error());
  }
  for (const std::string& trouble : made.troubles) {
    policy.trouble += (policy.trouble.empty() ? "" : "; ") + trouble;
  }
  return policy;
}

// The main actor comes last. So it stops first, while the workers still finish their requests.
Result<std::vector<GatewayActor>> start_gateway_actors(Process& process,
                                                       const DaemonOptions& options,
                                                       const GatewaySettings& settings) {
  const size_t count = gateway_actors(options);
  const auto crew = make_gateway_crew(count, options.hot_memory);
  ActorSettings actor;
  actor.address = "gateway";
  actor.brokers = options.brokers;
  actor.heads = options.heads;
  actor.security = options.security;
  std::vector<GatewayActor> actors;
  for (size_t number = count; number-- > 0;) {
    const auto its_bus = std::make_shared<Bus*>();
    const auto make = [settings, crew, number, its_bus](Bus& bus) -> std::unique_ptr<Actor> {
      *its_bus = &bus;
      auto& watching = dynamic_cast<Watching&>(bus);
      if (number == 0) return std::make_unique<Gateway>(bus, watching, settings, crew);
      return std::make_unique<GatewayWorker>(bus, watching, settings, crew, number);
    };
    DFS_VALUE(ActorThread* const thread, process.start(actor, make));
    actors.push_back({thread, *its_bus});
  }
  return actors;
}

}  // namespace

size_t gateway_actors(const DaemonOptions& options) {
  constexpr int kByCoresMax = 16;  // each actor has its own connection to each node
  if (options.gateway_threads != 0) return options.gateway_threads;
  cpu_set_t cores;
  if (sched_getaffinity(0, sizeof cores, &cores) != 0) return kByCoresMax;  // too many for the set
  return static_cast<size_t>(std::min(CPU_COUNT(&cores), kByCoresMax));
}

Result<gateway::Webhooks> open_webhooks(const gateway::WebhookOptions& options) {
  DFS_VALUE(gateway::Webhooks webhooks,
            gateway::webhooks_in(options, std::bind_front(read_secret_line, "s3-webhook-token")));
  if (!options.authorities.empty()) DFS_CHECK(read_file(options.authorities));
  return webhooks;
}

Result<GatewaySettings> gateway_settings(const DaemonOptions& options) {
  DFS_CHECK(gateway::check_proxy_settings(options.http.proxies));
  GatewaySettings settings;
  settings.http = options.http;
  settings.http.listen = options.listen;
  settings.s3 = options.s3;
  settings.spreads_reads = options.spread_reads;
  if (options.s3.ticket.starts_with('@')) {
    DFS_VALUE(settings.s3.ticket, read_secret_line("s3-ticket", options.s3.ticket.substr(1)));
  }
  DFS_VALUE(settings.webhooks, open_webhooks(options.webhooks));
  settings.name = (options.storage.host + "/" + options.listen).substr(0, kNameBytesMax);
  settings.version = version_number();
  settings.own = own_settings(Role::gateway, options);
  DaemonOptions own = options;
  own.s3 = settings.s3;
  settings.policy_of = std::bind_front(gateway_policy, std::move(own));
  settings.tls = {.names = names_of_machine(options),
                  .has_files = !options.tls_certificate.empty(),
                  .is_wanted = options.server.wants_tls};
  settings.redirect_listen = redirect_address(options);
  settings.needs_redirect = options.redirect_listen != "auto";
  if (!options.tls_certificate.empty()) {
    settings.read_certificate =
        std::bind_front(read_certificate, options.tls_certificate, options.tls_key);
    DFS_VALUE(gateway::CertificateText text, settings.read_certificate());
    DFS_CHECK(gateway::Certificate::parse(text));
    settings.http.certificate = std::move(text.chain);
    settings.http.certificate_key = std::move(text.key);
  }
  if (!options.console.empty()) {
    settings.console = [directory = options.console](const std::string& path) {
      if (!path.contains("..")) return read_file(directory + path);
      return Result<std::string>(Code::not_found, "there is nothing at " + path);
    };
  }
  return settings;
}

Result<RunningGateway> start_gateway(Process& process, const DaemonOptions& options,
                                     const GatewaySettings& settings) {
  DFS_VALUE(const std::vector<GatewayActor> actors,
            start_gateway_actors(process, options, settings));
  process.on_hangup([thread = actors.back().thread] {
    thread->post([](Actor& running) { static_cast<Gateway&>(running).look_at_certificate(); });
  });
  return RunningGateway{actors};
}

OpenDoors RunningGateway::open_ports() const {
  while (true) {
    const auto told = std::make_shared<std::promise<std::optional<OpenDoors>>>();
    std::future<std::optional<OpenDoors>> answer = told->get_future();
    actors.back().thread->post([told](Actor& running) {
      auto& gateway = static_cast<Gateway&>(running);
      if (gateway.awaits_scheme()) return told->set_value(std::nullopt);
      const Result<void> opened = gateway.open_ports();
      told->set_value(OpenDoors{gateway.address(), gateway.s3_address(), opened});
    });
    if (std::optional<OpenDoors> doors = answer.get()) return std::move(*doors);
    std::this_thread::sleep_for(std::chrono::milliseconds(10));
  }
}

void RunningGateway::add_broker(const Link& broker) const {
  for (const GatewayActor& actor : actors)
    actor.thread->post([bus = actor.bus, broker](Actor&) { bus->add_broker(broker); });
}

}  // namespace dfs::cli
