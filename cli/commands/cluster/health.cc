// health, health mute|unmute

#include "messages/cluster/health.h"

#include "actors/client/ask.h"
#include "actors/client/machines/roll_call.h"
#include "broker/config.h"
#include "cli/commands.h"
#include "cli/commands/cluster/health_files.h"
#include "cli/views/findings_view.h"
#include "messages/cluster/finding_words.h"

namespace dfs::cli {

namespace {

constexpr uint64_t kUsualMuteMs = 24 * 3'600'000ULL;

struct HealthChoice {
  bool details = false;
};

void print_findings(Context& context, const ClusterStatus& status, bool with_details) {
  for (const HealthFinding& each : status.findings) {
    context.print(finding_line(each));
    for (const std::string& line : finding_facts(each, with_details)) context.print(line);
  }
  if (!status.findings.empty()) return;
  // Older heads make no findings.
  context.print("the cluster is " + status.health +
                (status.reason.empty() ? "" : ": " + printable(status.reason)));
}

int show_health(Context& context, const HealthChoice& choice) {
  const auto answer = context.session().run<StatusAnswer>(
      [](Client& client) { return status_in_any_case(client); });
  if (!answer) return context.fail("", answer.error());
  const ClusterStatus& status = answer->status;
  if (!context.json()) print_findings(context, status, choice.details);
  bool has_problem = status.findings.empty() && status.health != "ok";
  for (const HealthFinding& each : status.findings) {
    if (context.json())
      context.print(JsonLine().add("command", context.command).raw("finding", to_json(each)).str());
    has_problem =
        has_problem || (each.muted_until_ms == 0 && is_at_least(each, severity::kProblem));
  }
  return !answer->led ? kExitUnavailable : has_problem ? kExitFailed : context.status();
}

int mute_finding(Context& context, const MuteFinding& request) {
  const auto muted = context.session().run<FindingMuted>(
      [&](Client& client) { return ask_monitor(client, request); });
  if (!muted) return context.fail(request.id, muted.error());
  JsonLine line;
  line.add("command", context.command).add("id", request.id).add("until_ms", muted->until_ms);
  const std::string state =
      muted->until_ms == 0 ? " is not muted" : " is muted until " + human_time(muted->until_ms);
  context.summary(context.json() ? line.str() : printable(request.id) + state);
  return context.status();
}

void declare_health_commands(Command dfsctl) {
  Command health = dfsctl.add("health", "what is wrong, and what to do next",
                              {"dfsctl health", "dfsctl health --details"});
  health.flag("--details", health.runs(show_health).details,
              "add the messages behind each finding");
  health.notes("It ends with 1 if a finding is a problem or critical, unless you have muted it.");
  declare_health_files(health);

  Command mute = health.add("mute", "let one finding call nobody for a time",
                            {"dfsctl health mute machine-down/b --for 3d"});
  MuteFinding& request = mute.runs(mute_finding);
  request.for_ms = kUsualMuteMs;
  mute.option("ID", request.id, "as dfsctl health shows it").required();
  const auto read_time = [&request](const std::string& text) -> Result<void> {
    DFS_VALUE(const Duration time, parse_duration(text));
    request.for_ms = static_cast<uint64_t>(time / std::chrono::milliseconds(1));
    if (request.for_ms > 0 && request.for_ms <= kMuteMsMax) return {};
    return {Code::usage, "it takes a time of at most 90d"};
  };
  mute.option("--for", read_time, "default 1d, at most 90d").type_name("TIME");

  Command unmute = health.add("unmute", "end that early", {"dfsctl health unmute machine-down/b"});
  unmute.option("ID", unmute.runs(mute_finding).id, "as dfsctl health shows it").required();
}
const Registration kHealthCommands(Section::cluster, {"health"}, declare_health_commands);

}  // namespace

}  // namespace dfs::cli
