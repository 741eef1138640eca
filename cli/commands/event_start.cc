#include "cli/commands/event_start.h"

#include <cstdlib>

#include "cli/parsing/arguments.h"
#include "cli/parsing/moment.h"
#include "messages/reasons.h"

namespace dfs::cli {

Result<EventStart> parse_event_start(const std::string& text, int64_t now_ms) {
  if (not_a_number(text).empty()) return EventStart{std::strtoull(text.c_str(), nullptr, 10), 0};
  const auto moment = parse_moment(text, now_ms);
  if (!moment) return moment.error();
  if (moment->index != 0) return EventStart{moment->index, 0};
  const auto span = parse_time(text.starts_with("time:") ? text.substr(5) : text, now_ms);
  if (!span) return span.error();
  return EventStart{{}, span->first_ms};
}

std::shared_ptr<EventStart> add_since_option(Command command) {
  auto start = std::make_shared<EventStart>();
  const auto read = [start](const std::string& text) -> Result<void> {
    const auto parsed = parse_event_start(text, wall_ms());
    if (!parsed) return parsed.error();
    *start = *parsed;
    return {};
  };
  command.option(
      "--since", read,
      "begin after this log entry, or with an age (2h) or a time; 0: with the oldest that is kept");
  return start;
}

Result<LogIndex> find_start(Context& context, const EventStart& start) {
  if (start.entry) return *start.entry;
  const auto found = context.session().run<FindEntryReply>([&](Client& client) {
    return client.find_entry(FindEntry{start.time_ms, context.stale});
  });
  if (!found) return explained_gap(found.error(), "that time");
  return found->index;
}

Error explained_gap(Error error, const std::string& after) {
  const auto first = error.cause.find("first_kept");
  if (error.code != Code::expired || first == error.cause.end()) return error;
  if (error.has_reason(reason::kRestored)) return error;
  const LogIndex kept = std::strtoull(first->second.c_str(), nullptr, 10);
  error.text = "events after " + after + " are no longer all kept: entry " + first->second +
               " is the oldest that is; --since " + std::to_string(kept == 0 ? 0 : kept - 1) +
               " begins there and leaves a gap";
  return error;
}

void tell_resume(Context& context, LogIndex resume) {
  if (context.options.quiet) return;
  JsonLine line;
  context.say(context.json()
                  ? line.add("command", context.command).add("resume", resume).str()
                  : "dfsctl " + context.command + ": go on with --since " + std::to_string(resume));
}

}  // namespace dfs::cli
