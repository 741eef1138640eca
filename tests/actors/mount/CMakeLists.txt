dfs_test_suite(mount
  allowances_test.cc
  batches_test.cc
  callers_test.cc
  content_test.cc
  kernel_names_test.cc
  leases_test.cc
  losses_test.cc
  mount_session_test.cc
  name_checks_test.cc
  names_test.cc
  notebook_test.cc
  past_test.cc
  program_paths_test.cc
  sessions_test.cc
  tree_cache_test.cc
  waiting_calls_test.cc
  LIBS dfs_audit dfs_monitor dfs_mount dfs_disk)
