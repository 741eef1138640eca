# The toolchain for sanitizers and fuzzers: clang, with the C++ library of the g++ on PATH.
# By itself, clang would take the library of Debian's GCC, which is too old.
set(CMAKE_CXX_COMPILER clang++-22)
set(CMAKE_LINKER_TYPE LLD)

execute_process(COMMAND g++ -print-libgcc-file-name OUTPUT_VARIABLE gcc_folder
  OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
cmake_path(GET gcc_folder PARENT_PATH gcc_folder)
file(REAL_PATH ${gcc_folder} gcc_folder)
set(CMAKE_CXX_FLAGS_INIT --gcc-install-dir=${gcc_folder})

execute_process(COMMAND g++ -print-file-name=libstdc++.so OUTPUT_VARIABLE cxx_library
  OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
file(REAL_PATH ${cxx_library} cxx_library)
cmake_path(GET cxx_library PARENT_PATH CMAKE_BUILD_RPATH)
