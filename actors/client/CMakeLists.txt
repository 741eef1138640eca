# Runs over any Bus; knows nothing of ZeroMQ.
dfs_library(dfs_client
  deep_paths.cc
  descriptor.cc
  homes.cc
  journal.cc
  list_buckets.cc
  local_attributes.cc
  local_files.cc
  locks.cc
  cache/cache_eviction.cc
  cache/cluster_name.cc
  cache/disk_cache.cc
  cache/opened_files.cc
  operations/administration.cc
  operations/client.cc
  operations/events.cc
  operations/heads.cc
  operations/links.cc
  operations/locate.cc
  operations/namespace.cc
  operations/next_content.cc
  operations/questions.cc
  operations/rewrite.cc
  operations/session_ticket.cc
  operations/small_files.cc
  operations/users.cc
  recovery/assembly.cc
  recovery/backup.cc
  recovery/fsck.cc
  recovery/inventory.cc
  recovery/pieces.cc
  recovery/rebuild.cc
  recovery/restore_heads.cc
  recovery/survey.cc
  transfers/block_queue.cc
  transfers/block_reader.cc
  transfers/block_writer.cc
  transfers/cache_fill.cc
  transfers/download.cc
  transfers/download_cache.cc
  transfers/download_check.cc
  transfers/node_health.cc
  transfers/notes.cc
  transfers/part_buffers.cc
  transfers/part_cache.cc
  transfers/placement.cc
  transfers/remote_object.cc
  transfers/sealed_parts.cc
  transfers/slice_reader.cc
  transfers/slice_writer.cc
  transfers/sliced_content.cc
  transfers/spare_plan.cc
  transfers/transfer.cc
  transfers/upload.cc
  transfers/upload_commit.cc
  transfers/upload_resume.cc
  transfers/upload_stream.cc
  transfers/verify_put.cc
  trees/in_place.cc
  trees/trash.cc
  trees/tree_walk.cc
  trees/zip_archive.cc
  trees/zip_format.cc)
target_link_libraries(dfs_client
  PUBLIC dfs_messages dfs_bus dfs_cipher dfs_posix
  PRIVATE dfs_ticket)

# The blocking facade: a Client on a thread of its own, over ZeroMQ.
dfs_library(dfs_session
  session.cc)
target_link_libraries(dfs_session PUBLIC dfs_client PRIVATE dfs_broker cppzmq)
target_compile_options(dfs_session PRIVATE -fexceptions)  # for cppzmq
target_compile_features(dfs_session PUBLIC cxx_std_20)
