// The findings of the health as text.
#pragma once

#include "messages/findings.h"

namespace dfs::cli {

// Its severity in a column of nine characters, and its three sentences.
std::string finding_line(const HealthFinding& finding);
// What stands below that line: its id, its times and its command.
std::vector<std::string> finding_facts(const HealthFinding& finding, bool with_details);

}  // namespace dfs::cli
