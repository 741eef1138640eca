dfs_test_suite(gateway
  access_lists_test.cc
  conditions_test.cc
  console_test.cc
  dav_test.cc
  http_test.cc
  json_test.cc
  metrics_test.cc
  ranges_test.cc
  routes_test.cc
  s3_body_test.cc
  s3_recorded_test.cc
  s3_signature_test.cc
  s3_text_test.cc
  sessions_test.cc
  ${PROJECT_SOURCE_DIR}/tests/fuzz/s3_chunks.cc  # so that each build compiles and lints it
  LIBS dfs_gateway dfs_posix)
