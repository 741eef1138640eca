# How the folders declare their code. tests/building.md gives the reasons and the figures.

# A static library of the named sources, found from anywhere as "folder/header.h".
function(dfs_library name)
  add_library(${name} STATIC ${ARGN})
  target_include_directories(${name} PUBLIC ${PROJECT_SOURCE_DIR})
endfunction()

# Cold code runs rarely, or mostly waits for other code. Only packages optimize it fully.
# At -Og, GCC cannot tell whether a variable has a value.
set(DFS_COLD $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
if(DFS_FOR_PACKAGES)
  set(DFS_COLD_FILES_JOINED ${CMAKE_UNITY_BUILD_BATCH_SIZE})
else()
  list(PREPEND DFS_COLD $<$<CONFIG:Release>:-Og>)
  # Cold code needs less memory to compile, so a unit joins more of its files.
  set(DFS_COLD_FILES_JOINED 40)
endif()

# dfs_part(TARGET NAME OPTIONS option… SOURCES start…) compiles some cold sources of a target with
# further options: those whose paths have one of the starts. CMake never joins sources that have
# options of their own, so these move into an object library. Call it when the target is complete.
# The sources after EXCEPT stay in the target.
function(dfs_part target name)
  cmake_parse_arguments(PART "" "" "OPTIONS;SOURCES;EXCEPT" ${ARGN})
  set(part ${target}_${name})
  add_library(${part} OBJECT)
  get_target_property(rest ${target} SOURCES)
  foreach(start IN LISTS PART_SOURCES)
    set(moved ${rest})
    list(FILTER moved INCLUDE REGEX "^${start}")
    list(REMOVE_ITEM moved ${PART_EXCEPT})
    if(NOT moved)
      message(FATAL_ERROR "${target} has no source whose path starts with ${start}")
    endif()
    target_sources(${part} PRIVATE ${moved})
    list(REMOVE_ITEM rest ${moved})
  endforeach()
  foreach(property IN ITEMS COMPILE_DEFINITIONS COMPILE_OPTIONS INCLUDE_DIRECTORIES LINK_LIBRARIES)
    get_property(value TARGET ${target} PROPERTY ${property})
    set_property(TARGET ${part} PROPERTY ${property} ${value})
  endforeach()
  target_compile_options(${part} PRIVATE ${PART_OPTIONS})
  set_property(TARGET ${part} PROPERTY UNITY_BUILD_BATCH_SIZE ${DFS_COLD_FILES_JOINED})
  set_property(TARGET ${target} PROPERTY SOURCES ${rest} $<TARGET_OBJECTS:${part}>)
  set_property(TARGET ${target} APPEND PROPERTY DFS_PARTS ${part})
endfunction()

# Many objects have a copy of the same template, and the linker keeps the first. So a program
# begins with the objects of its hot libraries, whose copies are optimized.
function(dfs_link_first program)
  list(TRANSFORM ARGN REPLACE ".+" "$<TARGET_OBJECTS:\\0>" OUTPUT_VARIABLE objects)
  get_target_property(own ${program} SOURCES)
  set_property(TARGET ${program} PROPERTY SOURCES ${objects} ${own})
endfunction()
