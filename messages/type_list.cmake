# Lists all messages as lines DFS_TYPE(Name, number): cmake -D ROOT=… -D OUTPUT=… -P type_list.cmake
# It leaves OUTPUT alone if the list is the same, so nothing is compiled again.
cmake_policy(VERSION 4.4)

file(STRINGS ${ROOT}/messages/types.h types ENCODING UTF-8
  REGEX "^  [A-Z][A-Za-z0-9]* = [0-9][0-9][0-9]+,")
file(GLOB_RECURSE headers ${ROOT}/messages/*.h ${ROOT}/actors/*.h)
foreach(header IN LISTS headers)
  file(READ ${header} text)
  string(REGEX MATCHALL "\n  DFS_NUMBERED_MESSAGE\\([ \n]*[A-Za-z0-9]+,[ \n]*[0-9]+"
    found "${text}")
  list(TRANSFORM found REPLACE ".*\\(" "")
  list(APPEND types ${found})
endforeach()

set(lines "")
foreach(type IN LISTS types)
  string(REGEX MATCH "([A-Za-z0-9]+)[ \n=,]+([0-9]+)" type "${type}")
  set(name ${CMAKE_MATCH_1})
  set(number ${CMAKE_MATCH_2})
  if(DEFINED name_of_${number})
    message(FATAL_ERROR "${name_of_${number}} and ${name} both have the number ${number}. "
      "Give the newer message a free number.")
  endif()
  set(name_of_${number} ${name})
  string(APPEND lines "DFS_TYPE(${name}, ${number})\n")
endforeach()
file(CONFIGURE OUTPUT ${OUTPUT} CONTENT "${lines}")
