// Where events and watch begin in the log, and what they say at their end.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "cli/commands.h"

namespace dfs::cli {

// Behind a log entry, with a time, or (neither) with what happens from now on.
struct EventStart {
  std::optional<LogIndex> entry;
  int64_t time_ms = 0;
  bool is_now() const { return !entry && time_ms == 0; }
};

// "4711", "0" (with the oldest that are kept), or a time or age as parse_moment() reads them, of
// which the beginning counts. `usage`.
Result<EventStart> parse_event_start(const std::string& text, int64_t now_ms);
// Declares --since.
std::shared_ptr<EventStart> add_since_option(Command command);
// The entry behind which to begin. `expired` when what follows is no longer all kept.
Result<LogIndex> find_start(Context& context, const EventStart& start);

// What a person is told of an `expired` from the log.
Error explained_gap(Error error, const std::string& after);
// Says on stderr with which --since to go on.
void tell_resume(Context& context, LogIndex resume);

}  // namespace dfs::cli
