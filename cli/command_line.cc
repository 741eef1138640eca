#include "cli/command_line.h"

#include <unistd.h>

#include <CLI/CLI.hpp>
#include <iostream>
#include <utility>

#include "cli/command_table.h"
#include "cli/parsing/arguments.h"
#include "cli/parsing/habits.h"
#include "cli/parsing/help_form.h"
#include "cli/terminal/colours.h"

namespace dfs::cli {

namespace {

constexpr const char* kFooter =
    "Remote paths start at '/', which may be left out. A name that begins with a dash follows --.\n"
    "Settings are also DFS_ variables, and keys of the --config file, $DFS_CONFIG or client.conf.\n"
    "\n"
    "Exit status:\n"
    "  0  done                        4  the cluster does not answer, or not in time\n"
    "  1  the operation failed        5  denied\n"
    "  2  wrong usage                 6  the content is damaged\n"
    "  3  no such file or directory   7  too late: it is no longer kept\n"
    "  8  rebuilt, partly by guess    130  interrupted\n"
    "\n"
    "Examples:\n"
    "  dfsctl put video.mkv /films/         dfsctl get /films/video.mkv .\n"
    "  tar c dir | dfsctl put - /dir.tar    dfsctl cat /dir.tar | tar t\n"
    "  dfsctl put -r photos /               dfsctl stat --blocks /films/video.mkv";

std::string command_of(const CLI::App& app) {
  std::string name;
  for (const CLI::App* at = &app; !at->get_subcommands().empty();) {
    at = at->get_subcommands().front();
    name += (name.empty() ? "" : " ") + at->get_name();
  }
  return name;
}

}  // namespace

void add_global_settings(Settings& settings, GlobalOptions& options) {
  settings.add("broker", options.brokers, "brokers of the cluster; one that answers is enough");
  settings.add("json", options.json, "print results as JSON, one object per line");
  settings.add("quiet", options.quiet, "print no progress, warnings or closing lines");
  settings.add_duration("timeout", options.timeout,
                        "wait this long for an answer, or for a transfer to move");
  settings.add("jobs", options.jobs, "blocks or files to move at once, 1 to 64");
  settings.add("spread-reads", options.spread_reads, "let all heads answer reads, in turn");
  settings.add("find-heads", options.find_heads, "also use heads that the cluster gets later");
  settings.add("ticket", options.ticket, "ticket of a service token, or @FILE with it");
  settings.default_in_words("that of dfsctl login");
  settings.add("ticket-dir", options.ticket_directory,
               "directory for the tickets of dfsctl login, and the known heads");
  settings.default_in_words("`$XDG_STATE_HOME/zdfs`");
  settings.add("log-level", options.log_level, "what the client logs on stderr");
  settings.add("cache-dir", options.cache_directory, "directory of the cache; see dfsctl cache");
  settings.default_in_words("`~/.cache/zdfs`");
  settings.add_size("cache-size", options.cache_bytes, "size of the cache; 0 switches it off");
  add_client_security(settings, options.security_options);
}

CommandLine::CommandLine(Context& context, std::function<void(Command)> declare_more)
    : context_(context),
      declare_more_(std::move(declare_more)),
      app_(std::make_unique<CLI::App>("Works with the files and the nodes of a ZDFS cluster.",
                                      "dfsctl")) {
  app_->fallthrough();
  app_->require_subcommand(0, 1);
  app_->footer(kFooter);
  app_->formatter(help_form());
  app_->set_version_flag("--version", version_text("dfsctl"));
  settings_ = std::make_unique<Settings>(*app_);
  add_global_settings(*settings_, context.options);
  for (CLI::Option* setting : app_->get_options()) setting->transform(unshielded);
}

CommandLine::~CommandLine() = default;

CLI::App& CommandLine::app() {
  declare("");
  return *app_;
}

void CommandLine::declare(const std::string& name) {
  if (std::exchange(declared_, true)) return;
  const Command dfsctl(*app_, context_);
  if (declare_family_of(name, dfsctl)) return;
  declare_all_families(dfsctl);
  if (declare_more_) declare_more_(dfsctl);
}

std::optional<int> CommandLine::read(const std::vector<std::string>& typed) {
  if (typed != std::vector<std::string>{"--version"}) declare(command_in(*app_, typed));
  const std::vector<std::string> words = with_habits(*app_, shielded_arguments(typed));
  try {
    app_->parse(std::vector<std::string>(words.rbegin(), words.rend()));
  } catch (const CLI::ParseError& error) {
    context_.command = command_of(*app_);
    if (error.get_exit_code() == 0) return app_->exit(error);
    return misuse(context_, parse_error_text(*app_, error, words));
  }
  context_.command = command_of(*app_);
  return std::nullopt;
}

int misuse(const Context& context, const std::string& text) {
  const std::string where = "dfsctl" + (context.command.empty() ? "" : " " + context.command);
  if (context.options.json) {
    JsonLine line;
    line.add("command", context.command).add("error", "usage").add("text", text);
    std::cerr << line.add("exit", kExitUsage).str() << std::endl;
  } else {
    std::cerr << painted_for(STDERR_FILENO, Colour::bad, where + ":") << " " << text << "; see "
              << where << " --help" << std::endl;
  }
  return kExitUsage;
}

std::string bad_jobs(const GlobalOptions& options) {
  return options.jobs < 1 || options.jobs > 64 ? "--jobs must be 1 to 64" : "";
}

}  // namespace dfs::cli
