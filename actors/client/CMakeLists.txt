# Runs over any Bus; knows nothing of ZeroMQ.
dfs_library(dfs_client
  administration.cc
  assembly.cc
  backup.cc
  block_queue.cc
  block_reader.cc
  block_writer.cc
  cache_eviction.cc
  cache_fill.cc
  client.cc
  cluster_name.cc
  deep_paths.cc
  descriptor.cc
  disk_cache.cc
  download.cc
  download_cache.cc
  download_check.cc
  events.cc
  fsck.cc
  heads.cc
  homes.cc
  in_place.cc
  journal.cc
  links.cc
  list_buckets.cc
  local_attributes.cc
  local_files.cc
  locate.cc
  locks.cc
  namespace.cc
  next_content.cc
  node_health.cc
  notes.cc
  opened_files.cc
  part_buffers.cc
  part_cache.cc
  pieces.cc
  placement.cc
  questions.cc
  inventory.cc
  rebuild.cc
  restore_heads.cc
  remote_object.cc
  rewrite.cc
  sealed_parts.cc
  session_ticket.cc
  slice_reader.cc
  slice_writer.cc
  sliced_content.cc
  small_files.cc
  spare_plan.cc
  survey.cc
  transfer.cc
  tree_walk.cc
  upload.cc
  upload_commit.cc
  upload_resume.cc
  upload_stream.cc
  users.cc
  verify_put.cc
  zip_archive.cc
  zip_format.cc)
target_link_libraries(dfs_client
  PUBLIC dfs_messages dfs_bus dfs_cipher dfs_posix
  PRIVATE dfs_ticket)

# The blocking facade: a Client on a thread of its own, over ZeroMQ.
dfs_library(dfs_session
  session.cc)
target_link_libraries(dfs_session PUBLIC dfs_client PRIVATE dfs_broker cppzmq)
target_compile_options(dfs_session PRIVATE -fexceptions)  # for cppzmq
target_compile_features(dfs_session PUBLIC cxx_std_20)
