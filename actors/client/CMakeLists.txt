# Runs over any Bus; knows nothing of ZeroMQ.
dfs_library(dfs_client
  audit_log.cc
  capacity.cc
  cluster_settings.cc
  deep_paths.cc
  descriptor.cc
  expiry_preview.cc
  groups.cc
  homes.cc
  journal.cc
  list_buckets.cc
  list_leases.cc
  list_shared.cc
  local_attributes.cc
  local_files.cc
  locks.cc
  machines/bug_report.cc
  machines/roll_call.cc
  maintenance.cc
  owner_names.cc
  paths.cc
  people_records.cc
  usage.cc
  user_import.cc
  cache/cache_eviction.cc
  cache/cluster_name.cc
  cache/disk_cache.cc
  cache/opened_files.cc
  operations/administration.cc
  client.cc
  operations/byte_copy.cc
  operations/events.cc
  operations/following.cc
  operations/heads.cc
  invite.cc
  key_change.cc
  sealing_change.cc
  operations/links.cc
  operations/locate.cc
  operations/namespace.cc
  operations/next_content.cc
  object_copy.cc
  operations/questions.cc
  operations/rewrite.cc
  operations/session_ticket.cc
  operations/small_files.cc
  operations/users.cc
  operations/verify_put.cc
  access_keys.cc
  assembly.cc
  assembly_restore.cc
  assembly_shards.cc
  recovery/backup.cc
  recovery/describe.cc
  diagnosis.cc
  recovery/former_check.cc
  fsck.cc
  group_shapes.cc
  recovery/importer.cc
  inventory.cc
  recovery/known_members.cc
  assembly_members.cc
  assembly_pieces.cc
  recovery/pool_names.cc
  rebuild.cc
  recovery/lost_content.cc
  recovery/restore_heads.cc
  snapshot_lists.cc
  survey.cc
  transfers/block_queue.cc
  transfers/block_reader.cc
  transfers/block_reader_band.cc
  transfers/block_writer.cc
  transfers/block_writer_band.cc
  transfers/cache_fill.cc
  transfers/change_joiner.cc
  transfers/client_packs.cc
  transfers/compressor.cc
  transfers/download.cc
  transfers/frame_reader.cc
  transfers/download_cache.cc
  transfers/download_check.cc
  transfers/joined_packs.cc
  transfers/member_read.cc
  transfers/node_health.cc
  transfers/notes.cc
  pack_store.cc
  band_store.cc
  transfers/pack_sender.cc
  transfers/pack_writer.cc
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
  recovery/vault_kit.cc
  trees/access_lists.cc
  trees/attributes.cc
  trees/cluster_target.cc
  trees/compare.cc
  trees/copy.cc
  trees/expand_pattern.cc
  trees/file_copier.cc
  trees/former_attributes.cc
  trees/glob.cc
  trees/hard_links.cc
  trees/in_place.cc
  trees/job.cc
  trees/move.cc
  trees/pair_walk.cc
  trees/remove.cc
  trees/replace.cc
  trees/restore.cc
  trees/same_content.cc
  trees/sharing.cc
  trees/target.cc
  trees/steady_moment.cc
  trees/trash.cc
  trees/tree_walk.cc
  trees/zip_archive.cc
  trees/zip_format.cc
  trees/zip_names.cc
  trees/local/attribute_bridge.cc
  trees/local/file_transfers.cc
  trees/local/listing.cc
  trees/local/local_target.cc
  trees/local/mover.cc
  trees/local/owner_numbers.cc
  trees/local/sides.cc
  trees/local/sync.cc
  trees/local/sync_plan.cc
  trees/local/transfer.cc)
target_link_libraries(dfs_client
  PUBLIC dfs_messages dfs_bus dfs_cipher dfs_posix
  PRIVATE dfs_join_token dfs_ticket)
dfs_part(dfs_client cold OPTIONS ${DFS_COLD} SOURCES
  access_keys.cc assembly audit_log.cc capacity.cc cluster_settings.cc diagnosis.cc
  expiry_preview.cc fsck.cc group_shapes.cc groups.cc homes.cc inventory.cc invite.cc list_
  key_change.cc
  sealing_change.cc
  maintenance.cc people_records.cc rebuild.cc snapshot_lists.cc survey.cc user_import.cc
  operations/administration.cc operations/events.cc operations/heads.cc operations/users.cc
  machines/ recovery/ trees/
  EXCEPT trees/pair_walk.cc trees/tree_walk.cc trees/local/listing.cc trees/local/sync_plan.cc)

# Apart from the rest, so that programs with the client library need no libcsv.
if(NOT DFS_CLIENT_ONLY)
  dfs_library(dfs_sheets
    sheets/sheet.cc
    sheets/user_sheet.cc)
  target_link_libraries(dfs_sheets PUBLIC dfs_client PRIVATE csv)
  target_compile_options(dfs_sheets PRIVATE ${DFS_COLD})
endif()

# The blocking facade: a Client on a thread of its own, over ZeroMQ.
dfs_library(dfs_session
  session.cc)
target_link_libraries(dfs_session PUBLIC dfs_client PRIVATE dfs_broker cppzmq)
target_compile_options(dfs_session PRIVATE -fexceptions)  # for cppzmq
target_compile_features(dfs_session PUBLIC cxx_std_20)
