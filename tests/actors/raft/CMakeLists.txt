dfs_test_suite(raft
  checker.cc
  describe.cc
  election_test.cc
  group.cc
  level_test.cc
  log_test.cc
  membership_test.cc
  progress_test.cc
  quorum_test.cc
  random_test.cc
  reads_test.cc
  replication_test.cc
  script_test.cc
  snapshot_test.cc
  standby_test.cc
  time_test.cc
  LIBS dfs_raft)
