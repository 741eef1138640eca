#include "tests/sim/everything/scenario.h"

#include <algorithm>

namespace dfs::sim::everything {

namespace {

Duration some_ms(Random& random, uint64_t low, uint64_t high) {
  return std::chrono::milliseconds(random.between(low, high));
}

// Few nodes and few groups, so that a node that is away matters to most blocks.
void draw_machines(Scenario& scenario, Random& random) {
  Options& options = scenario.options;
  options.heads = random.chance(0.6) ? 1 : 3;
  options.storages = static_cast<uint32_t>(scenario.nearly_full ? 3 : random.between(3, 5));
  options.late_storages = 0;
  options.replicas = static_cast<uint32_t>(random.between(2, 3));
  options.groups = 1u << random.between(0, 2);
  options.directories = random.chance(0.4) ? 2 : 1;
  if (options.directories == 2) options.disk_classes = {"hdd", "ssd"};
  options.segment_bytes = (256ull << random.between(0, 4)) << 10;
  if (scenario.nearly_full) {
    options.capacity_bytes = random.between(4, 6) << 20;
    options.full_percent = static_cast<uint32_t>(random.between(80, 90));
  }
  options.clients = options.gateways = 1;
  options.mounts = 3;
  options.lock_clients = 0;
  options.log_ins = random.chance(0.4);
}

void draw_pace(Scenario& scenario, Random& random) {
  Options& options = scenario.options;
  options.packs = scenario.nearly_full || random.chance(0.9);
  options.pack_after = some_ms(random, 0, 2000);
  options.resident_bytes_max = options.seed % 3 * 8 * 1024;
  options.lifecycle_day = some_ms(random, 2500, 4500);
  options.history_retention = some_ms(random, 200, random.chance(0.7) ? 3000 : 30'000);
  options.reclaim_period = some_ms(random, 1000, 4000);
  options.reclaim_grace = some_ms(random, 1000, 3000);
  options.upload_lease = some_ms(random, 8000, 12'000);
  options.mount_lease = some_ms(random, 3000, 8000);
  options.unreachable_after = std::chrono::seconds(10);
  options.scrub_period = std::chrono::minutes(2);
  options.request_deadline = some_ms(random, 6000, 8000);  // a lease may delay a request for 5 s
  options.pause_max = some_ms(random, 200, 800);
  options.archive.patience = std::chrono::hours(1);
  options.archive.log_bytes_min = 1024ull << random.between(7, 11);
  options.archive.base_period = some_ms(random, 15'000, 60'000);
}

// Clocks are right, because users judge ages by theirs. The other kinds damage media.
void draw_harms(Scenario& scenario, Random& random) {
  Options& options = scenario.options;
  options.faults_from_start = options.lose_one_storage = options.lose_one_head = false;
  options.jump_clocks = options.wrong_clocks = false;
  options.clock_drift = 0;
  options.rot = options.misdirect = options.spoil = options.control_scrub = false;
  options.lose_directories = options.lose_disks = options.break_disks = options.fill_disks = false;
  options.replace_heads = options.drain = false;
  options.fault_every = some_ms(random, 1500, 5000);
  if (options.faulty()) options.kill_storages = random.chance(0.7);
  // Full nodes have no room for the blocks of another one.
  if (scenario.nearly_full) {
    options.stay_away = options.rebalance = false;
    options.repair_after = std::chrono::minutes(1);
  }
  while (scenario.rescues.size() < 2 && random.chance(0.45)) {
    scenario.rescues.push_back(random.chance(0.6) ? Rescue::backup : Rescue::archive);
  }
  // After a restore, the heads must remember a dead object until each node has asked about it.
  if (!scenario.rescues.empty()) options.object_retention += std::chrono::minutes(1);
  scenario.loses_moved_copy = !scenario.nearly_full && random.chance(0.5);
}

SetPool draw_pool(const Options& options, std::string name, bool coded, Random& random) {
  SetPool pool{.name = std::move(name), .create = true, .groups = 1u << random.between(0, 1)};
  if (coded) {
    pool.code.data = static_cast<uint32_t>(random.between(2, std::min(3u, options.storages - 1)));
    pool.code.parity = static_cast<uint32_t>(random.between(1, 2));
    if (pool.code.slots() > options.storages) pool.code.parity = 1;
  } else {
    pool.replicas = static_cast<uint32_t>(random.between(2, 3));
    pool.min_copies = static_cast<uint32_t>(random.between(1, pool.replicas - 1));
  }
  if (!options.disk_classes.empty() && random.chance(0.7)) {
    pool.disk_class = random.pick(options.disk_classes);
  }
  return pool;
}

void draw_pools(Scenario& scenario, Random& random) {
  const auto add = [&](const char* name, double coded, bool encrypted) {
    scenario.pools.push_back(draw_pool(scenario.options, name, random.chance(coded), random));
    scenario.pools.back().encrypted = encrypted;
  };
  add("cold", 0.7, false);
  if (random.chance(0.5)) {
    add("secret", 0.2, true);
    if (random.chance(0.6)) add("vault", 0.7, true);
  }
  if (random.chance(0.6)) {
    add("warm", 0.3, false);
    scenario.late_pool = random.chance(0.5);
  }
}

void draw_formats(Scenario& scenario, Random& random) {
  scenario.formats = random.chance(0.7);
  if (!scenario.formats) return;
  for (SetPool& pool : scenario.pools) {
    if (random.chance(0.6)) {
      pool.compress = PoolSwitch::on;
    } else if (random.chance(0.5)) {
      pool.frames = PoolSwitch::off;
    }
  }
}

}  // namespace

Scenario draw_scenario(uint64_t seed) {
  Random random(seed ^ 0xe7e495ull);
  Scenario scenario;
  scenario.options = draw_options(seed ^ 0xe7e4ull << 32);
  scenario.options.seed = seed;
  scenario.nearly_full = random.chance(0.2);
  draw_machines(scenario, random);
  draw_pace(scenario, random);
  draw_harms(scenario, random);
  draw_pools(scenario, random);
  if (random.chance(0.5)) scenario.quota_bytes = random.between(50, 500) << 10;
  scenario.move_orders = random.chance(0.7);
  scenario.move_rules = random.chance(0.6);
  scenario.transitions = random.chance(0.6);
  scenario.work = some_ms(random, 16'000, 22'000) / (1 + scenario.rescues.size());
  draw_formats(scenario, random);
  if (seed % 4 == 1) scenario.options.growth = {4, 0, 1};  // even so small a cluster grows
  return scenario;
}

Scenario draw_vault_scenario(uint64_t seed) {
  Scenario scenario = draw_scenario(seed);
  Random random(seed ^ 0x7a017ull);
  VaultScenario& vault = scenario.vault.emplace();
  vault.settings.every_ms = random.between(1000, 2000);
  vault.settings.keep_ms = random.between(5000, 8000);
  vault.settings.history = random.chance(0.25);
  vault.check_period = some_ms(random, 1000, 5000);
  if (random.chance(0.85)) {
    const auto some = [&random] { return random.unit() / 10; };
    vault.faults = {some(), some(), some(), some(), 1500, 1500};
  }
  std::vector<Rescue>& rescues = scenario.rescues;
  if (rescues.empty() && random.chance(0.7)) rescues.push_back(Rescue::vault);
  for (Rescue& rescue : rescues) {
    if (random.chance(0.6)) rescue = Rescue::vault;
  }
  vault.habits = BucketHabits::draw(random);
  return scenario;
}

std::string Scenario::describe() const {
  std::string text;
  for (const SetPool& pool : pools) {
    text += "pool " + pool.name + " of " +
            (pool.code.is_set() ? pool.code.text() : std::to_string(pool.replicas) + " copies") +
            (pool.compress == PoolSwitch::on ? " that compresses" : "") +
            (pool.disk_class.empty() ? "" : " on " + pool.disk_class) + ", ";
  }
  const auto add = [&text](bool on, const char* name) {
    if (on) text.append(name).append(", ");
  };
  add(late_pool, "the last pool comes late");
  add(nearly_full, "nearly full");
  add(options.log_ins, "tokens");
  add(quota_bytes > 0, "quotas");
  add(options.growth.nodes_min == 0, "pools grow");
  add(move_orders, "move orders");
  add(move_rules, "move rules");
  add(formats, "formats change");
  add(transitions, "transitions");
  add(loses_moved_copy, "a disk is lost after a move");
  for (const Rescue rescue : rescues) {
    add(rescue == Rescue::archive, "restore from the archive");
    add(rescue == Rescue::backup, "restore from a backup");
    add(rescue == Rescue::vault, "restore from the vault");
  }
  add(vault && vault->settings.history, "the vault has history");
  if (vault) text += vault->habits.describe() + ", ";
  return text + options.describe();
}

}  // namespace dfs::sim::everything
