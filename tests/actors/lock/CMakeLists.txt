dfs_test_suite(locks
  deposed_leader_test.cc
  fencing_test.cc
  former_lock_test.cc
  lock_model_test.cc
  lock_service_test.cc
  lock_table_test.cc
  LIBS dfs_locks dfs_monitor dfs_disk dfs_sim_disk)

dfs_test_suite(lock
  lock_test.cc
  stored_settings_test.cc
  targets_test.cc
  LIBS dfs_lock dfs_disk dfs_sim_disk)
