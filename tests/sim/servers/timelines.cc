// Episodes in which the table of a head is not that of the others.
#include "actors/monitor/monitor.h"
#include "actors/monitor/rows/keys.h"
#include "actors/replica/comparison.h"
#include "tests/sim/network.h"
#include "tests/sim/servers/episodes.h"

namespace dfs::sim::servers {

using namespace std::chrono_literals;

namespace {

using TableRows = std::map<std::string, std::string>;

TableRows rows_of_head(Machine& machine) {
  TableRows rows;
  DFS_ASSERT(machine.roles.head()
                 .table()
                 .scan("\1", "",
                       [&](std::string_view key, std::string_view value) {
                         rows.emplace(key, value);
                         return true;
                       })
                 .ok());
  return rows;
}

std::vector<Machine*> running_heads(Site& site) {
  std::vector<Machine*> heads;
  std::ranges::copy_if(site.members, std::back_inserter(heads),
                       [](Machine* each) { return each->roles.head().running(); });
  return heads;
}

Client& client_in(Process& process) {
  return static_cast<Client&>(process.actor());
}

// The snapshot may have a node that the cluster has removed since. Its server says what to do.
Result<void> renew_if_refused(Site& site, Machine& machine) {
  site.pass(5s, 10s);
  const Result<void> settled = site.within(
      4min, "the return", [&] { return machine.ended ? Result<void>() : site.check_settled(); });
  if (!machine.ended) return settled;
  ++site.findings.tally["a snapshot has a removed node"];
  machine.power_off();
  for (size_t disk = 0; disk < site.scenario.disks; ++disk) machine.disks().replace(disk);
  DFS_CHECK(site.invite(machine));
  machine.flags.replaces = true;
  machine.power_on();
  return {};
}

// Its network may come up late. Meanwhile a program on the machine writes.
Result<void> set_back(Site& site, Users& users, Machine& machine, const MachineImage& image) {
  const bool is_whole = site.scenario.disks == 1 || site.random.chance(0.7);
  machine.power_off();
  const size_t chosen = site.random.below(site.scenario.disks);
  if (is_whole) machine.disks().lose_head();
  for (size_t disk = 0; disk < site.scenario.disks; ++disk) {
    if (is_whole || disk == chosen) machine.disks().return_to(image, disk);
  }
  site.pass(0s, site.random.chance(0.7) ? 500ms : 10s);
  const Duration late = site.random.chance(0.6) ? site.random.between(1s, 12s) : Duration::zero();
  if (late != Duration::zero()) site.world.network().isolate(machine.name);
  users.expect_fork();
  machine.power_on();
  Process& writer = site.start_local_client(machine);
  site.world.run_for(1ms);
  users.work_through(client_in(writer), late + 3s);
  site.world.run_for(late);
  site.world.network().heal();
  // A head cannot know of a cluster that has not reached it.
  if (late != Duration::zero()) site.world.run_for(5s);
  Process& reader = site.start_local_client(machine);
  site.world.run_for(1ms);
  DFS_CHECK(users.check_answers(client_in(reader), 4s));
  if (site.random.chance(0.2)) {
    ++site.findings.tally["a machine from the past crashes"];
    machine.power_off();
    machine.power_on();
  }
  site.pass(15s, 20s);
  for (Process* client : {&writer, &reader}) client->kill(Crash::process);
  DFS_CHECK(users.check_rescue());
  DFS_CHECK(renew_if_refused(site, machine));
  (void)site.mute("table-differed");
  return check_can_carry(site, users, machine);
}

// The name of a file goes, or it gets the inode of another one. Else any row goes. Returns whether
// the change lasts: the log may write any other row again.
bool change_one_row(Site& site, Users& users, Machine& machine, const std::string& path) {
  const TableRows rows = rows_of_head(machine);
  const auto key_of = [](const std::string& file) { return keys::entry(kRootIno, file.substr(1)); };
  const auto own = path.empty() ? rows.end() : rows.find(key_of(path));
  const auto other = path.empty() ? rows.end() : rows.find(key_of(users.any_file()));
  Batch change;
  const bool is_any_row = own == rows.end() || site.random.chance(0.3);
  if (is_any_row) {
    const auto any = static_cast<ptrdiff_t>(site.random.below(rows.size()));
    change.erase(std::next(rows.begin(), any)->first);
  } else if (other != rows.end() && other != own && site.random.chance(0.5)) {
    change.put(own->first, other->second);
  } else {
    change.erase(own->first);
  }
  DFS_ASSERT(machine.roles.head().table().write(change, Durability::synced).ok());
  return !is_any_row;
}

Result<void> check_is_told(Site& site, bool lasts) {
  DFS_CHECK(site.settle());
  const Result<void> told = site.within(lasts ? 30s : 0s, "the finding of a changed row",
                                        [&] { return site.mute("table-differed"); });
  (void)site.mute("files-rescued");             // the head may have made other files from that row
  if (!lasts) (void)site.mute("rescue-fails");  // its table may be unreadable without that row
  site.findings.tally["a changed row is told"] += told.ok();
  return lasts ? told : Result<void>();
}

}  // namespace

Result<void> return_to_past(Site& site, Users& users) {
  Machine& machine = site.victim();
  const MachineImage image =
      site.random.chance(0.5) ? machine.disks().image() : site.random.pick(machine.snapshots);
  if (site.random.chance(0.4)) {
    DFS_CHECK(stay_away(site, users));
    DFS_CHECK(site.settle());
  }
  site.pass(2s, 20s);
  site.tell("a machine returns to the past");
  return set_back(site, users, machine, image);
}

Result<void> return_to_founding(Site& site, Users& users) {
  Machine& founder = *site.members.front();
  site.tell("the oldest machine returns to its first days");
  const size_t early = site.random.below(std::min<size_t>(founder.snapshots.size(), 2));
  return set_back(site, users, founder, founder.snapshots[early]);
}

// It may start with only one other head, so that no table has a majority at first.
Result<void> change_row(Site& site, Users& users) {
  site.tell("one row of one head changes");
  const std::vector<Machine*> heads = running_heads(site);
  Machine& machine = *site.random.pick(heads);
  const std::string path = users.any_file();
  const bool loses_power = site.random.chance(0.5);
  DFS_CHECK(machine.roles.head().table().flush());
  for (Machine* each : heads) {
    if (each == &machine || loses_power) each->power_off();
  }
  const bool lasts = change_one_row(site, users, machine, path);
  machine.power_on();
  Process& reader = site.start_local_client(machine);
  site.world.run_for(1ms);
  for (Machine* each : heads) {
    if (each->is_on()) continue;
    each->power_on();
    DFS_CHECK(users.check_answers(client_in(reader), site.random.between(0s, 8s), path));
  }
  DFS_CHECK(users.check_answers(client_in(reader), 5s, path));
  DFS_CHECK(site.settle());
  (void)site.ask(TransferLead{machine.disks().head_files().identity.member});
  DFS_CHECK(users.check_answers(client_in(reader), 3s, path));
  reader.kill(Crash::process);
  return check_is_told(site, lasts);
}

// No entry and no start shows it. Only the pass over the rows does.
Result<void> change_row_at_work(Site& site, Users& users) {
  site.tell("one row of a running head changes");
  const std::vector<Machine*> heads = running_heads(site);
  const bool lasts = change_one_row(site, users, *site.random.pick(heads), users.any_file());
  site.world.run_for(TableComparison::kPassPause + 2 * TableComparison::kRangePeriod);
  DFS_CHECK(check_tables_agree(site));
  return check_is_told(site, lasts);
}

Result<void> check_tables_agree(Site& site) {
  const std::vector<Machine*> heads = running_heads(site);
  const auto applied = [](Machine* machine) {
    Process& head = machine->roles.head();
    return head.running() ? static_cast<const Monitor&>(head.actor()).replica().applied() : 0;
  };
  const auto are_level = [&] {
    return std::ranges::count(heads, applied(heads.front()), applied) == std::ssize(heads);
  };
  site.world.run_until(are_level, 1min);
  if (!are_level()) return {Code::timeout, "the heads are never at the same entry"};
  const TableRows first = rows_of_head(*heads.front());
  for (Machine* machine : heads) {
    if (rows_of_head(*machine) != first)
      return {Code::corrupt, heads.front()->name + " and " + machine->name + " have other rows"};
  }
  return {};
}

}  // namespace dfs::sim::servers
