# Has `program`, dfsd or dfsctl, write its manual pages and completions.
# In a cross build, `program` begins with an emulator.
cmake_policy(VERSION 4.4)
list(GET program -1 file)
get_filename_component(name ${file} NAME)
set(share $ENV{DESTDIR}${CMAKE_INSTALL_PREFIX}/share)
if(name STREQUAL dfsd)
  set(pages ${share}/man/man8)
else()
  set(pages ${share}/man/man1)
  set(quiet --quiet)
  foreach(script IN ITEMS bash-completion/completions/dfsctl zsh/vendor-completions/_dfsctl
      fish/vendor_completions.d/dfsctl.fish)
    string(REGEX MATCH "^[a-z]+" shell ${script})
    execute_process(COMMAND ${program} completion ${shell} OUTPUT_VARIABLE text
      COMMAND_ERROR_IS_FATAL ANY)
    file(WRITE ${share}/${script} "${text}")
  endforeach()
endif()
execute_process(COMMAND ${program} ${quiet} man ${pages} COMMAND_ERROR_IS_FATAL ANY)
file(GLOB written ${pages}/${name}*.[18])
execute_process(COMMAND gzip --best --no-name --force ${written} COMMAND_ERROR_IS_FATAL ANY)
