# Who holds what: apart from users, so that either is tested alone.
dfs_library(dfs_locks
  deadlock.cc
  lock_index.cc
  lock_operations.cc
  lock_table.cc)
target_link_libraries(dfs_locks PUBLIC dfs_messages dfs_replica)

dfs_library(dfs_lock
  former_lock.cc
  lock.cc
  lock_desk.cc
  lock_machine.cc
  lock_service.cc
  take_over.cc)
target_link_libraries(dfs_lock PUBLIC dfs_accounts dfs_bus dfs_fence_proof dfs_locks dfs_targets)
