dfs_test_suite(messages
  clocks_test.cc
  codec_test.cc
  dispatch_test.cc
  frames_test.cc
  framed_packs_test.cc
  golden_test.cc
  head_limits_test.cc
  hostile_test.cc
  limits_test.cc
  lru_list_test.cc
  message_kinds.cc
  path_text_test.cc
  remembered_test.cc
  result_test.cc
  slot_test.cc
  crypto/cipher_test.cc
  crypto/fence_proof_test.cc
  crypto/grant_test.cc
  crypto/hashes_test.cc
  crypto/invitation_test.cc
  crypto/saved_keys_test.cc
  crypto/succession_test.cc
  crypto/short_ticket_test.cc
  crypto/ticket_test.cc
  doors/buckets_test.cc
  encoding/crc32c_test.cc
  erasure_test.cc
  LIBS dfs_messages dfs_cipher dfs_fence_proof dfs_grant dfs_join_token dfs_ticket)

# So that each build compiles and lints it.
add_library(dfs_fuzzed_frames OBJECT ${PROJECT_SOURCE_DIR}/tests/fuzz/frames.cc)
target_link_libraries(dfs_fuzzed_frames PRIVATE dfs_messages)
