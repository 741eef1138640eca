# Who holds what: apart from users, so that either is tested alone.
dfs_library(dfs_locks
  deadlock.cc
  lock_index.cc
  lock_operations.cc
  lock_table.cc)
target_link_libraries(dfs_locks PUBLIC dfs_messages dfs_replica)

# What is replicated.
dfs_library(dfs_lock_machine
  lock_machine.cc
  renumber_machine.cc
  rows.cc
  sessions_machine.cc
  sessions_reads.cc
  shares_machine.cc
  take_over.cc
  targets_machine.cc
  ticket_keys_machine.cc
  tidy_machine.cc
  users_machine.cc)
target_link_libraries(dfs_lock_machine
  PUBLIC dfs_cipher dfs_locks dfs_messages dfs_replica dfs_ticket)

dfs_library(dfs_lock
  access_keys.cc
  endings.cc
  former_lock.cc
  lock.cc
  lock_service.cc
  locks.cc
  password_forms.cc
  password_queue.cc
  relayed_log_ins.cc
  requests.cc
  reset_password.cc
  sessions.cc
  shares.cc
  targets.cc
  throttle.cc
  ticket_keys.cc
  tickets.cc
  users.cc)
target_link_libraries(dfs_lock PUBLIC dfs_bus dfs_fence_proof dfs_lock_machine PRIVATE unistring)
