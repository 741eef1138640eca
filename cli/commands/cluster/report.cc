// cluster report
#include "actors/client/machines/bug_report.h"
#include "cli/commands/cluster/ask_status.h"
#include "cli/views/machines_view.h"
#include "cli/views/nodes_view.h"

namespace dfs::cli {

namespace {

std::string bug_report_json(const BugReport& report) {
  std::vector<std::string> logs;
  logs.reserve(report.logs.size());
  for (const ReportedLog& log : report.logs) logs.push_back(to_json(log));
  JsonLine line;
  line.add("version", version_number()).raw("status", report.status).raw("tasks", report.tasks);
  return line.raw("logs", "[" + joined(logs, ",") + "]").str();
}

int write_bug_report(Context& context) {
  const Result<StatusView> view = ask_status(context);
  if (!view) return context.fail("", view.error());
  const auto report = context.session().run<BugReport>([&](Client& client) {
    return gather_bug_report(client, {view->status, view->led});
  });
  if (!report) return context.fail("", report.error());
  if (context.json()) {
    context.print(bug_report_json(*report));
    return context.status();
  }
  context.print(version_text("dfsctl") + "\nhealth: " + printable(view->status.health) + "\n\n" +
                machine_table(view->status.machines));
  context.print("== status\n" + report->status + "\n\n== tasks\n" + report->tasks);
  for (const ReportedLog& log : report->logs) {
    context.print("\n== log of " + log.role + " on " + printable(log.machine) + ": " +
                  (log.failure.empty() ? "version " + printable(log.version) : log.failure));
    for (const std::string& line : log.lines) context.print(printable(line));
  }
  return context.status();
}

void declare_report_command(Command cluster) {
  cluster
      .add("report", "states and recent logs of all machines, for a bug tracker",
           {"dfsctl cluster report"})
      .notes(
          "It has the names and addresses of the machines. It has no secrets, and no names\n"
          "of files, buckets or users. It needs only one head that answers.")
      .runs(write_bug_report);
}
const Registration kReportCommand("cluster", declare_report_command);

}  // namespace

}  // namespace dfs::cli
