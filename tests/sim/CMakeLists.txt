# SimDisk alone, for unit tests of what a crash leaves behind.
dfs_library(dfs_sim_disk
  sim_disk.cc)
target_link_libraries(dfs_sim_disk PUBLIC dfs_disk)

# test sources are listed here

# Whether what clients saw can be explained by one order of their operations.
dfs_library(dfs_linearizability
  linearizability.cc)
dfs_test_suite(sim_linearizability
  linearizability_test.cc
  LIBS dfs_linearizability)

# What must never happen among the replicas of a group.
dfs_library(dfs_raft_checker
  raft_checker.cc)
target_link_libraries(dfs_raft_checker PUBLIC dfs_sim_world dfs_replica)

# The world: virtual time, network and processes for any actor.
dfs_library(dfs_sim_world
  harms.cc
  network.cc
  process.cc
  sim_bus.cc
  world.cc)
target_link_libraries(dfs_sim_world PUBLIC dfs_bus dfs_sim_disk)

# A group of replicas in it, its workload, its faults and its checks.
dfs_library(dfs_group_simulation
  group/group.cc
  group/host.cc
  group/nemesis.cc
  group/options.cc
  group/registers.cc
  group/simulation.cc
  group/worker.cc)
target_link_libraries(dfs_group_simulation PUBLIC
  dfs_raft_checker dfs_linearizability)

# Whether the counts in the monitor's table are right.
dfs_library(dfs_audit
  mounts/audit.cc
  mounts/audit_tallies.cc)
target_link_libraries(dfs_audit PUBLIC dfs_monitor)

# The cluster in it, its workload, its faults and its checks.
dfs_library(dfs_simulation
  administrator.cc
  archive/checker.cc
  archive/simulation.cc
  buckets/promises.cc
  buckets/workload.cc
  checkers.cc
  cluster.cc
  content.cc
  copies_checker.cc
  growth/simulation.cc
  health/judge.cc
  locks/checker.cc
  locks/table_model.cc
  locks/workload.cc
  medium_harms.cc
  model.cc
  mounts/keeper.cc
  mounts/kept_memory.cc
  mounts/lease_checker.cc
  mounts/programs.cc
  mounts/promises.cc
  mounts/system_calls.cc
  mounts/tree_program.cc
  nemesis.cc
  options.cc
  prober.cc
  records.cc
  shared_files.cc
  simulation.cc
  snapshots.cc
  workload.cc)
target_link_libraries(dfs_simulation PUBLIC
  dfs_raft_checker dfs_linearizability dfs_router dfs_monitor dfs_lock dfs_storage dfs_mount
  dfs_audit)

# The bucket of a vault.
dfs_library(dfs_sim_bucket
  vault/sim_bucket.cc)
target_link_libraries(dfs_sim_bucket PUBLIC dfs_vault)

# The same cluster with all features and jobs at once.
dfs_library(dfs_everything_simulation
  everything/auditor.cc
  everything/client_door.cc
  everything/disaster.cc
  everything/ending.cc
  everything/exile.cc
  everything/folder_drill.cc
  everything/health_drill.cc
  everything/ledger.cc
  everything/mount_door.cc
  everything/operator.cc
  everything/persons_drill.cc
  everything/name_watch.cc
  everything/place_watch.cc
  everything/rebuild_drill.cc
  everything/s3_door.cc
  everything/safety_watch.cc
  everything/scenario.cc
  everything/set_up.cc
  everything/thief.cc
  everything/simulation.cc
  everything/user.cc
  everything/vault_drill.cc
  everything/vault_ordeal.cc
  everything/restore_ordeal.cc
  vault/point_needs.cc
  vault/vault_watch.cc)
target_link_libraries(dfs_everything_simulation PUBLIC dfs_sim_bucket dfs_simulation)

# One write-back mount and the heads, on the stage of that simulation.
dfs_library(dfs_foresight_simulation
  foresight/landlord.cc
  foresight/simulation.cc
  foresight/tenant.cc)
target_link_libraries(dfs_foresight_simulation PUBLIC dfs_everything_simulation)

# Whole servers, with the faults of real machines.
dfs_library(dfs_servers_simulation
  servers/accidents.cc
  servers/disks.cc
  servers/machine.cc
  servers/operations.cc
  servers/server_roles.cc
  servers/simulation.cc
  servers/site.cc
  servers/timelines.cc
  servers/users.cc)
target_link_libraries(dfs_servers_simulation PUBLIC dfs_server dfs_sim_bucket dfs_simulation)

add_executable(dfs_sim dfs_sim.cc)
target_link_libraries(dfs_sim PRIVATE
  dfs_allocator dfs_foresight_simulation dfs_group_simulation dfs_servers_simulation CLI11::CLI11
  Threads::Threads)
dfs_link_first(dfs_sim ${hot_simulation})
# The time of a seed goes to the product and to the world, and little of it to these.
foreach(target IN ITEMS dfs_sim dfs_sim_bucket dfs_everything_simulation dfs_foresight_simulation
    dfs_group_simulation dfs_servers_simulation)
  target_compile_options(${target} PRIVATE ${DFS_COLD})
endforeach()
target_compile_options(dfs_simulation PRIVATE $<$<CONFIG:Release>:-O1>)
add_test(NAME sim COMMAND dfs_sim)
set_tests_properties(sim PROPERTIES LABELS sim)

dfs_test_suite(sim
  simulation_test.cc
  world_test.cc
  archive/lost_content_test.cc
  archive/removal_test.cc
  growth/simulation_test.cc
  mounts/idle_test.cc
  LIBS dfs_simulation dfs_servers_simulation)
dfs_test_suite(sim_trees
  trees_test.cc
  LIBS dfs_simulation)
dfs_test_suite(sim_volumes
  volumes_test.cc
  LIBS dfs_simulation dfs_volumes)
dfs_test_suite(sim_everything
  everything/ledger_test.cc
  everything/simulation_test.cc
  foresight/simulation_test.cc
  LIBS dfs_foresight_simulation)
dfs_test_suite(sim_vault
  everything/census_test.cc
  everything/vault_proofs_test.cc
  everything/forget_test.cc
  everything/formats_test.cc
  everything/vault_restore_test.cc
  everything/vault_test.cc
  vault/healing_test.cc
  vault/restore_pools_test.cc
  vault/restore_proofs_test.cc
  LIBS dfs_everything_simulation)
dfs_test_suite(sim_kit
  everything/census_changes_test.cc
  vault/bucket_clock_test.cc
  vault/forks_test.cc
  vault/saved_kit_test.cc
  LIBS dfs_everything_simulation)
dfs_test_suite(sim_group
  group/simulation_test.cc
  LIBS dfs_group_simulation)
