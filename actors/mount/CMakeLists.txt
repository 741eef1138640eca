# Runs over any Bus; knows nothing of FUSE.
dfs_library(dfs_mount
  attribute_cache.cc
  commit_notes.cc
  commit_queue.cc
  common.cc
  directories.cc
  file_handle.cc
  file_locks.cc
  file_system.cc
  free_room.cc
  kernel_names.cc
  kernel_pages.cc
  long_caches.cc
  mounted_file.cc
  name_checks.cc
  names.cc
  opening.cc
  program_paths.cc
  replaced_content.cc
  takeover.cc
  waiting_calls.cc
  xattrs.cc
  heads/answers.cc
  heads/change_queue.cc
  heads/change_queue_batches.cc
  heads/errors.cc
  heads/foresight.cc
  heads/heads.cc
  heads/heads_changes.cc
  heads/held_leases.cc
  heads/inquiry.cc
  heads/lease_wishes.cc
  heads/loader.cc
  heads/mount_session.cc
  heads/once_only.cc
  heads/own_changes.cc
  heads/queue_notes.cc
  heads/tree_cache.cc
  kept/kernel_calls.cc
  kept/notebook.cc)
target_link_libraries(dfs_mount PUBLIC dfs_client)

pkg_check_modules(FUSE REQUIRED IMPORTED_TARGET fuse3>=3.14)
dfs_library(dfs_fuse
  fuse_content.cc
  fuse_device.cc
  fuse_names.cc
  fuse_notices.cc
  fuse_takeover.cc
  processes.cc)
target_link_libraries(dfs_fuse PUBLIC dfs_mount PRIVATE dfs_whole_file PkgConfig::FUSE)
