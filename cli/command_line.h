// A line of words as dfsctl understands it: the tree of its commands, and its settings.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/config.h"
#include "cli/commands.h"

namespace dfs::cli {

// One per line, for the parser remembers what it has read. What is read goes into `context`, which
// must live longer.
class CommandLine {
 public:
  // `declare_more` adds commands besides the registered ones.
  explicit CommandLine(Context& context, std::function<void(Command)> declare_more = {});
  ~CommandLine();
  CommandLine(const CommandLine&) = delete;
  CommandLine& operator=(const CommandLine&) = delete;

  // With all commands.
  CLI::App& app();
  Settings& settings() { return *settings_; }

  // Leaves what is to be done in Context::run. Returns an exit status when that is all: help was
  // asked for and printed, or the words make no sense, which is told.
  std::optional<int> read(const std::vector<std::string>& typed);

 private:
  // All commands, or those that are declared with this one.
  void declare(const std::string& name);

  Context& context_;
  std::function<void(Command)> declare_more_;
  bool declared_ = false;
  std::unique_ptr<CLI::App> app_;
  std::unique_ptr<Settings> settings_;
};

// The settings that all commands have, and mount.zdfs too.
void add_global_settings(Settings& settings, GlobalOptions& options);

// Tells of a wrong usage of the command that was read; returns the exit status.
int misuse(const Context& context, const std::string& text);

// Why --jobs cannot be that, or empty.
std::string bad_jobs(const GlobalOptions& options);

}  // namespace dfs::cli
