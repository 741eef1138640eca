// What Tab inserts into a line of bash. Names come from other users, so none of their text may run.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "cli/shell/completion.h"

namespace dfs::cli {

struct BashTab {
  std::string line;  // up to the cursor
  // The end of the line that bash replaces. By default it is the last word, or what follows a quote
  // that begins this word.
  std::optional<std::string> replaced = {};
  bool inserts_common = true;  // bash inserts the beginning that all replies share
};

// The lines for COMPREPLY. Each choice must begin with the last word of the line.
std::vector<std::string> bash_replies(const BashTab& tab, const std::vector<Suggestion>& choices);

}  // namespace dfs::cli
