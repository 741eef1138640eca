# Actors neither throw nor catch, and an exception ends the process (runtime/actor_thread.cc of the
# broker). So they need no code that cleans up after one. That code is slow to compile.
add_compile_options(-fno-exceptions)

# Files and processes, without RocksDB.
dfs_library(dfs_posix
  disk.cc
  disk/posix_disk.cc
  agent/posix_launcher.cc)
target_link_libraries(dfs_posix PUBLIC dfs_messages PRIVATE dfs_whole_file)

if(DFS_CLIENT_ONLY)
  add_subdirectory(client)
  return()
endif()

dfs_library(dfs_disk
  table/held_rows.cc
  table/mem_table.cc
  table/rocks_errors.cc
  table/rocks_files.cc
  table/rocks_live.cc
  table/rocks_options.cc
  table/rocks_parts.cc
  table/rocks_reclaimer.cc
  table/rocks_scrubber.cc
  table/rocks_table.cc)
target_link_libraries(dfs_disk PUBLIC dfs_posix PRIVATE dfs_rocksdb)

dfs_library(dfs_ticket_checker
  common/ticket_checker.cc)
target_link_libraries(dfs_ticket_checker PUBLIC dfs_bus dfs_ticket)

dfs_library(dfs_node_probe
  common/node_probe.cc)
target_link_libraries(dfs_node_probe PUBLIC dfs_bus)

pkg_check_modules(EXPAT REQUIRED IMPORTED_TARGET expat)
dfs_library(dfs_xml_reader
  common/xml_reader.cc)
target_link_libraries(dfs_xml_reader PUBLIC dfs_messages PRIVATE PkgConfig::EXPAT)

add_subdirectory(raft)
add_subdirectory(replica)
add_subdirectory(archive)
add_subdirectory(vault)
add_subdirectory(accounts)
add_subdirectory(targets)
add_subdirectory(lock)
add_subdirectory(monitor)
add_subdirectory(storage)
add_subdirectory(client)
add_subdirectory(agent)
add_subdirectory(gateway)
add_subdirectory(mount)
add_subdirectory(server)
add_subdirectory(volumes)
