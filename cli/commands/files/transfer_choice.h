// The options that put, get and sync share.
#pragma once

#include <string>

#include "actors/client/trees/local/transfer.h"
#include "cli/commands.h"

namespace dfs::cli {

struct MoveChoice {
  trees::GlobFilter filter;
  bool dry_run = false;
  std::string rate;
  std::string node_timeout;
  bool archive = false;
  bool numeric_ids = false;
  bool newer = false;  // only what is newer than what is there
};

// Declares --include, --exclude, --dry-run, --bwlimit, --node-timeout, -a, -u, -v and -q, and what
// cp(1) and rsync(1) have besides and people type by habit.
void add_move_options(Command command, MoveChoice& choice);
// The limit that --bwlimit says, none if it is not given; `usage` when it cannot be read.
Result<std::shared_ptr<RateLimit>> rate_of(const MoveChoice& choice);
// The time of --node-timeout, or the library's default; `usage` for a bad one.
Result<Duration> node_timeout_of(const MoveChoice& choice);

// What is common to all transfers of a command, from the options that every command has.
TransferOptions transfer_options(const Context& context);
// `modes`: what is there already gets the mode too.
trees::TransferOrder order_of(const MoveChoice& choice, TransferOptions transfer, bool modes);

}  // namespace dfs::cli
