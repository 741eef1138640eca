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
// A second script, with the modules of `entry` that the bundle of `first` lacks. Its default export
// takes the `modules` of that bundle, and returns the exports of `entry`.
Result<std::string> bundle_rest(const std::string& entry, const std::string& first,
                                const ReadConsole& read);

}  // namespace dfs::gateway
