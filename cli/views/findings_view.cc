#include "cli/views/findings_view.h"

#include <unistd.h>

#include "cli/terminal/colours.h"
#include "cli/terminal/output.h"
#include "messages/cluster/finding_words.h"

namespace dfs::cli {

namespace {
constexpr size_t kSeverityColumn = 9;
}  // namespace

std::string finding_line(const HealthFinding& finding) {
  std::string name = finding.muted_until_ms != 0 ? "muted" : printable(finding.severity);
  name.resize(kSeverityColumn, ' ');
  Colour colour = is_at_least(finding, severity::kProblem) ? Colour::bad : Colour::warning;
  if (finding.muted_until_ms != 0) colour = Colour::none;
  return painted_for(STDOUT_FILENO, colour, name) + printable(finding.text());
}

std::vector<std::string> finding_facts(const HealthFinding& finding, bool with_details) {
  std::vector<std::string> lines = {finding.id};
  if (finding.since_ms != 0) lines[0] += ", since " + human_time(finding.since_ms);
  if (finding.muted_until_ms != 0)
    lines[0] += ", muted until " + human_time(finding.muted_until_ms);
  if (!finding.command.empty()) lines[0] += "; next: " + finding.command;
  if (with_details) lines.insert(lines.end(), finding.details.begin(), finding.details.end());
  for (std::string& line : lines) line = std::string(kSeverityColumn, ' ') + printable(line);
  return lines;
}

}  // namespace dfs::cli
