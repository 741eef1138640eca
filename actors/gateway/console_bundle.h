// Joins the ES modules of the console into one script, so that changing them needs no build step.
// Each module becomes a function that returns its exports. That is exact for this subset:
//
//   import { a, b } from "./other.js";      at the start of a line, without cycles
//   export const | class | function | async function NAME
#pragma once

#include <string>

#include "actors/gateway/console.h"

namespace dfs::gateway {

// `unsupported` names the module that leaves the subset.
Result<std::string> bundle(const std::string& entry, const ReadConsole& read);

}  // namespace dfs::gateway
