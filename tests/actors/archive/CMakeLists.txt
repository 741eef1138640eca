dfs_test_suite(archive
  catalog_test.cc
  keepers_test.cc
  marks_test.cc
  records_test.cc
  shelf_test.cc
  LIBS dfs_archive dfs_storage dfs_sim_disk)
