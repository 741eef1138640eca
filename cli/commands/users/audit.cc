// audit
#include <algorithm>
#include <set>

#include "cli/commands.h"
#include "cli/parsing/time_text.h"

namespace dfs::cli {

namespace {

struct AuditOptions {
  std::string since;
  std::string user;
};

// Of the monitor's log, what concerns who may do what.
bool is_of_audit(const Event& event) {
  static const std::set<std::string> topics = {
      "node-joined", "node-removed",    "loss-accepted",   "join-token-made", "join-rule-set",
      "denied",      "grant-key-added", "head-keys-given", "keys-exported",   "keys-saved"};
  return event.actor != kLogActor || topics.contains(event.topic);
}

bool concerns(const Event& event, const std::string& user) {
  if (user.empty()) return true;
  const auto is = [&](const char* field) {
    const auto found = event.fields.find(field);
    return found != event.fields.end() && found->second == user;
  };
  return is("user") || is("by");
}

// All pages of one log.
template <class Read>
Result<void> read_all(Context& context, Read read, std::vector<Event>& events) {
  ReadEvents request;
  while (true) {
    auto page = context.session().run<ReadEventsReply>(
        [&](Client& client) { return read(client, request); });
    if (!page) return page.error();
    for (Event& event : page->events) {
      if (is_of_audit(event)) events.push_back(std::move(event));
    }
    if (!page->more) return {};
    request.since = page->next;
  }
}

int audit(Context& context, const AuditOptions& options) {
  int64_t from_ms = 0;
  if (!options.since.empty()) {
    const auto since = parse_time(options.since, wall_ms());
    if (!since) return context.fail("--since", since.error());
    from_ms = since->first_ms;
  }
  std::vector<Event> events;
  Result<void> read = read_all(
      context, [](Client& client, ReadEvents request) { return client.audit(request); }, events);
  if (read) {
    read = read_all(
        context, [](Client& client, ReadEvents request) { return client.read_events(request); },
        events);
  }
  if (!read) return context.fail("", read.error());
  std::stable_sort(events.begin(), events.end(),
                   [](const Event& a, const Event& b) { return a.time_ms < b.time_ms; });
  for (const Event& event : events) {
    if (event.time_ms < from_ms || !concerns(event, options.user)) continue;
    if (context.json()) {
      context.print(to_json(event));
      continue;
    }
    std::string line = human_time(event.time_ms) + "  " + event.actor + "#" +
                       std::to_string(event.index) + "  " + printable(event.topic);
    for (const auto& [key, value] : event.fields) {
      line += "  " + printable(key) + "=" + printable(value);
    }
    context.print(line);
  }
  return context.status();
}

void declare_audit_command(Command dfsctl) {
  Command command = dfsctl.add("audit", "who logged in, was refused, and changed what",
                               {"dfsctl audit --since 2h --user ada"});
  AuditOptions& options = command.runs(audit);
  command.option("--since", options.since,
                 "only what happened from then on: an age like 2h, or a time");
  command.option("--user", options.user, "only what this one did, or was done to them");
}
const Registration kAuditCommand(Section::events, {"audit"}, declare_audit_command);

}  // namespace

}  // namespace dfs::cli
