# The targets dfs_rocksdb and dfs_allocator. The build links their archives where the system has
# them. The calls into and inside the shared libraries cost a change about 5 % more CPU time.
# `linked_packages` names the Debian packages whose code is then a part of dfsd.
include(CheckCXXSourceCompiles)
include(CMakePushCheckState)

find_package(RocksDB REQUIRED)
find_library(ROCKSDB_ARCHIVE librocksdb.a)
set(static_rocksdb ${ROCKSDB_ARCHIVE} snappy lz4 zstd bz2 z)
if(ROCKSDB_ARCHIVE AND NOT DFS_SANITIZE)
  # The archive of another system may need further libraries.
  cmake_push_check_state()
  set(CMAKE_REQUIRED_LIBRARIES ${static_rocksdb})
  check_cxx_source_compiles([[
    #include <rocksdb/c.h>
    int main() { return rocksdb_options_create() == nullptr; }]] ROCKSDB_ARCHIVE_LINKS)
  cmake_pop_check_state()
endif()
add_library(dfs_rocksdb INTERFACE)
if(ROCKSDB_ARCHIVE_LINKS)
  target_link_libraries(dfs_rocksdb INTERFACE ${static_rocksdb})
  list(APPEND linked_packages librocksdb-dev)
elseif(DFS_FOR_PACKAGES)
  message(FATAL_ERROR "Packages have RocksDB inside, but librocksdb.a is missing or does not link. "
                      "Run deploy/packages.sh, and configure again in an empty folder.")
else()
  target_link_libraries(dfs_rocksdb INTERFACE RocksDB::rocksdb-shared)
endif()

# The allocator of the daemons: they allocate for every message, and free on another thread.
# Sanitizers bring their own. dfsctl does without it, which saves a tenth of a short command.
add_library(dfs_allocator INTERFACE)
if(NOT DFS_SANITIZE)
  find_library(JEMALLOC_LIBRARY NAMES libjemalloc_pic.a jemalloc)
  if(JEMALLOC_LIBRARY)
    target_link_libraries(dfs_allocator INTERFACE ${JEMALLOC_LIBRARY})
    list(APPEND linked_packages libjemalloc-dev)
  else()
    message(STATUS "jemalloc is not installed: the programs use the C library's allocator")
  endif()
endif()
