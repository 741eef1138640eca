# This code parses and prints, and waits for the cluster. Only CLI11 needs exceptions. The sources
# that include it are a part of their own, so one unit of each target compiles it.
add_compile_options(${DFS_COLD} -fno-exceptions)
set(CMAKE_UNITY_BUILD_BATCH_SIZE ${DFS_COLD_FILES_JOINED})
set(hot_client dfs_messages dfs_bus dfs_broker dfs_client)

# What the programs share and the tests look at.
dfs_library(dfs_cli
  man_pages.cc
  daemon/daemon_options.cc
  daemon/daemon_settings.cc
  daemon/directory_classes.cc
  daemon/memory_file.cc
  daemon/outside_settings.cc
  daemon/server_options.cc
  daemon/stored_options.cc
  local/broker_doors.cc
  local/client_file.cc
  local/failures.cc
  local/introduction.cc
  local/key_copy.cc
  local/key_file.cc
  local/kit_file.cc
  local/local_cache.cc
  local/mount_table.cc
  local/security_options.cc
  local/ticket_store.cc
  mount/mount_arguments.cc
  parsing/arguments.cc
  parsing/endpoints.cc
  parsing/entry_order.cc
  parsing/event_selection.cc
  parsing/exit_codes.cc
  parsing/find_filter.cc
  parsing/habits.cc
  parsing/help_topics.cc
  parsing/machine_choice.cc
  parsing/moment.cc
  parsing/paths.cc
  parsing/people_file.cc
  parsing/rights_text.cc
  parsing/time_text.cc
  parsing/watch.cc
  terminal/colours.cc
  terminal/history_file.cc
  terminal/output.cc
  terminal/passwords.cc
  terminal/programs.cc
  terminal/words.cc
  views/agents_view.cc
  views/check_view.cc
  views/digest.cc
  views/explain.cc
  views/explain_task.cc
  views/heads_view.cc
  views/line_sinks.cc
  views/findings_view.cc
  views/machines_view.cc
  views/nodes_view.cc
  views/tokens_view.cc
  views/top_view.cc
  views/trace_view.cc
  views/tree_view.cc
  views/user_directory.cc
  views/vault_view.cc)
target_link_libraries(dfs_cli
  PUBLIC dfs_broker dfs_client
  PRIVATE dfs_grant dfs_join_token dfs_random dfs_session dfs_sheets dfs_ticket CLI11::CLI11)
target_compile_definitions(dfs_cli PRIVATE DFS_VERSION="${PROJECT_VERSION}")
dfs_part(dfs_cli cli11 OPTIONS -fexceptions SOURCES
  man_pages.cc daemon/stored_options.cc parsing/exit_codes.cc parsing/habits.cc)

add_executable(dfsd
  daemon/daemon.cc
  daemon/data_directory.cc
  daemon/dfsd.cc
  daemon/examiner.cc
  daemon/greeter.cc
  daemon/head_catalog.cc
  daemon/head_disk.cc
  daemon/init.cc
  daemon/loopback_names.cc
  daemon/lost_password.cc
  daemon/mounts.cc
  daemon/new_disk.cc
  daemon/one_time.cc
  daemon/open_outside.cc
  daemon/own_address.cc
  daemon/own_head.cc
  daemon/owners.cc
  daemon/restart_turn.cc
  daemon/s3_bucket.cc
  daemon/server.cc
  daemon/server_clients.cc
  daemon/server_from_vault.cc
  daemon/server_home.cc
  daemon/server_joining.cc
  daemon/server_output.cc
  daemon/server_plan.cc
  daemon/server_process.cc
  daemon/server_setup.cc
  daemon/start_gateway.cc
  daemon/tarball.cc)
target_link_libraries(dfsd PRIVATE
  dfs_allocator dfs_cli dfs_agent dfs_gateway dfs_join_token dfs_lock dfs_monitor dfs_outside
  dfs_replica dfs_server dfs_session dfs_storage dfs_disk dfs_broker CLI11::CLI11)
target_include_directories(dfsd PRIVATE ${CURL_INCLUDE_DIRS})  # daemon/s3_bucket.cc loads it
dfs_part(dfsd cli11 OPTIONS -fexceptions SOURCES
  daemon/dfsd.cc daemon/init.cc daemon/lost_password.cc daemon/new_disk.cc daemon/server_setup.cc)
dfs_link_first(dfsd ${hot_client} dfs_router dfs_cipher dfs_grant dfs_ticket dfs_ticket_checker
  dfs_posix dfs_disk dfs_raft dfs_replica dfs_locks dfs_lock dfs_monitor dfs_storage dfs_policies
  dfs_gateway)

# The client's commands, for its program and for what looks at all of them.
dfs_library(dfs_commands
  command.cc
  command_line.cc
  command_table.cc
  context.cc
  machine_option.cc
  moment_option.cc
  parsing/help_form.cc
  shell/commands_completion.cc
  shell/commands_help.cc
  shell/commands_shell.cc
  shell/completion.cc
  shell/completion_scripts.cc
  shell/completion_words.cc
  shell/shell.cc
  shell/shell_words.cc
  commands/event_start.cc
  commands/links.cc
  commands/locks.cc
  commands/relay.cc
  commands/walking.cc
  commands/cluster/agents.cc
  commands/cluster/ask_status.cc
  commands/cluster/backup.cc
  commands/cluster/check.cc
  commands/cluster/cluster.cc
  commands/cluster/doctor.cc
  commands/cluster/health.cc
  commands/cluster/events.cc
  commands/cluster/explain.cc
  commands/cluster/heads.cc
  commands/cluster/invite.cc
  commands/cluster/keys.cc
  commands/cluster/sealing_key.cc
  commands/cluster/maintenance.cc
  commands/cluster/moves.cc
  commands/cluster/health_files.cc
  commands/cluster/node_remove.cc
  commands/cluster/nodes.cc
  commands/cluster/packs.cc
  commands/cluster/pools.cc
  commands/cluster/rebuild.cc
  commands/cluster/report.cc
  commands/cluster/settings.cc
  commands/cluster/tasks.cc
  commands/cluster/tls.cc
  commands/cluster/top.cc
  commands/cluster/trace.cc
  commands/cluster/vault.cc
  commands/cluster/vault_add.cc
  commands/cluster/vault_restore.cc
  commands/files/buckets.cc
  commands/files/cache.cc
  commands/files/copy.cc
  commands/files/copy_teller.cc
  commands/files/diff.cc
  commands/files/find.cc
  commands/files/history.cc
  commands/files/inspect.cc
  commands/files/links.cc
  commands/files/list.cc
  commands/files/mount.cc
  commands/files/mount_fence.cc
  commands/files/namespace.cc
  commands/files/peek.cc
  commands/files/quotas.cc
  commands/files/resuming.cc
  commands/files/rewrite.cc
  commands/files/rights.cc
  commands/files/rm.cc
  commands/files/shared.cc
  commands/files/snapshots.cc
  commands/files/sync.cc
  commands/files/transfer.cc
  commands/files/transfer_choice.cc
  commands/files/transfer_teller.cc
  commands/files/watch.cc
  commands/files/zip.cc
  commands/users/audit.cc
  commands/users/connect.cc
  commands/users/export.cc
  commands/users/factor.cc
  commands/users/groups.cc
  commands/users/homes.cc
  commands/users/import.cc
  commands/users/login.cc
  commands/users/policies.cc
  commands/users/readers.cc
  commands/users/tokens.cc
  commands/users/users.cc
  terminal/line_editor.cc
  terminal/screen.cc)
target_link_libraries(dfs_commands
  PUBLIC dfs_cli dfs_session
  PRIVATE dfs_agent dfs_join_token dfs_policies dfs_posix dfs_ticket CLI11::CLI11 PkgConfig::EDIT)
dfs_part(dfs_commands cli11 OPTIONS -fexceptions SOURCES
  command.cc command_line.cc command_table.cc context.cc moment_option.cc parsing/ shell/)

# Commands register themselves, and no symbol leads the linker to their files.
add_library(dfs_all_commands INTERFACE)
target_link_libraries(dfs_all_commands INTERFACE $<LINK_LIBRARY:WHOLE_ARCHIVE,dfs_commands>)

add_executable(dfsctl dfsctl.cc)
target_link_libraries(dfsctl PRIVATE dfs_all_commands)
dfs_link_first(dfsctl ${hot_client})

add_executable(mount.zdfs
  mount/cluster_watch.cc
  mount/keeper_link.cc
  mount/kept_memory.cc
  mount/libraries.cc
  mount/mount_keeper.cc
  mount/mount_point.cc
  mount/mount_will.cc
  mount/mount_worker.cc
  mount/mount_zdfs.cc)
target_link_libraries(mount.zdfs PRIVATE dfs_commands dfs_fuse CLI11::CLI11)
target_link_options(mount.zdfs PRIVATE LINKER:-z,now)  # see mount/libraries.h
target_compile_options(mount.zdfs PRIVATE -fexceptions)
dfs_link_first(mount.zdfs ${hot_client} dfs_mount dfs_fuse)
add_dependencies(dfsctl mount.zdfs)

add_library(dfs_cached_pid OBJECT cached_pid.cc)
foreach(program IN ITEMS dfsd dfsctl mount.zdfs)
  target_link_libraries(${program} PRIVATE dfs_cached_pid)
endforeach()

add_subdirectory(kube)
