#include "tests/sim/network.h"
#include "tests/sim/servers/episodes.h"

namespace dfs::sim::servers {

using namespace std::chrono_literals;

namespace {

// Half of the time, so long that the cluster replaces what it misses.
void pass_outage(Site& site) {
  const Duration given_up = std::max(site.scenario.repair_after, site.scenario.replace_head_after);
  site.random.chance(0.5) ? site.pass(0s, 5s) : site.pass(given_up, given_up + 20s);
}

}  // namespace

Result<void> check_can_carry(Site& site, Users& users, const Machine& machine) {
  DFS_CHECK(site.settle());
  DFS_CHECK(users.check_health_is_true());
  Machine& other = site.other_than(machine);
  other.power_off();
  DFS_CHECK(users.check_changes_go_on());
  other.power_on();
  return {};
}

Result<void> hang_disk(Site& site, Users& users) {
  Machine& machine = site.victim();
  const size_t disk = site.random.below(site.scenario.disks);
  const bool is_slow = site.random.chance(0.3);
  site.tell(is_slow ? "a disk is very slow" : "a disk hangs");
  machine.roles.hang(disk, is_slow ? site.random.between(3s, 30s) : Duration::zero());
  DFS_CHECK(users.check_changes_go_on());
  pass_outage(site);
  DFS_CHECK(users.check_changes_go_on());
  DFS_CHECK(users.judge().check_count());
  if (site.random.chance(0.5)) machine.power_off();
  machine.roles.release_disks();
  machine.power_on();
  site.pass(2s, 3s);
  // A node that has given a disk up needs a restart, as its log says.
  DFS_VALUE(const ClusterStatus status, site.await(site.client().status()));
  for (const NodeStatus& node : status.nodes) {
    if (node.view.node != machine.disks().node_id()) continue;
    if (node.heartbeat.directories_failed > 0) machine.power_off();
  }
  machine.power_on();
  return {};
}

Result<void> start_clone(Site& site, Users& users) {
  site.tell("a clone starts");
  Machine& original = site.victim();
  const MachineImage image = original.disks().image();
  site.pass(0s, 10s);
  Machine& clone = site.buy_machine();
  for (size_t disk = 0; disk < site.scenario.disks; ++disk) clone.disks().return_to(image, disk);
  clone.flags = original.flags;
  clone.power_on();
  site.pass(5s, 20s);
  DFS_CHECK(users.check_changes_go_on());
  clone.power_off();
  return {};
}

// With two of them, nobody has some blocks for a while.
Result<void> miss_disks(Site& site, Users& users) {
  if (site.scenario.disks == 1) return stay_away(site, users);
  std::vector<Machine*> machines = {&site.victim()};
  if (site.random.chance(0.5)) machines.push_back(&site.other_than(*machines.front()));
  site.tell(machines.size() == 1 ? "a disk is missing" : "two disks are missing");
  for (Machine* machine : machines) {
    machine->power_off();
    Disks& disks = machine->disks();
    disks.unplug(machine == machines.front() ? site.random.below(2) : 1 - disks.home());
    machine->power_on();
  }
  if (!site.scenario.is_nearly_full) DFS_CHECK(users.check_changes_go_on());
  pass_outage(site);
  DFS_CHECK(users.check_map_is_true());
  DFS_CHECK(users.judge().check_count());
  for (Machine* machine : machines) {
    machine->power_off();
    machine->disks().plug_in();
    machine->power_on();
    site.pass(0s, 10s);
  }
  return {};
}

Result<void> replace_disk(Site& site, Users& users) {
  Machine& machine = site.victim();
  const bool loses_all = site.scenario.disks == 1 || site.random.chance(0.3);
  site.tell(loses_all ? "a server replaces its predecessor" : "a disk is replaced");
  machine.power_off();
  const size_t chosen = site.random.below(site.scenario.disks);
  for (size_t disk = 0; disk < site.scenario.disks; ++disk) {
    if (loses_all || disk == chosen) machine.disks().replace(disk);
  }
  pass_outage(site);
  if (loses_all) {
    DFS_CHECK(site.invite(machine));
    machine.flags.replaces = true;
  }
  machine.power_on();
  DFS_CHECK(users.check_changes_go_on());
  site.pass(2s, 4s);
  return check_can_carry(site, users, machine);
}

Result<void> cut_power(Site& site, Users&) {
  site.tell("the site loses power");
  for (Machine* machine : site.members) machine->power_off();
  for (uint64_t swaps = site.random.below(3); swaps > 0; --swaps) {
    site.tell("addresses swap");
    Machine& one = site.any_member();
    std::swap(one.roles.address, site.other_than(one).roles.address);
  }
  while (!std::ranges::all_of(site.members, &Machine::is_on)) {
    Machine& machine = site.any_member();
    if (machine.is_on()) continue;
    site.random.chance(0.25) ? site.pass(1min, 2min) : site.pass(0s, 5s);
    machine.roles.has_bad_certificate = site.random.chance(0.3);
    machine.power_on();
  }
  return {};
}

Result<void> stay_away(Site& site, Users& users) {
  Machine& machine = site.victim();
  const bool is_cut_off = site.random.chance(0.3);
  site.tell(is_cut_off ? "a machine is cut off" : "a machine boots slowly");
  is_cut_off ? site.world.network().isolate(machine.name) : machine.power_off();
  pass_outage(site);
  DFS_CHECK(users.check_changes_go_on());
  DFS_CHECK(users.judge().check_count());
  site.world.network().heal();
  machine.power_on();
  return {};
}

Result<void> change_address(Site& site, Users& users) {
  site.tell("a machine gets a new address");
  Machine& machine = site.victim();
  machine.roles.address = site.free_address();
  site.pass(10s, 15s);
  return users.check_changes_go_on();
}

}  // namespace dfs::sim::servers
