dfs_test_suite(vault
  kit_test.cc
  s3_wire_test.cc
  store_test.cc
  LIBS dfs_client dfs_sim_bucket)
