# Built with the preset `fuzz`. Each target keeps its own corpus, and two have first inputs:
#   build/fuzz/bin/fuzz_segment -max_total_time=30 build/fuzz/corpus/segment
#   build/fuzz/bin/fuzz_decode -max_total_time=30 build/fuzz/corpus/decode tests/messages/golden
#   build/fuzz/bin/fuzz_s3_formats build/fuzz/corpus/s3_formats tests/fuzz/s3_formats
add_executable(fuzz_decode decode.cc)
target_link_libraries(fuzz_decode PRIVATE dfs_messages)
target_link_options(fuzz_decode PRIVATE -fsanitize=fuzzer)
add_executable(fuzz_frames
  frames.cc
  ${PROJECT_SOURCE_DIR}/messages/crypto/cipher.cc
  ${PROJECT_SOURCE_DIR}/messages/crypto/hashes.cc
  ${PROJECT_SOURCE_DIR}/messages/crypto/libcrypto.cc
  ${PROJECT_SOURCE_DIR}/messages/frames/frames.cc
  ${PROJECT_SOURCE_DIR}/messages/key_wrap.cc
  ${PROJECT_SOURCE_DIR}/messages/packs/pack_format.cc
  ${PROJECT_SOURCE_DIR}/messages/secure_random.cc)
target_link_libraries(fuzz_frames PRIVATE dfs_messages sodium zstd ${CMAKE_DL_LIBS})
target_link_options(fuzz_frames PRIVATE -fsanitize=fuzzer)
add_executable(fuzz_segment
  segment.cc
  ${PROJECT_SOURCE_DIR}/actors/disk.cc
  ${PROJECT_SOURCE_DIR}/actors/table/mem_table.cc
  ${PROJECT_SOURCE_DIR}/actors/storage/blocks/block_index.cc
  ${PROJECT_SOURCE_DIR}/actors/storage/blocks/recovery.cc
  ${PROJECT_SOURCE_DIR}/actors/storage/blocks/segment_format.cc
  ${PROJECT_SOURCE_DIR}/actors/storage/blocks/checksums.cc
  ${PROJECT_SOURCE_DIR}/actors/storage/blocks/segment_reads.cc
  ${PROJECT_SOURCE_DIR}/actors/storage/blocks/segment_writes.cc
  ${PROJECT_SOURCE_DIR}/tests/sim/sim_disk.cc)
target_link_libraries(fuzz_segment PRIVATE dfs_messages)
target_link_options(fuzz_segment PRIVATE -fsanitize=fuzzer)
add_executable(fuzz_s3_chunks
  s3_chunks.cc
  ${PROJECT_SOURCE_DIR}/actors/gateway/s3/chunks.cc
  ${PROJECT_SOURCE_DIR}/actors/gateway/http/text.cc)
target_link_libraries(fuzz_s3_chunks PRIVATE dfs_messages)
target_link_options(fuzz_s3_chunks PRIVATE -fsanitize=fuzzer)
add_executable(fuzz_s3_formats
  s3_formats.cc
  ${PROJECT_SOURCE_DIR}/actors/gateway/http/http.cc
  ${PROJECT_SOURCE_DIR}/actors/gateway/http/http_time.cc
  ${PROJECT_SOURCE_DIR}/actors/gateway/http/networks.cc
  ${PROJECT_SOURCE_DIR}/actors/gateway/http/text.cc
  ${PROJECT_SOURCE_DIR}/actors/gateway/s3/formats/errors.cc
  ${PROJECT_SOURCE_DIR}/actors/gateway/s3/formats/form.cc
  ${PROJECT_SOURCE_DIR}/actors/gateway/s3/formats/form_policy.cc
  ${PROJECT_SOURCE_DIR}/actors/gateway/s3/policies/conditions.cc
  ${PROJECT_SOURCE_DIR}/actors/gateway/s3/policies/policy.cc
  ${PROJECT_SOURCE_DIR}/messages/crypto/hashes.cc)
target_link_libraries(fuzz_s3_formats PRIVATE dfs_messages sodium)
# The linker drops the functions that need OpenSSL, which the fuzzer never calls.
target_compile_options(fuzz_s3_formats PRIVATE -ffunction-sections)
target_link_options(fuzz_s3_formats PRIVATE -fsanitize=fuzzer -Wl,--gc-sections)
foreach(target IN ITEMS decode frames segment s3_chunks s3_formats)
  file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/corpus/${target})
endforeach()
