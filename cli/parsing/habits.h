// What people type by habit from other programs, in the words that the parser of options knows.
#pragma once

#include <string>
#include <vector>

namespace CLI {
class App;
}

namespace dfs::cli {

// The name of the command among `words`, or an empty string. `app` need have global options only.
std::string command_in(const CLI::App& app, const std::vector<std::string>& words);

// `words` of a command line, shielded (arguments.h), with
//   find -type f -name '*.jpg'   as --type and --name
//   head -5, tail -20            as -n 5 and -n 20
//   chmod -x FILE                as a mode and no option
std::vector<std::string> with_habits(const CLI::App& app, std::vector<std::string> words);

}  // namespace dfs::cli
