// audit

#include "actors/client/audit_log.h"
#include "cli/commands.h"
#include "cli/parsing/time_text.h"

namespace dfs::cli {

namespace {

struct AuditOptions {
  std::string since;
  std::string user;
};

int audit(Context& context, const AuditOptions& options) {
  AuditFilter filter;
  filter.user = options.user;
  if (!options.since.empty()) {
    const auto since = parse_time(options.since, wall_ms());
    if (!since) return context.fail("--since", since.error());
    filter.since_ms = since->first_ms;
  }
  const auto found = context.session().run<AuditEvents>(
      [&](Client& client) { return read_audit(client, filter); });
  if (!found) return context.fail("", found.error());
  for (const Event& event : found->events) {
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
