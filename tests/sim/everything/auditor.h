// Reads what the ledger promises, as a user would.
#pragma once

#include "tests/sim/everything/door.h"

namespace dfs::sim::everything {

// A wrong answer is a fault. Without an answer, it returns the error. `door` may be null; it reads
// the files of the present.
Done audit_promise(Stage& stage, Client& client, Door* door, PromisePointer promise);
// For a time without harms: each promise must be readable.
Done audit_all_promises(Stage& stage);

}  // namespace dfs::sim::everything
