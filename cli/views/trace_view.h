// The messages of a command as a tree, with what is known of their times. Pure.
#pragma once

#include <string>
#include <vector>

#include "messages/cluster/traces.h"

namespace dfs::cli {

// `own` are the spans of the client, `others` those of whoever was asked for theirs. Each request
// is a line, below it what was asked on its behalf; those of one kind to one actor share a line.
std::vector<std::string> trace_lines(const std::vector<Span>& own, const std::vector<Span>& others);

}  // namespace dfs::cli
