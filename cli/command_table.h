// The commands that the files of dfsctl have registered (command.h).
#pragma once

#include <string_view>
#include <vector>

#include "cli/command.h"

namespace dfs::cli {

// Commands that one function declares. Declaring all families takes as long as a short command, so
// a command line declares only the family that it names.
struct CommandFamily {
  Section section;
  std::vector<std::string_view> names;
  Registration::Declare declare;
};

// In the order in which help lists them.
const std::vector<CommandFamily>& command_families();

void declare_all_families(Command dfsctl);
// Declares the family that has the command `name`. False if none has it, or if the command needs
// all the others, as `help` does.
bool declare_family_of(std::string_view name, Command dfsctl);

}  // namespace dfs::cli
