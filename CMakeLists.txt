cmake_minimum_required(VERSION 4.4)
project(zdfs VERSION 0.5.0 LANGUAGES CXX)

include(deploy/cmake/compiler.cmake)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # ZDFS has no modules, and CMake joins no files that it scans
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

# A project that takes ZDFS by FetchContent or add_subdirectory() gets the target zdfs::client.
set(DFS_CLIENT_ONLY OFF)
if(NOT PROJECT_IS_TOP_LEVEL)
  set(DFS_CLIENT_ONLY ON)
endif()
option(DFS_FOR_PACKAGES "Optimize all code, and require the archive of RocksDB" OFF)
option(DFS_FUZZ "Build the libFuzzer targets (needs clang)" OFF)
set(DFS_SANITIZE "" CACHE STRING "Sanitizers to build with: address,undefined or thread")
set(DFS_PROCESSORS "" CACHE STRING "Processors that the build may use; default: all")
set(DFS_MEMORY_MIB "" CACHE STRING "Memory that the build may use; default: all")

if(NOT DFS_CLIENT_ONLY)
  # Each new compiler has new warnings, so none stops a build. CI fails if its build has one.
  add_compile_options(-Wall -Wextra -Wpedantic)

  include(deploy/cmake/machine.cmake)
  set_property(GLOBAL PROPERTY JOB_POOLS compilers=${jobs})
  set(CMAKE_JOB_POOL_COMPILE compilers)
  if(has_spare_memory AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    # GCC collects its garbage less often. The objects are the same.
    add_compile_options(--param=ggc-min-heapsize=2000000 --param=ggc-min-expand=400)
  endif()
endif()
if(CMAKE_UNITY_BUILD AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # Of a coroutine's frame in a file that is joined with others, GCC thinks that it is in a header.
  add_compile_options(-Wno-subobject-linkage)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # clang warns of __COUNTER__, which all compilers have, and of the <ciso646> in Debian's doctest.
  add_compile_options(-Wno-c2y-extensions -Wno-cpp)
endif()
if(CMAKE_SYSTEM_PROCESSOR STREQUAL "aarch64")
  # All heads must compute the same rows. So char and rounding are those of x86-64.
  add_compile_options(-fsigned-char -ffp-contract=off -Wno-psabi)
endif()
if(DFS_SANITIZE)
  add_compile_options(-fsanitize=${DFS_SANITIZE} -fno-omit-frame-pointer)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    # The path is relative, so that all clones share one cache. ccache 4.7 knows only this name of
    # the option.
    file(RELATIVE_PATH unchecked ${CMAKE_BINARY_DIR} ${PROJECT_SOURCE_DIR}/tests/unchecked.txt)
    add_compile_options(-fsanitize-blacklist=${unchecked})
  endif()
  add_link_options(-fsanitize=${DFS_SANITIZE})
endif()
if(DFS_FUZZ)
  set(sanitizers address,undefined)
  add_compile_options(-fsanitize=fuzzer-no-link,${sanitizers} -fno-sanitize-recover=undefined)
  add_link_options(-fsanitize=${sanitizers})
endif()
if(NOT DFS_CLIENT_ONLY AND NOT DFS_SANITIZE AND NOT DFS_FUZZ)
  include(deploy/cmake/own_runtime.cmake)
endif()

# Paths below the source tree are hashed as relative ones, so that all clones share one cache.
# Joined files include their sources by absolute paths, which __FILE__ must not show.
add_compile_options(-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=)
find_program(CCACHE ccache)
if(CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  set(CMAKE_CXX_COMPILER_LAUNCHER
    ${CMAKE_COMMAND} -E env CCACHE_BASEDIR=${PROJECT_SOURCE_DIR} CCACHE_NOHASHDIR=1 ${CCACHE})
endif()

include(deploy/cmake/libraries.cmake)

if(NOT DFS_FUZZ)
  find_package(OpenSSL 3 REQUIRED COMPONENTS Crypto)
  find_package(PkgConfig REQUIRED)
  pkg_check_modules(SODIUM REQUIRED IMPORTED_TARGET libsodium)
  pkg_check_modules(ZSTD REQUIRED IMPORTED_TARGET libzstd)
endif()
add_subdirectory(messages)
if(DFS_FUZZ)
  add_subdirectory(tests/fuzz)
  return()
endif()

find_package(Threads REQUIRED)
find_package(cppzmq REQUIRED)
find_package(spdlog REQUIRED)
find_package(CLI11 REQUIRED)
if(DFS_CLIENT_ONLY)
  add_subdirectory(broker)
  add_subdirectory(actors)
  add_library(zdfs::client ALIAS dfs_session)
  return()
endif()
pkg_check_modules(EDIT REQUIRED IMPORTED_TARGET libedit)
find_package(doctest REQUIRED)
include(deploy/cmake/hot_libraries.cmake)

add_subdirectory(broker)
add_subdirectory(actors)
add_subdirectory(cli)
enable_testing()
add_subdirectory(tests)
add_subdirectory(deploy/packaging)
