# Actors neither throw nor catch, and an exception ends the process (runtime/actor_thread.cc of the
# broker). So they need no code that cleans up after one. That code is slow to compile.
add_compile_options(-fno-exceptions)

# Files and processes, without RocksDB.
dfs_library(dfs_posix
  disk.cc
  posix_disk.cc
  posix_launcher.cc)
target_link_libraries(dfs_posix PUBLIC dfs_messages PRIVATE dfs_whole_file)

if(DFS_CLIENT_ONLY)
  add_subdirectory(client)
  return()
endif()

dfs_library(dfs_disk
  held_rows.cc
  mem_table.cc
  rocks_errors.cc
  rocks_files.cc
  rocks_live.cc
  rocks_options.cc
  rocks_parts.cc
  rocks_reclaimer.cc
  rocks_scrubber.cc
  rocks_table.cc)
target_link_libraries(dfs_disk PUBLIC dfs_posix PRIVATE RocksDB::rocksdb-shared)

dfs_library(dfs_ticket_checker
  ticket_checker.cc)
target_link_libraries(dfs_ticket_checker PUBLIC dfs_bus dfs_ticket)

add_subdirectory(raft)
add_subdirectory(replica)
add_subdirectory(archive)
add_subdirectory(lock)
add_subdirectory(monitor)
add_subdirectory(storage)
add_subdirectory(client)
add_subdirectory(agent)
add_subdirectory(gateway)
add_subdirectory(mount)
