// Runs the transfers of one command, and says how they go: one line of progress, a line for each
// file, and a line for each tree.
#pragma once

#include <string>

#include "actors/client/trees/local/transfer.h"
#include "cli/commands/relay.h"

namespace dfs::cli {

class TransferTeller {
 public:
  // `up`: from this machine to the cluster.
  TransferTeller(Context& context, bool up);

  // The local name "-" is stdin or stdout. Returns whether the file was moved.
  bool move_file(const trees::Places& file, trees::TransferOrder order);
  void move_tree(const trees::Places& roots, trees::TransferOrder order);

  // For a command that runs a flow of its own, and closes with a line of its own. `other` tells
  // each step that is no finished copy.
  void add_journals(trees::TransferOrder& order);
  void run(const std::string& remote, bool in_tree, bool dry_run, const Relay::Flow& flow,
           const std::function<void(const trees::Step&)>& other);

  Relay relay;
  // May change a failure before it is told. False: the command deals with it.
  std::function<bool(Error&)> explain = {};

 private:
  void fail(const std::string& path, Error error);
  void pretend(const trees::Step& step);
  void report(const trees::Step& step);
  void report_tree(const std::string& tree, Duration elapsed);
  trees::Places places_of(const trees::Step& step) const;

  Context& context_;
  const bool up_;
  bool stdout_is_data_ = false;
  bool shows_content_ = false;  // to a person, whose last line nothing may overwrite
};

}  // namespace dfs::cli
