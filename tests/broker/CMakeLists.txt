dfs_test_suite(broker
  actor_thread_test.cc
  answer_counts_test.cc
  backoff_test.cc
  calls_lines_test.cc
  calls_test.cc
  clock_test.cc
  config_test.cc
  events_test.cc
  frames_test.cc
  intake_test.cc
  keys_test.cc
  link_troubles_test.cc
  pool_test.cc
  process_test.cc
  publications_test.cc
  quantities_test.cc
  resolver_test.cc
  router_doors_test.cc
  router_test.cc
  secure_sockets_test.cc
  task_test.cc
  text_file_test.cc
  timers_test.cc
  trace_notes_test.cc
  LIBS dfs_broker cppzmq CLI11::CLI11)
target_compile_definitions(suite_broker PRIVATE
  DFS_MESSAGES_DIR="${PROJECT_SOURCE_DIR}/messages")
