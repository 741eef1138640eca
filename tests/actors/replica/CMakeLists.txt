dfs_test_suite(replica
  decoded_rows_test.cc
  follower_reads_test.cc
  identity_test.cc
  jobs_test.cc
  replica_crash_test.cc
  replica_group_test.cc
  replica_members_test.cc
  replica_mending_test.cc
  replica_promises_test.cc
  replica_rocks_test.cc
  replica_snapshot_test.cc
  replica_test.cc
  log/log_crash_test.cc
  log/log_raft_test.cc
  log/log_record_test.cc
  log/log_store_test.cc
  LIBS dfs_replica dfs_sim_disk)
