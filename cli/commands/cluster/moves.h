// What `setattr` needs for the rule that moves the cold files of a directory.
#pragma once

#include <optional>
#include <string>

#include "cli/commands.h"
#include "messages/cluster/moves.h"

namespace dfs::cli {

struct MoveRuleOptions {
  std::string pool;
  std::string after;
};

void add_move_rule_options(Command command, MoveRuleOptions& options);
// Nothing if the options leave the rule as it is. Fails with `usage`.
Result<std::optional<SetMoveRule>> move_rule_in(const MoveRuleOptions& options,
                                                const std::string& path);
Result<void> send_move_rule(Context& context, const SetMoveRule& request);
// The own rule of a directory.
Result<std::optional<MoveRule>> move_rule_of(Context& context, const std::string& path);
std::string describe(const MoveRule& rule);

}  // namespace dfs::cli
