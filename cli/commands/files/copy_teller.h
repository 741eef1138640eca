// Says what cp, restore and undelete do.
#pragma once

#include <string>

#include "cli/commands/relay.h"

namespace dfs::cli {

// Lets the relay print each file: in JSON, in a dry run, and with --verbose.
void tell_copies(Context& context, Relay& relay, bool dry_run);

// "3 files, 1.20 MiB", and what was left alone or failed.
std::string counts_text(const trees::Counts& counts);

}  // namespace dfs::cli
