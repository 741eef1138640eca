dfs_test_suite(locks
  deposed_leader_test.cc
  fencing_test.cc
  former_lock_test.cc
  lock_model_test.cc
  lock_service_test.cc
  lock_table_test.cc
  LIBS dfs_locks dfs_monitor dfs_disk dfs_sim_disk)

dfs_test_suite(lock
  access_keys_test.cc
  shares_test.cc
  lock_test.cc
  password_forms_test.cc
  relayed_log_ins_test.cc
  sessions_test.cc
  targets_test.cc
  teams_test.cc
  following_test.cc
  people_test.cc
  throttle_test.cc
  upkeep_test.cc
  users_test.cc
  LIBS dfs_lock dfs_outside dfs_disk dfs_sim_disk)
