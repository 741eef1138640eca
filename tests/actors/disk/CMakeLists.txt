dfs_test_suite(disk
  disk_test.cc
  sim_disk_test.cc
  LIBS dfs_disk dfs_sim_disk)
