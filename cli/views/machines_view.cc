#include "cli/views/machines_view.h"

namespace dfs::cli {

std::string machine_table(const MachineList& machines) {
  if (machines.empty()) return {};
  const auto or_dash = [](const std::string& text) { return text.empty() ? "-" : printable(text); };
  TextTable table({{"MACHINE"}, {"STATE"}, {"ROLES"}, {"ADDRESS"}, {"VERSION"}, {"UPTIME"}});
  for (const MachineStatus& machine : machines) {
    const bool has_uptime = machine.answers && machine.uptime_ms != 0;
    table.add({printable(machine.name), machine.answers ? "answers" : "silent", roles_text(machine),
               or_dash(machine.address), or_dash(machine.version),
               has_uptime ? human_duration(std::chrono::milliseconds(machine.uptime_ms)) : "-"});
  }
  return table.str();
}

void add_machine_columns(TextTable& table, const std::vector<const MachineStatus*>& of_rows) {
  if (std::ranges::count(of_rows, nullptr) == std::ssize(of_rows)) return;
  std::vector<std::string> names;
  std::vector<std::string> roles;
  for (const MachineStatus* const machine : of_rows) {
    names.push_back(machine != nullptr ? printable(machine->name) : "-");
    roles.push_back(machine != nullptr ? roles_text(*machine) : "-");
  }
  table.add_column({"MACHINE"}, names);
  table.add_column({"ROLES"}, roles);
}

}  // namespace dfs::cli
