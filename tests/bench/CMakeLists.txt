# Measured by bench.py; see there.
add_executable(dfs_bench bench.cc)
target_link_libraries(dfs_bench PRIVATE dfs_allocator dfs_cli dfs_session dfs_broker)

add_executable(dfs_limits limits.cc limits_calls.cc)
target_include_directories(dfs_limits PRIVATE ${PROJECT_SOURCE_DIR})
target_link_libraries(dfs_limits PRIVATE cppzmq Threads::Threads)

add_executable(dfs_index_open index_open.cc)
target_link_libraries(dfs_index_open PRIVATE dfs_storage)

add_executable(dfs_code_rate code_rate.cc)
target_link_libraries(dfs_code_rate PRIVATE dfs_messages)

# Measured by mount.py.
pkg_check_modules(FUSE REQUIRED IMPORTED_TARGET fuse3)
add_executable(dfs_null_fs null_fs.cc)
target_link_libraries(dfs_null_fs PRIVATE PkgConfig::FUSE)
