#include "cli/parsing/habits.h"

#include <CLI/CLI.hpp>
#include <algorithm>

#include "cli/parsing/arguments.h"

namespace dfs::cli {

namespace {

bool is_option(const std::string& word) {
  return word.size() > 1 && word[0] == '-';
}

// Where the name of the command is: the first word that is neither an option nor its value.
size_t place_of_command(const CLI::App& app, const std::vector<std::string>& words) {
  for (size_t at = 0; at < words.size(); ++at) {
    if (!is_option(words[at])) return at;
    if (words[at].contains('=')) continue;
    const CLI::Option* const option = app.get_option_no_throw(words[at]);
    if (option != nullptr && option->get_items_expected_max() > 0) ++at;
  }
  return words.size();
}

bool consists_of(std::string_view text, std::string_view letters) {
  return !text.empty() && text.find_first_not_of(letters) == std::string_view::npos;
}

}  // namespace

std::string command_in(const CLI::App& app, const std::vector<std::string>& words) {
  const size_t place = place_of_command(app, words);
  return place < words.size() ? words[place] : "";
}

std::vector<std::string> with_habits(const CLI::App& app, std::vector<std::string> words) {
  const size_t place = place_of_command(app, words);
  if (place >= words.size()) return words;
  const std::string name = words[place];
  const bool counts_lines = name == "head" || name == "tail";
  if (name != "find" && name != "chmod" && !counts_lines) return words;
  const CLI::App* const command = app.get_subcommand(name);
  std::vector<std::string> out(words.begin(), words.begin() + static_cast<ptrdiff_t>(place) + 1);
  for (size_t at = place + 1; at < words.size(); ++at) {
    const std::string& word = words[at];
    if (word == "--") {
      out.insert(out.end(), words.begin() + static_cast<ptrdiff_t>(at), words.end());
      break;
    }
    const std::string letters = is_option(word) && word[1] != '-' ? word.substr(1) : "";
    if (name == "find" && letters.size() > 1 &&
        command->get_option_no_throw("--" + letters) != nullptr) {
      out.push_back("--" + letters);
    } else if (counts_lines && consists_of(letters, "0123456789")) {
      out.insert(out.end(), {"-n", letters});
    } else if (name == "chmod" && letters != "r" && consists_of(letters, "rwxXstugoa,+-=")) {
      out.push_back(shielded(word));
    } else {
      out.push_back(word);
    }
  }
  return out;
}

}  // namespace dfs::cli
