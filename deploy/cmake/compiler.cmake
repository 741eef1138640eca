# Refuses a compiler that is too old, before it prints errors that nobody understands.

set(oldest_GNU 16)
set(oldest_Clang 22)
if(CMAKE_CROSSCOMPILING)
  set(oldest_GNU 15)  # the cross compiler of a release may be one version behind
endif()
if(CMAKE_CXX_COMPILER_VERSION VERSION_LESS "${oldest_${CMAKE_CXX_COMPILER_ID}}")
  message(FATAL_ERROR "ZDFS needs GCC ${oldest_GNU} or clang ${oldest_Clang}, but "
    "${CMAKE_CXX_COMPILER} has the version ${CMAKE_CXX_COMPILER_VERSION}. Put a newer compiler "
    "first on PATH; deploy/toolchain.sh installs one. Then run cmake again with --fresh.")
endif()
