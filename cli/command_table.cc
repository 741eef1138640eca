#include "cli/command_table.h"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <map>
#include <tuple>

namespace dfs::cli {

namespace {

struct Registry {
  std::vector<CommandFamily> families;
  std::multimap<std::string_view, Registration::Declare> extensions;  // by the parent's name
};

Registry& registry() {
  static Registry all;
  return all;
}

const char* heading_of(Section section) {
  switch (section) {
    case Section::transfer:
      return "Files in and out";
    case Section::content:
      return "Content of files";
    case Section::names:
      return "Names and directories";
    case Section::history:
      return "History";
    case Section::access:
      return "Users, rights and locks";
    case Section::events:
      return "Events and diagnosis";
    case Section::cluster:
      return "Cluster";
    case Section::program:
      return "This program";
  }
  return "";
}

void declare_family(Command dfsctl, const CommandFamily& family) {
  family.declare(dfsctl);
  for (CLI::App* command : dfsctl.parser().get_subcommands({})) {
    if (std::count(family.names.begin(), family.names.end(), command->get_name()) == 0) continue;
    const auto [first, last] = registry().extensions.equal_range(command->get_name());
    for (auto each = first; each != last; ++each) each->second({*command, dfsctl.context()});
    const bool hidden = command->get_group().empty();
    if (!hidden) command->group(heading_of(family.section));
  }
}

}  // namespace

Registration::Registration(Section section, std::vector<std::string_view> names, Declare declare) {
  std::vector<CommandFamily>& families = registry().families;
  const auto later = std::find_if(families.begin(), families.end(), [&](const auto& other) {
    return std::tie(section, names) < std::tie(other.section, other.names);
  });
  families.insert(later, {section, std::move(names), declare});
}

Registration::Registration(std::string_view parent, Declare declare) {
  registry().extensions.emplace(parent, declare);
}

const std::vector<CommandFamily>& command_families() {
  return registry().families;
}

void declare_all_families(Command dfsctl) {
  for (const CommandFamily& family : command_families()) declare_family(dfsctl, family);
}

bool declare_family_of(std::string_view name, Command dfsctl) {
  for (const CommandFamily& family : command_families()) {
    const bool named = std::count(family.names.begin(), family.names.end(), name) > 0;
    if (!named || family.section == Section::program) continue;
    declare_family(dfsctl, family);
    return true;
  }
  return false;
}

}  // namespace dfs::cli
