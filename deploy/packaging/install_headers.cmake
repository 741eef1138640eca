# Copies the headers that a program needs from `source` to `target`: these, and what they include.
cmake_policy(VERSION 4.4)
set(wanted
  actors/client/ask.h
  actors/client/local_files.h
  actors/client/maintenance.h
  actors/client/session.h
  actors/client/trees/compare.h
  actors/client/trees/copy.h
  actors/client/trees/move.h
  actors/client/trees/remove.h
  actors/client/trees/replace.h
  actors/client/trees/restore.h
  actors/client/trees/tree_walk.h
  actors/client/trees/local/sync.h
  broker/security.h
  messages/doors/pack_format.h)
set(done "")
while(wanted)
  list(POP_FRONT wanted header)
  if(NOT header IN_LIST done)
    list(APPEND done ${header})
    get_filename_component(folder ${header} DIRECTORY)
    file(INSTALL ${source}/${header} DESTINATION ${target}/${folder})
    file(STRINGS ${source}/${header} lines REGEX "^#include \"")
    list(TRANSFORM lines REPLACE "#include \"(.+)\".*" "\\1")
    list(APPEND wanted ${lines})
  endif()
endwhile()
if(CMAKE_INSTALL_DO_STRIP)  # CMake strips programs and shared libraries alone
  file(GLOB_RECURSE archive $ENV{DESTDIR}${CMAKE_INSTALL_PREFIX}/lib/libzdfs.a)
  execute_process(COMMAND ${strip} --strip-debug ${archive} COMMAND_ERROR_IS_FATAL ANY)
endif()
