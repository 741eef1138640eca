# What the programs share and the tests look at.
dfs_library(dfs_cli
  agents_view.cc
  arguments.cc
  broker_doors.cc
  check_view.cc
  colours.cc
  daemon_options.cc
  daemon_settings.cc
  digest.cc
  endpoints.cc
  entry_order.cc
  event_selection.cc
  exit_codes.cc
  explain.cc
  explain_task.cc
  failures.cc
  find_filter.cc
  glob.cc
  habits.cc
  heads_view.cc
  help_topics.cc
  history_file.cc
  key_file.cc
  line_sinks.cc
  local_cache.cc
  man_pages.cc
  moment.cc
  mount_arguments.cc
  mount_table.cc
  nodes_view.cc
  output.cc
  passwords.cc
  paths.cc
  remote_glob.cc
  rights_text.cc
  security_options.cc
  sync_plan.cc
  ticket_store.cc
  time_text.cc
  tokens_view.cc
  top_view.cc
  trace_view.cc
  tree_view.cc
  tree_walk.cc
  user_directory.cc
  watch.cc
  words.cc)
target_link_libraries(dfs_cli
  PUBLIC dfs_broker dfs_client
  PRIVATE dfs_grant dfs_random dfs_ticket CLI11::CLI11)
target_compile_definitions(dfs_cli PRIVATE DFS_VERSION="${PROJECT_VERSION}")

add_executable(dfsd
  daemon.cc
  data_directory.cc
  dfsd.cc
  head_disk.cc
  init.cc
  loopback_names.cc
  lost_password.cc
  mounts.cc
  new_disk.cc
  start_gateway.cc)
target_link_libraries(dfsd PRIVATE
  dfs_allocator dfs_cli dfs_agent dfs_gateway dfs_lock dfs_monitor dfs_replica dfs_session
  dfs_storage dfs_disk dfs_broker CLI11::CLI11)

# The client's commands, for its program and for what looks at all of them.
dfs_library(dfs_commands
  command.cc
  command_line.cc
  command_table.cc
  commands_agents.cc
  commands_audit.cc
  commands_buckets.cc
  commands_cache.cc
  commands_check.cc
  commands_cluster.cc
  commands_completion.cc
  commands_copy.cc
  commands_diff.cc
  commands_events.cc
  commands_explain.cc
  commands_find.cc
  commands_heads.cc
  commands_help.cc
  commands_history.cc
  commands_inspect.cc
  commands_keys.cc
  commands_links.cc
  commands_list.cc
  commands_locks.cc
  commands_login.cc
  commands_mount.cc
  commands_namespace.cc
  commands_node_remove.cc
  commands_nodes.cc
  commands_peek.cc
  commands_pools.cc
  commands_quotas.cc
  commands_backup.cc
  commands_rebuild.cc
  commands_rewrite.cc
  commands_rights.cc
  commands_rm.cc
  commands_shell.cc
  commands_snapshots.cc
  commands_sync.cc
  commands_tasks.cc
  commands_tokens.cc
  commands_top.cc
  commands_trace.cc
  commands_transfer.cc
  commands_users.cc
  commands_watch.cc
  commands_zip.cc
  completion.cc
  completion_scripts.cc
  completion_words.cc
  context.cc
  event_start.cc
  file_attributes.cc
  help_form.cc
  homes.cc
  line_editor.cc
  links.cc
  local_listing.cc
  many_steps.cc
  moment_option.cc
  mover.cc
  programs.cc
  resuming.cc
  screen.cc
  shell.cc
  shell_words.cc
  sync_sides.cc
  tree_copy.cc
  tree_moves.cc
  tree_target.cc
  walking.cc)
target_link_libraries(dfs_commands
  PUBLIC dfs_cli dfs_session
  PRIVATE dfs_agent dfs_join_token dfs_posix dfs_ticket CLI11::CLI11 PkgConfig::EDIT)

# Commands register themselves, and no symbol leads the linker to their files.
add_library(dfs_all_commands INTERFACE)
target_link_libraries(dfs_all_commands INTERFACE $<LINK_LIBRARY:WHOLE_ARCHIVE,dfs_commands>)

add_executable(dfsctl dfsctl.cc)
target_link_libraries(dfsctl PRIVATE dfs_all_commands)

add_executable(mount.zdfs
  mount_point.cc
  mount_watchdog.cc
  mount_zdfs.cc)
target_link_libraries(mount.zdfs PRIVATE dfs_commands dfs_fuse CLI11::CLI11)
add_dependencies(dfsctl mount.zdfs)
