dfs_test_suite(messages
  buckets_test.cc
  cipher_test.cc
  clocks_test.cc
  codec_test.cc
  crc32c_test.cc
  dispatch_test.cc
  fence_proof_test.cc
  golden_test.cc
  grant_test.cc
  hashes_test.cc
  hostile_test.cc
  limits_test.cc
  message_kinds.cc
  path_text_test.cc
  remembered_test.cc
  result_test.cc
  ticket_test.cc
  LIBS dfs_messages dfs_cipher dfs_fence_proof dfs_grant dfs_ticket)
target_compile_definitions(suite_messages PRIVATE
  DFS_GOLDEN_DIR="${CMAKE_CURRENT_SOURCE_DIR}/golden"
  DFS_MESSAGES_DIR="${PROJECT_SOURCE_DIR}/messages")
