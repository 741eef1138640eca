dfs_test_suite(accounts
  access_keys_test.cc
  factor_test.cc
  following_test.cc
  log_in_shares_test.cc
  named_policies_test.cc
  password_forms_test.cc
  people_test.cc
  relayed_log_ins_test.cc
  repetitions_test.cc
  sessions_test.cc
  shares_test.cc
  teams_test.cc
  throttle_test.cc
  upkeep_test.cc
  users_test.cc
  LIBS dfs_lock dfs_outside dfs_disk dfs_sim_disk)
