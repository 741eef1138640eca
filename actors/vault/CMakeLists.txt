add_compile_options(${DFS_COLD})

dfs_library(dfs_vault
  courier.cc
  key_reader.cc
  names.cc
  points.cc
  risks.cc
  s3_answers.cc
  s3_wire.cc
  sealing.cc
  store.cc
  timelines.cc
  trial.cc
  uniform_bucket.cc)
target_link_libraries(dfs_vault PUBLIC dfs_archive PRIVATE dfs_xml_reader PkgConfig::ZSTD)
