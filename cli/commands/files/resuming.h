// --resume and --verify, and what an interrupted transfer leaves for the next one.
#pragma once

#include "actors/client/trees/local/transfer.h"
#include "cli/commands.h"

namespace dfs::cli {

struct ResumeChoice {
  bool resume = false;
  bool verify = false;
};
// Declares --resume and --verify; `verifies` says what the latter does.
void add_resume_options(Command command, ResumeChoice& choice, const std::string& verifies);

// Gives the transfer the journal of this one file, on its way `up` or down. Any thread may call it.
void add_journal(Context& context, const trees::Places& file, bool up, ResumeOptions& resume);

// Says how to go on with a put or get that failed, or was interrupted, when that is possible.
void tell_how_to_go_on(Context& context, const trees::Places& move, Journal& journal);

}  // namespace dfs::cli
