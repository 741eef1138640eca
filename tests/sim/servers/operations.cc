#include "actors/client/key_change.h"
#include "actors/client/maintenance.h"
#include "actors/client/recovery/restore_heads.h"
#include "actors/client/sealing_change.h"
#include "actors/monitor/monitor_machine.h"
#include "actors/monitor/vault/restore.h"
#include "actors/server/ports.h"
#include "messages/encoding/hex.h"
#include "tests/sim/servers/episodes.h"
#include "tests/sim/vault/operator_kit.h"

namespace dfs::sim::servers {

using namespace std::chrono_literals;

namespace {

const VaultPlace kPlace{"s3://sim/zdfs", "http://bucket.invalid"};
const VaultKey kBucketKey{"owner", {"secret"}};

Result<void> await_ready(Site& site, const Machine& machine) {
  site.world.run_until([&] { return machine.roles.is_ready() || machine.ended; }, 2min);
  if (machine.roles.is_ready()) return {};
  return {Code::timeout, machine.name + " is not ready: " + machine.ended.value_or(Error()).text};
}

// Each step of a first start may be the last before a crash.
Result<void> start_with_crashes(Site& site, Machine& machine) {
  machine.power_on();
  while (site.random.chance(0.3)) {
    ++site.findings.tally["a first start crashes"];
    site.pass(0s, site.random.chance(0.5) ? 200ms : 2s);
    machine.power_off();
    machine.power_on();
  }
  return await_ready(site, machine);
}

Result<void> add_server(Site& site) {
  Machine& machine = site.buy_machine();
  DFS_CHECK(site.invite(machine));
  return start_with_crashes(site, machine);
}

Result<void> await_status(Site& site, const std::string& what,
                          const std::function<bool(const ClusterStatus&)>& holds) {
  return site.within(3min, what, [&]() -> Result<void> {
    DFS_VALUE(const ClusterStatus status, site.await(site.client().status()));
    return holds(status) ? Result<void>() : Error{Code::busy, status.reason};
  });
}

// All other heads that are on lose their data.
Result<void> restore_on(Site& site, Machine& restorer) {
  std::vector<Machine*> machines;
  std::ranges::copy_if(site.members, std::back_inserter(machines), &Machine::is_on);
  for (Machine* machine : machines) {
    if (machine != &restorer && !machine->disks().head_files().has_head) continue;
    machine->power_off();
    if (machine != &restorer || site.random.chance(0.7)) machine->disks().lose_head();
  }
  restorer.flags = {
      .recovery = server::Recovery::archive, .named = "keys", .copy = site.saved_keys};
  for (Machine* machine : machines) machine->power_on();
  RestoreOptions options{.nodes = static_cast<uint32_t>(machines.size())};
  return site.within(2min, "the restore", [&]() -> Result<void> {
    if (machines.size() < site.members.size()) {
      const auto word =
          read_file(restorer.roles.head().disk(), server::kHeadFolder + std::string("/restoring"));
      if (word) options.confirm = word->substr(0, word->find('\n'));
    }
    DFS_CHECK(site.await(restore_heads(site.client(), options)));
    return {};
  });
}

Result<void> await_archive(Site& site, Users& users) {
  users.rest();
  DFS_VALUE(site.saved_keys, site.ask(ExportKeys()));
  DFS_VALUE(const ClusterStatus last, site.await(site.client().status()));
  return await_status(site, "the archive",
                      [&](const ClusterStatus& now) { return now.archive.index >= last.applied; });
}

Result<void> load_vault(Site& site, Machine& machine) {
  const std::string& cluster = site.saved_keys.cluster;
  const SealingKeys secret = sealing_keys_of(site.saved_keys.keys);
  vault::Store store(site.bucket.open(kBucketKey), kPlace.address, cluster, secret, true);
  vault::PointReader reader(store, [](Duration, const Error&) {});
  DFS_VALUE(const vault::FoundPoint found, reader.find(INT64_MAX));
  machine.flags.recovery = server::Recovery::vault;
  HeadKeys keys = found.point.keys;
  set_sealing_keys(keys, secret);
  machine.point = {keys, found.name.time_ms};
  machine.load_point = [&]() -> Result<void> {
    MonitorSettings settings;
    settings.directory = server::kHeadFolder;
    settings.replica.segment_bytes = site.scenario.log_bytes_kept / 4;
    Process& head = machine.roles.head();
    const RandomBytes random = random_bytes_of(site.world);
    const std::string broker = broker_at(machine.roles.address);
    const Member member{0, server::port_beside(broker, server::kLogPort), broker,
                        to_hex(random(16))};
    const VaultRestore order{kPlace,
                             kBucketKey,
                             cluster,
                             secret,
                             false,
                             member,
                             head.right_wall_ms(),
                             random,
                             machinery_of(settings)};
    DFS_CHECK(restore_from_vault(order, store, reader, found, head.disk(), head.table()));
    return {};
  };
  return start_with_crashes(site, machine);
}

}  // namespace

Result<void> found_cluster(Site& site, Users& users) {
  Machine& first = site.buy_machine();
  site.members = {&first};
  DFS_CHECK(start_with_crashes(site, first));
  if (!first.roles.founded) return {Code::not_found, "the founder has told no password"};
  DFS_CHECK(site.log_in(first.roles.founded->password));
  DFS_VALUE(site.saved_keys, site.ask(ExportKeys()));
  if (site.scenario.has_vault) DFS_CHECK(site.ask(AddVault{kPlace, kBucketKey}));
  if (site.random.chance(0.5)) DFS_CHECK(users.check_changes_go_on());
  site.take_snapshots();
  while (site.members.size() < site.scenario.servers) {
    site.world.after(site.random.between(0s, 4s), [&site] { site.take_snapshots(); });
    DFS_CHECK(add_server(site));
  }
  return {};
}

Result<void> maintain(Site& site, Users& users) {
  site.tell("a machine is maintained");
  Machine& machine = site.victim();
  const NodeId node = machine.disks().node_id();
  DFS_CHECK(site.await(maintain_machine(site.client(), {node, MaintainAction::begin}, 2min)));
  machine.power_off();
  DFS_CHECK(users.check_changes_go_on());
  site.pass(0s, 45s);
  machine.power_on();
  DFS_CHECK(site.await(maintain_machine(site.client(), {node, MaintainAction::end}, 2min)));
  return {};
}

Result<void> exchange_server(Site& site, Users&) {
  site.tell("a server leaves");
  Machine& machine = site.victim();
  if (site.members.size() == kGrownHeads || site.random.chance(0.5)) DFS_CHECK(add_server(site));
  const NodeId node = machine.disks().node_id();
  DFS_CHECK(site.await(site.client().change_node(node, NodeAction::drain)));
  DFS_CHECK(site.await(remove_drained_node(site.client(), node, 4min)));
  site.world.run_until([&] { return machine.ended.has_value(); }, 2min);
  if (!machine.ended) return {Code::timeout, "a removed server goes on"};
  if (machine.disks().head_files().has_keys) return {Code::denied, "a removed server keeps keys"};
  machine.power_off();
  std::erase(site.members, &machine);
  return {};
}

Result<void> join_at_used_address(Site& site, Users&) {
  site.tell("a new server gets the address of one that is off");
  Machine& slow = site.victim();
  slow.power_off();
  Machine& fresh = site.buy_machine();
  std::swap(slow.roles.address, fresh.roles.address);
  DFS_CHECK(site.invite(fresh));
  DFS_CHECK(start_with_crashes(site, fresh));
  site.pass(5s, 90s);
  slow.power_on();
  return {};
}

Result<void> change_keys(Site& site, Users&) {
  site.tell("the keys change");
  const HeadKeys fresh = draw_keys(site.world);
  DFS_VALUE(site.saved_keys,
            site.await(plan_sealing_change(site.client(), fresh.sealing_secret.bytes, {})));
  if (site.scenario.has_vault)
    DFS_CHECK(site.await(show_kit(site.client(), sealing_keys_of(site.saved_keys.keys))));
  site.world.after(site.random.between(0s, 20s), [&machine = site.victim()] {
    machine.power_off();
    machine.power_on();
  });
  DFS_CHECK(site.await(change_sealing_key(site.client(), sealing_keys_of(site.saved_keys.keys))));
  DFS_CHECK(site.await(change_cluster_key(site.client(), fresh.cluster_secret.bytes, 3min, {})));
  for (Machine* machine : site.members) {
    const Result<HeadKeys> keys = machine->disks().head_files().keys;
    if (keys &&
        (keys->cluster_keys != fresh.cluster_keys || keys->sealing_secret != fresh.sealing_secret))
      return {Code::denied, machine->name + " keeps an old key"};
  }
  return {};
}

Result<void> restore_archive(Site& site, Users& users) {
  site.tell("the heads are restored from the archive");
  DFS_CHECK(await_archive(site, users));
  return restore_on(site, site.any_member());
}

// The archive lacks the last changes, so only the former leader has them.
Result<void> restore_without_leader(Site& site, Users& users) {
  site.tell("a former head returns after a restore");
  DFS_CHECK(await_archive(site, users));
  site.world.run_for(5s);  // the status tells of the newest copy, which the leader may take along
  users.expect_fork();
  for (uint64_t files = site.random.between(1, 6); files > 0; --files) users.put_one();
  const auto leader =
      std::ranges::find_if(site.members, [](Machine* each) { return each->roles.leads(); });
  if (leader == site.members.end()) return {Code::not_found, "no head leads"};
  Machine& former = **leader;
  if (site.random.chance(0.5)) DFS_CHECK(former.roles.head().table().flush());
  former.power_off();
  DFS_CHECK(restore_on(site, site.other_than(former)));
  DFS_CHECK(site.log_in(site.password));
  site.pass(0s, 30s);
  former.power_on();
  DFS_CHECK(users.check_rescue());
  return {};
}

Result<void> restore_vault(Site& site, Users& users) {
  if (!site.scenario.has_vault) return restore_archive(site, users);
  site.tell("the site is restored from the vault");
  users.rest();
  DFS_CHECK(
      await_status(site, "the vault", [](const ClusterStatus& now) { return now.vault.current; }));
  for (Machine* machine : std::exchange(site.members, {})) machine->power_off();
  Machine& first = site.buy_machine();
  site.members = {&first};
  DFS_CHECK(load_vault(site, first));
  DFS_CHECK(site.log_in(site.password));
  while (site.members.size() < kGrownHeads) DFS_CHECK(add_server(site));
  return await_status(site, "the content",
                      [](const ClusterStatus& now) { return now.vault.away_objects == 0; });
}

}  // namespace dfs::sim::servers
