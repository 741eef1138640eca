// dfsd: the daemons of a cluster. One subcommand per role.
#include <sys/stat.h>

#include <CLI/CLI.hpp>
#include <array>
#include <cstdio>
#include <cstring>
#include <iostream>
#include <memory>
#include <vector>

#include "broker/config.h"
#include "broker/runtime/process.h"
#include "cli/daemon/daemon.h"
#include "cli/daemon/init.h"
#include "cli/daemon/lost_password.h"
#include "cli/daemon/new_disk.h"
#include "cli/daemon/server.h"
#include "cli/daemon/server_options.h"
#include "cli/daemon/server_setup.h"
#include "cli/man_pages.h"
#include "cli/parsing/exit_codes.h"
#include "messages/crypto/invitation.h"

namespace {

using dfs::cli::DaemonOptions;
using dfs::cli::Role;

struct Choice {
  Role role;
  const char* help;
  DaemonOptions options;
  CLI::App* app = nullptr;
  std::unique_ptr<dfs::Settings> settings;
};

int misuse(const std::string& where, const std::string& text) {
  std::cerr << "dfsd" << where << ": " << text << "; see dfsd" << where << " --help\n";
  return dfs::cli::kExitUsage;
}

// Every user of the machine can read the arguments of a process.
void hide_invitations(int argc, char** argv) {
  for (int i = 1; i < argc; ++i) {
    char* const found = std::strstr(argv[i], std::string(dfs::kInvitationPrefix).c_str());
    const bool is_join =
        std::strncmp(argv[i], "--join=", 7) == 0 || std::strcmp(argv[i - 1], "--join") == 0;
    if (found != nullptr && is_join) std::memset(found, 'x', std::strlen(found));
  }
}

void add_man_command(CLI::App& app, int& status) {
  auto* command = app.add_subcommand("man", "writes the manual page of dfsd");
  auto directory = std::make_shared<std::string>();
  command->add_option("DIRECTORY", *directory, "where to")->required();
  command->callback([&app, directory, &status] {
    auto written = dfs::cli::write_pages({dfs::cli::daemon_page(app)}, *directory);
    if (written) return;
    std::cerr << "dfsd: " << written.error().text << '\n';
    status = dfs::cli::exit_code_of(written.error().code);
  });
}

}  // namespace

int main(int argc, char** argv) {
  CLI::App app("The daemons of ZDFS, a distributed file system on a message bus.", "dfsd");
  app.set_version_flag("--version", dfs::cli::version_text("dfsd"));
  app.require_subcommand(0, 1);
  app.footer(
      "The simplest cluster is one command on each machine. The first prints the invitation.\n"
      "  dfsd server --data /var/lib/zdfs\n"
      "  dfsd server --data /var/lib/zdfs --join INVITATION\n"
      "You can also run the roles apart.\n"
      "A cluster needs one head, better three, and any number of storage nodes. Each of these has\n"
      "--config FILE with what else they need to know: --keys DIR of heads, --cluster-key of all\n"
      "others, or --insecure.\n"
      "  dfsd init --dir /etc/zdfs/keys\n"
      "  dfsd head --data /var/lib/zdfs/head --bootstrap\n"
      "  dfsd head --data /var/lib/zdfs/head2 --listen tcp://127.0.0.1:7010 \\\n"
      "      --join tcp://127.0.0.1:7000\n"
      "  dfsd storage --data /var/lib/zdfs/storage --broker tcp://127.0.0.1:7000\n"
      "or, for dfsctl node create, an agent on each machine with disks:\n"
      "  dfsd agent --dir /var/lib/zdfs/nodes --broker tcp://127.0.0.1:7000\n"
      "For browsers and programs that speak HTTP:\n"
      "  dfsd gateway --listen 127.0.0.1:8080 --broker tcp://127.0.0.1:7000\n"
      "--bootstrap is given once in the life of a cluster; a head that starts again needs neither\n"
      "that nor --join. --restore is for a cluster that has lost its heads: dfsctl restore-heads\n"
      "--help tells how.\n"
      "Every setting is also a key of the --config file and a DFS_ variable: --down-after is\n"
      "down-after and DFS_DOWN_AFTER. --print-config shows what holds and why.\n"
      "Exit status: 0 stopped in order, 1 could not start, 2 wrong usage or the wrong directory,\n"
      "4 not now (a port is taken, nobody answered), 5 the cluster wants no such node,\n"
      "6 what it keeps is damaged.");
  std::array<Choice, 8> choices = {
      Choice{Role::server, "storage node, gateway and head in one process", {}, nullptr, {}},
      Choice{Role::head, "broker, monitor and lock actor in one process", {}, nullptr, {}},
      Choice{Role::broker, "passes messages on between clients and services", {}, nullptr, {}},
      Choice{Role::monitor, "keeps the namespace and watches the storage nodes", {}, nullptr, {}},
      Choice{Role::lock, "no longer needed: the monitor does its work", {}, nullptr, {}},
      Choice{Role::storage, "keeps blocks", {}, nullptr, {}},
      Choice{Role::agent, "starts storage nodes on its machine when asked to", {}, nullptr, {}},
      Choice{Role::gateway, "serves browsers, REST and monitoring over HTTP", {}, nullptr, {}}};
  std::vector<std::string> names;
  for (Choice& choice : choices) {
    choice.options = dfs::cli::default_options(choice.role);
    choice.app = app.add_subcommand(dfs::cli::name_of(choice.role), choice.help);
    // Not DFS_CONFIG: people keep their client's file there.
    choice.settings = std::make_unique<dfs::Settings>(*choice.app, "DFSD_CONFIG");
    dfs::cli::add_settings(*choice.settings, choice.role, choice.options);
    names.emplace_back(dfs::cli::name_of(choice.role));
  }
  int status = dfs::cli::kExitOk;  // of what is no role
  dfs::cli::add_setup_command(app, status);
  dfs::cli::add_key_commands(app, status);
  dfs::cli::add_new_disk_command(app, status);
  dfs::cli::add_password_command(app, status);
  add_man_command(app, status);
  const std::vector<std::string> arguments(argv + 1, argv + argc);
  hide_invitations(argc, argv);
  try {
    app.parse(std::vector<std::string>(arguments.rbegin(), arguments.rend()));
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) return app.exit(error);
    const std::string where =
        app.get_subcommands().empty() ? "" : " " + app.get_subcommands().front()->get_name();
    return misuse(where, dfs::cli::parse_error_text(app, error, arguments));
  }
  if (app.get_subcommands().empty()) {
    return misuse(
        "", "a role is missing: server, head, broker, monitor, lock, storage, agent or gateway");
  }
  for (Choice& choice : choices) {
    if (!choice.app->parsed()) continue;
    const std::string where = std::string(" ") + dfs::cli::name_of(choice.role);
    if (auto complete = choice.settings->complete(); !complete) {
      return misuse(where, complete.error().text);
    }
    if (choice.settings->print_requested()) {
      std::cout << choice.settings->print();
      return 0;
    }
    if (auto good = dfs::cli::check_options(choice.role, choice.options); !good) {
      return misuse(where, good.error().text);
    }
    if (choice.role == Role::server) {
      const auto given = dfs::cli::check_join_given(*choice.settings, choice.options);
      if (!given) return misuse(where, given.error().text);
    }
    for (const dfs::MarkedSetting& setting : choice.settings->marked()) {
      choice.options.sources[setting.name] = setting.source;
    }
    dfs::hold_hangups();
    ::umask(077);  // what a daemon keeps or logs is for nobody else on the machine
    if (choice.role == Role::server) return dfs::cli::run_server(choice.options);
    return dfs::cli::run_daemon(choice.role, choice.options);
  }
  return status;
}
