// Moments of the past as people write them: --at TIME|ENTRY|SNAPSHOT.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "cli/parsing/time_text.h"
#include "messages/namespace.h"

namespace dfs::cli {

// What `text` means at the time `now_ms` (Unix time): a log entry ("4711" or "entry:4711", as
// `dfsctl history` and `dfsctl events` show them), or what parse_time() reads, also behind "time:".
// A second, minute or day means the end of it: what happened in it has happened. `usage` when it is
// none of these, or still to come.
Result<Moment> parse_moment(std::string_view text, int64_t now_ms);

// The same, or the name of a snapshot: "snapshot:NAME", or NAME alone where that is no moment and
// begins with a letter. Whether there is one, the cluster knows.
Result<Moment> parse_moment_or_snapshot(std::string_view text, int64_t now_ms);

// Whether a snapshot may have just this name, though `text` reads like a moment. With a mark such
// as "time:" in front there is no doubt.
bool may_be_snapshot(std::string_view text, const Moment& moment);

// How to write the name of a snapshot behind --at so that nothing else can be meant, for a shell.
std::string typed_snapshot(const std::string& name, int64_t now_ms);

// "after log entry 4711", "of 2026-01-31 10:15:30", "of snapshot monday".
std::string shown(const Moment& moment);

}  // namespace dfs::cli
