// What one run of the simulator is like. All of it is drawn from the seed, so that the seeds differ
// not only in what happens but in what can happen at all.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "actors/monitor/monitor.h"
#include "actors/storage/storage.h"
#include "tests/sim/network.h"
#include "tests/sim/world.h"

namespace dfs::sim {

struct Options {
  uint64_t seed = 0;

  uint32_t heads = 1;  // each a broker and a monitor with its lock actor, on one machine
  uint32_t storages = 3;
  uint32_t late_storages = 0;                  // of those, join later
  uint32_t directories = 1;                    // of each storage node
  std::vector<std::string> disk_classes = {};  // of those directories; empty: they have none
  uint64_t capacity_bytes = 16ull << 30;       // of each storage node
  uint32_t full_percent = 95;
  bool log_ins = false;  // each request needs a ticket
  uint32_t racks = 1;
  uint32_t replicas = 2;
  uint32_t groups = 16;
  GrowthSettings growth = {};
  ErasureCode code = {};  // of a second pool, which then gets all files
  bool moves = false;     // the operator sends the files back and forth between both pools
  uint32_t clients = 2;
  uint32_t lock_clients = 0;      // besides those: take locks, and change files under them
  uint32_t mounts = 0;            // besides those: machines with a mount
  uint32_t gateways = 0;          // besides those: use buckets
  bool one_broker_known = false;  // nodes and clients are told of the first broker alone
  bool spread_reads = false;      // followers answer reads too
  uint64_t segment_bytes = 64ull << 20;
  uint64_t log_segment_bytes = 1ull << 20;  // of a head
  uint64_t log_bytes_kept = 16ull << 20;
  uint64_t flush_entries = 50'000;
  uint32_t shared_files = 2;  // that all clients change at will

  uint32_t operations = 40;        // of each client while anything may fail
  uint32_t operations_healed = 8;  // of each client after that, none of which may fail
  uint32_t lock_operations = 40;   // of each of those while anything may fail
  Duration lock_lease = std::chrono::seconds(4);
  Duration mount_lease = std::chrono::seconds(10);
  uint64_t file_bytes_max = 3ull << 20;
  Duration request_deadline = std::chrono::seconds(10);  // of a client's namespace request
  Duration pause_max = std::chrono::milliseconds(150);   // of a client between two operations

  Duration unreachable_after = {};  // 0: the heads watch only heartbeats
  Duration probe_log_after = {};
  Duration repair_after = std::chrono::seconds(10);
  Duration digest_period = std::chrono::seconds(5);
  Duration upload_lease = std::chrono::seconds(20);
  Duration history_retention = std::chrono::hours(24);
  Duration object_retention = std::chrono::seconds(30);
  Duration reclaim_period = std::chrono::seconds(4);
  Duration reclaim_grace = std::chrono::seconds(4);
  Duration reuse_period = std::chrono::seconds(20);
  Duration scrub_period = std::chrono::seconds(10);
  archive::Settings archive = {.kept = true, .tells_nodes = true};
  bool packs = false;
  Duration pack_after = std::chrono::seconds(1);
  uint64_t resident_bytes_max = 0;
  Duration lifecycle_day = std::chrono::hours(24);

  NetworkOptions network;
  PoolTiming pool;
  double clock_drift = 0;  // rates of clocks are within 1 ± this

  bool faults_from_start = false;  // rather than once the cluster is healthy
  // How often a fault comes, on average; and the kinds that may.
  Duration fault_every = std::chrono::seconds(2);
  bool kill_storages = false;
  bool kill_monitors = false;
  bool kill_leader = false;
  bool kill_brokers = false;
  bool kill_clients = false;
  bool harm_one_mount = false;  // it freezes or dies, and its leases must not delay others for long
  bool crash_machines = false;  // kills are crashes of the machine, half of the time
  bool freeze = false;
  bool freeze_heads = false;  // with all that runs on their machine, often the leader
  bool partition = false;
  bool split_heads = false;  // one from the others, while everybody else reaches all
  bool break_connections = false;
  bool jump_clocks = false;
  bool wrong_clocks = false;  // that of one head of three or more is off by a year for a moment
  bool stop_orderly = false;
  bool fill_disks = false;
  bool break_disks = false;  // input/output errors; whoever saw one is restarted afterwards
  bool slow_disks = false;
  bool transfer_lead = false;
  bool replace_heads = false;  // by ones with empty disks
  // Of the media below storage nodes; see MediumHarms.
  bool rot = false;
  bool misdirect = false;
  bool spoil = false;
  bool lose_directories = false;
  bool lose_disks = false;
  bool stay_away = false;  // a storage node is dead past repair_after and comes back
  // What an administrator does; see Administrator.
  bool drain = false;
  bool rebalance = false;
  bool control_scrub = false;

  // Nothing else happens than that one of the storage nodes, or one of three or more heads, dies or
  // freezes and stays so. No client may get an error for that, nor wait for longer than this
  // without progress.
  bool lose_one_storage = false;
  bool lose_one_head = false;
  Duration stall_max = std::chrono::seconds(3);

  bool faulty() const;
  bool harms_media() const;
  bool administers() const;
  std::string describe() const;
};

Options draw_options(uint64_t seed);
// Little else than locks, and much that goes wrong with them.
Options draw_lock_options(uint64_t seed);
// Mounts in the place of most clients.
Options draw_mount_options(uint64_t seed);
// Users of buckets in the place of most clients, and a short history.
Options draw_bucket_options(uint64_t seed);
// One of the other kinds of clusters, with a coded pool.
Options with_code(Options options);
// Many deletions and many bases, and no harm that destroys a copy.
Options draw_archive_options(uint64_t seed);
// Set lose_one_storage or lose_one_head and make it survivable.
void lose_one_storage(Options& options);
void lose_one_head(Options& options);

}  // namespace dfs::sim
