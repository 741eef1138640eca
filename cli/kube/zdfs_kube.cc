// zdfs-kube: the CSI driver, and what else the Helm chart runs. One subcommand for each job.
#include <CLI/CLI.hpp>
#include <iostream>

#include "broker/log.h"
#include "cli/command_line.h"
#include "cli/kube/common/signals.h"
#include "cli/kube/controller/reports.h"
#include "cli/kube/csi/driver.h"
#include "cli/kube/node/mount_start.h"
#include "cli/kube/servers/rollout.h"
#include "cli/kube/servers/secrets.h"
#include "cli/kube/servers/server_pod.h"
#include "cli/kube/servers/shrink.h"
#include "cli/local/client_file.h"
#include "cli/parsing/exit_codes.h"

namespace dfs::kube {

namespace {

// Gives the exit status.
using Job = std::function<Result<int>()>;

Result<int> without_status(const Result<void>& done) {
  return done ? Result<int>(cli::kExitOk) : done.error();
}

void add_root(CLI::App& command, std::string& root) {
  const auto check = [](const std::string& path) -> std::string {
    const char* const why = bad_path(path);
    return why == nullptr ? "" : why;
  };
  command.add_option("--root", root, "the directory of the cluster that has all volumes")
      ->check(check)
      ->capture_default_str();
}

void add_release(CLI::App& command, Release& release) {
  command.add_option("--release", release.name, "the name of the StatefulSet")->required();
  command.add_option("--domain", release.domain, "the domain of its headless Service")->required();
}

Job add_driver(CLI::App& command, bool is_node) {
  const auto options = std::make_shared<DriverOptions>();
  command.add_option("--driver", options->name, "the name of the driver")->capture_default_str();
  add_root(command, options->root);
  command.add_option("--secret-dir", options->secret.path, "has the keys of the Secret as files")
      ->capture_default_str();
  command.add_option("--secret", options->secret.name, "the name of that Secret, for messages")
      ->capture_default_str();
  if (is_node) {
    command.add_option("--node", options->node, "the name of this node")->required();
    command.add_option("--kubelet-dir", options->kubelet, "the root directory of kubelet")
        ->capture_default_str();
    command.add_option("--mount-program", options->mount_program, "the file of mount.zdfs")
        ->capture_default_str();
  } else {
    command.add_option("--socket", options->socket, "where the sidecars connect")->required();
  }
  return [options, is_node] {
    hold_signals();
    return without_status(is_node ? serve_node(*options) : serve_controller(*options));
  };
}

Job add_server(CLI::App& command) {
  const auto options = std::make_shared<ServerPodOptions>();
  options->root = DriverOptions().root;
  add_release(command, options->release);
  add_root(command, options->root);
  command.add_option("--pod", options->pod, "the name of this pod")->required();
  command.add_option("--host", options->host, "its machine; copies go to different ones")
      ->required();
  command.add_option("--address", options->address, "its IP address, which chooses IPv4 or IPv6");
  command.add_option("--revision", options->revision, "its label controller-revision-hash");
  CLI::Option* const node = command.add_option("--node", options->node, "the name of its node");
  command.add_option("--zone-label", options->zone_label, "this label of the node is the rack")
      ->needs(node);
  command.add_option("--disk", options->disk, "where its claim is mounted")->capture_default_str();
  command.add_option("--settings-dir", options->settings, "has a file for each setting of dfsd");
  CLI::Option* const vault =
      command.add_option("--vault-dir", options->vault, "has the keys of the vault's Secret");
  command.add_flag("--restore", options->restores, "an empty cluster comes from the vault")
      ->needs(vault);
  return [options] {
    hold_signals();
    return run_server_pod(*options);
  };
}

Job add_shrink(CLI::App& command) {
  struct Options {
    Release release;
    uint32_t servers = 0;
    std::string selector;
    uint32_t wait_seconds = 0;
  };
  const auto options = std::make_shared<Options>();
  add_release(command, options->release);
  command.add_option("--servers", options->servers, "how many stay")->required();
  command.add_option("--selector", options->selector, "the labels of their claims")->required();
  command.add_option("--wait-seconds", options->wait_seconds,
                     "then wait so long until a server may stop; 0: do not look");
  return [options]() -> Result<int> {
    DFS_CHECK(shrink_release(options->release, options->servers, options->selector));
    if (options->wait_seconds == 0) return cli::kExitOk;
    return without_status(await_rollout(options->release, options->servers,
                                        std::chrono::seconds(options->wait_seconds)));
  };
}

// For a command that finds the cluster and the log-in as dfsctl does.
Job with_log_in(CLI::App& command, const std::string& example,
                const std::function<Result<void>(cli::Context&)>& work) {
  const auto context = std::make_shared<cli::Context>();
  const auto settings = std::make_shared<Settings>(command);
  cli::add_global_settings(*settings, context->options);
  command.footer(
      "It finds the cluster and your log-in as dfsctl does, and needs an administrator:\n  " +
      example);
  return [=]() -> Result<int> {
    DFS_CHECK(cli::complete_client_settings(*settings));
    if (settings->print_requested()) return context->write(settings->print()) ? 0 : 1;
    DFS_CHECK(open_log({"", context->options.log_level}));
    DFS_VALUE(context->options.security, cli::client_security(context->options.security_options));
    return without_status(work(*context));
  };
}

Job add_secret(CLI::App& command) {
  const auto options = std::make_shared<DriverOptions>();
  add_root(command, options->root);
  command.add_option("--name", options->secret.name, "of the Secret: RELEASE-driver")
      ->capture_default_str();
  const auto print = [options](cli::Context& context) -> Result<void> {
    DFS_VALUE(const auto warnings,
              context.session().run<std::vector<std::string>>(shared_quota_warnings));
    SecretData data;
    DFS_CHECK(context.session().run<void>(
        [&](Client& client) { return fill_driver_secret(client, options->root, "", data); }));
    for (const std::string& warning : warnings) std::cerr << "zdfs-kube: " << warning << '\n';
    std::cout << secret_manifest(options->secret.name, data) << std::endl;
    return {};
  };
  return with_log_in(command, "zdfs-kube secret | kubectl apply -n zdfs -f -", print);
}

Job add_volumes(CLI::App& command) {
  const auto options = std::make_shared<DriverOptions>();
  add_root(command, options->root);
  const auto print = [options](cli::Context& context) -> Result<void> {
    DFS_VALUE(const auto all,
              context.session().run<std::vector<volumes::ListedVolume>>([&](Client& client) {
                return volumes::list_volumes(client, volumes::Places(options->root));
              }));
    std::cout << volumes_text(all, context.json());
    return {};
  };
  return with_log_in(command, "zdfs-kube volumes", print);
}

int run_kube(int argc, char** argv) {
  // The driver runs this for each new mount.
  if (argc == 5 && std::string_view(argv[1]) == kStartCommand)
    return run_mount_starter(MountHouse(argv[2]), argv[3], argv[4]);
  CLI::App app("ZDFS in Kubernetes. You run `secret` and `volumes`; the Helm chart runs the rest.",
               "zdfs-kube");
  app.set_version_flag("--version", cli::version_text("zdfs-kube"));
  app.require_subcommand(1);
  std::map<std::string, Job> jobs;
  const auto add = [&](const char* name, const char* help, auto declare) {
    jobs[name] = declare(*app.add_subcommand(name, help));
  };
  add("secret", "prints the Secret that the driver needs for a cluster outside", add_secret);
  add("volumes", "lists the directory, the claim and the use of each volume", add_volumes);
  add("node", "mounts volumes for the pods of one node",
      [](CLI::App& command) { return add_driver(command, true); });
  add("controller", "makes and removes volumes and snapshots",
      [](CLI::App& command) { return add_driver(command, false); });
  add("server", "founds or joins the cluster, and runs dfsd server", add_server);
  add("shrink", "takes out the servers that a smaller release no longer has", add_shrink);
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) return app.exit(error);
    std::cerr << "zdfs-kube: " << cli::parse_error_text(app, error, {argv + 1, argv + argc})
              << "; see zdfs-kube --help\n";
    return cli::kExitUsage;
  }
  (void)open_log({"", "warn,driver=info,server=info,shrink=info"});
  const Result<int> status = jobs.at(app.get_subcommands().front()->get_name())();
  if (!status) std::cerr << "zdfs-kube: " << cli::printable(status.error().text) << std::endl;
  flush_log();
  // Threads may still wait for the network, so no destructor runs.
  std::cout.flush();
  std::_Exit(status ? *status : cli::exit_code_of(status.code()));
}

}  // namespace

}  // namespace dfs::kube

int main(int argc, char** argv) {
  return dfs::kube::run_kube(argc, argv);
}
