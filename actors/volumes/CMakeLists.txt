add_compile_options(${DFS_COLD})

dfs_library(dfs_volumes
  departure.cc
  provisioner.cc
  volume_list.cc
  volume_record.cc
  volume_snapshots.cc)
target_link_libraries(dfs_volumes PUBLIC dfs_client)
