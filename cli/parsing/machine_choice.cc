#include "cli/parsing/machine_choice.h"

namespace dfs::cli {

Result<uint64_t> number_on_machine(const MachineList& machines, const std::string& name,
                                   WantedRole wanted) {
  const std::string role = wanted == WantedRole::head ? "head" : "node";
  const MachineStatus* const machine = machine_called(machines, name);
  if (machine == nullptr) {
    return Error{Code::usage, name + " is neither the number of a " + role +
                                  " nor the name of a machine; see dfsctl " + role + " list"};
  }
  std::vector<uint64_t> numbers(machine->nodes.begin(), machine->nodes.end());
  if (wanted == WantedRole::head) numbers = machine->heads;
  const std::string its = "the machine " + name + " (" + roles_text(*machine) + ")";
  if (numbers.empty()) return Error{Code::usage, its + " has no " + role};
  if (numbers.size() == 1 || wanted == WantedRole::any_node) return numbers.front();
  return Error{Code::usage, its + " has several " + role + "s; give the number of one"};
}

}  // namespace dfs::cli
