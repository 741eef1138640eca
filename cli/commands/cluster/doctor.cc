// doctor

#include <unistd.h>

#include <algorithm>

#include "actors/client/diagnosis.h"
#include "cli/commands.h"
#include "cli/local/broker_doors.h"
#include "cli/terminal/colours.h"

namespace dfs::cli {

namespace {

constexpr Duration kDoctorKnocks = std::chrono::seconds(3);

void print_diagnosis(Context& context, const Diagnosis& diagnosis) {
  constexpr size_t kColumn = 10;
  const bool is_ok = diagnosis.severity == Severity::ok;
  const bool is_problem = diagnosis.severity == Severity::problem;
  std::string severity = severity_text(diagnosis.severity);
  if (context.json()) {
    JsonLine line;
    line.add("command", context.command).add("topic", diagnosis.topic).add("severity", severity);
    if (!diagnosis.finding.empty()) line.add("finding", diagnosis.finding);
    return context.print(line.add("text", diagnosis.text).add("remedy", diagnosis.remedy).str());
  }
  std::string topic = diagnosis.topic;
  topic.resize(kColumn, ' ');
  severity.resize(kColumn, ' ');
  const Colour colour = is_ok ? Colour::good : is_problem ? Colour::bad : Colour::warning;
  context.print(painted_for(STDOUT_FILENO, colour, severity) + topic + printable(diagnosis.text));
  if (!is_ok) context.print(std::string(2 * kColumn, ' ') + printable(diagnosis.remedy));
  for (const std::string& detail : diagnosis.details)
    context.print(std::string(2 * kColumn, ' ') + "- " + printable(detail));
}

int doctor(Context& context) {
  auto symptoms = context.session().run<Symptoms>(gather_symptoms);
  if (!symptoms) return context.fail("", symptoms.error());
  symptoms->version = version_number();
  symptoms->brokers = context.known_brokers();
  symptoms->closed = closed_doors(symptoms->examination.for_clients, kDoctorKnocks);
  const std::vector<Diagnosis> all = diagnose(*symptoms);
  for (const Diagnosis& diagnosis : all) print_diagnosis(context, diagnosis);
  const auto is_problem = [](const Diagnosis& each) { return each.severity == Severity::problem; };
  return std::any_of(all.begin(), all.end(), is_problem) ? kExitFailed : context.status();
}

void declare_doctor_command(Command dfsctl) {
  dfsctl.add("doctor", "check the set-up, and say how to mend it", {"dfsctl doctor"})
      .notes(
          "It checks ports, clocks, versions, settings, copies, tokens and certificates,\n"
          "the archive, the vault, the schedules, the keys and the disks. It ends with 1\n"
          "if it finds a problem, and with 0 if it finds only warnings.")
      .runs(doctor);
}
const Registration kDoctorCommand(Section::cluster, {"doctor"}, declare_doctor_command);

}  // namespace

}  // namespace dfs::cli
