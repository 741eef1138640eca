#include "cli/parsing/machine_choice.h"

#include <doctest/doctest.h>

namespace dfs::cli {

TEST_SUITE("cli") {
  TEST_CASE("the name of a machine means its only node or head") {
    const MachineList machines = {{"b", "10.0.0.2", true, {3}, {2}},
                                  {"c", "10.0.0.3", true, {1, 30}}};
    for (const char* name : {"b", "10.0.0.2", "b@10.0.0.2"}) {
      CHECK(*number_on_machine(machines, name, WantedRole::node) == 3);
      CHECK(*number_on_machine(machines, name, WantedRole::head) == 2);
    }
    CHECK(*number_on_machine(machines, "c", WantedRole::any_node) == 1);
    CHECK(number_on_machine(machines, "c", WantedRole::node).error().text ==
          "the machine c (node 1, node 30) has several nodes; give the number of one");
    CHECK(number_on_machine(machines, "c", WantedRole::head).code() == Code::usage);
    CHECK(number_on_machine(machines, "d", WantedRole::node).code() == Code::usage);
    CHECK(with_its_machines("see storage/30", machines) ==
          "see storage/30 (c has node 1, node 30)");
  }
}

}  // namespace dfs::cli
