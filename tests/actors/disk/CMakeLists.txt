dfs_test_suite(disk
  disk_test.cc
  held_rows_test.cc
  sim_disk_test.cc
  table_checkpoint_test.cc
  table_stall_test.cc
  table_test.cc
  LIBS dfs_disk dfs_sim_disk RocksDB::rocksdb-shared)
