// --resume and --verify, and what an interrupted transfer leaves for the next one.
#pragma once

#include "actors/client/trees/local/mover.h"
#include "cli/commands.h"

namespace dfs::cli {

struct ResumeChoice {
  bool resume = false;
  bool verify = false;
};
// Declares --resume and --verify; `verifies` says what the latter does.
void add_resume_options(Command command, ResumeChoice& choice, const std::string& verifies);

enum class Direction { put, get };

// `options` with the journal of this one file, on its way up or down.
TransferOptions with_journal(Context& context, const Move& move, Direction direction,
                             TransferOptions options);

// Says how to go on with a put or get that failed, or was interrupted, when that is possible.
void tell_how_to_go_on(Context& context, const Move& move, const TransferOptions& options);

}  // namespace dfs::cli
