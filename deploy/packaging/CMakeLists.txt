# What `cmake --install` installs, and the Debian packages that `cpack` makes of it: zdfs-server,
# zdfs-client, zdfs-dev. Each file belongs to the component of its package.

# --- the client library: all of ours that dfs_session is made of, as one archive ------------------

# Adds `target`, a library of ours, and those it is linked with to the list `name`.
function(dfs_add_parts name target)
  if(NOT target MATCHES "^dfs_" OR target IN_LIST ${name})
    return()
  endif()
  list(APPEND ${name} ${target})
  get_target_property(needed ${target} LINK_LIBRARIES)
  foreach(other IN LISTS needed)
    dfs_add_parts(${name} ${other})
  endforeach()
  set(${name} ${${name}} PARENT_SCOPE)
endfunction()

dfs_add_parts(parts dfs_session)
list(TRANSFORM parts REPLACE "(.+)" "$<TARGET_OBJECTS:\\1>" OUTPUT_VARIABLE objects)
add_library(zdfs STATIC ${objects})
set_target_properties(zdfs PROPERTIES LINKER_LANGUAGE CXX EXPORT_NAME client)
target_compile_features(zdfs INTERFACE cxx_std_20)
target_include_directories(zdfs INTERFACE $<INSTALL_INTERFACE:include/zdfs>)
set(libraries zmq sodium crypto isal spdlog fmt pthread)  # those of others, which are shared
target_link_libraries(zdfs INTERFACE ${libraries})

install(TARGETS zdfs EXPORT zdfs-targets DESTINATION lib COMPONENT dev)
install(EXPORT zdfs-targets NAMESPACE zdfs:: DESTINATION lib/cmake/zdfs COMPONENT dev)
include(CMakePackageConfigHelpers)
# Until 1.0 a minor version may change the interface.
write_basic_package_version_file(zdfs-config-version.cmake COMPATIBILITY SameMinorVersion)
install(FILES zdfs-config.cmake ${CMAKE_CURRENT_BINARY_DIR}/zdfs-config-version.cmake
  DESTINATION lib/cmake/zdfs COMPONENT dev)
list(TRANSFORM libraries PREPEND "-l" OUTPUT_VARIABLE PC_LIBRARIES)
list(JOIN PC_LIBRARIES " " PC_LIBRARIES)
configure_file(zdfs.pc.in zdfs.pc @ONLY)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/zdfs.pc
  DESTINATION lib/pkgconfig COMPONENT dev)
install(CODE "set(source \"${PROJECT_SOURCE_DIR}\")
set(target \"\${CMAKE_INSTALL_PREFIX}/include/zdfs\")" COMPONENT dev)
install(SCRIPT install_headers.cmake COMPONENT dev)
install(FILES ${PROJECT_SOURCE_DIR}/tests/example/CMakeLists.txt
  ${PROJECT_SOURCE_DIR}/tests/example/example.cc
  DESTINATION share/doc/zdfs-dev/examples COMPONENT dev)

# --- the programs ---------------------------------------------------------------------------------

install(TARGETS dfsd DESTINATION bin COMPONENT server)
install(TARGETS dfsctl DESTINATION bin COMPONENT client)
install(TARGETS mount.zdfs DESTINATION sbin COMPONENT client)
# The mount table has the type fuse.zdfs. For a remount, mount(8) looks for this helper.
file(CREATE_LINK mount.zdfs ${CMAKE_CURRENT_BINARY_DIR}/mount.fuse.zdfs SYMBOLIC)
install(FILES ${CMAKE_CURRENT_BINARY_DIR}/mount.fuse.zdfs DESTINATION sbin COMPONENT client)
install(FILES ../python/zdfs.py DESTINATION lib/python3/dist-packages COMPONENT client)
install(CODE "set(program \"$<TARGET_FILE:dfsd>\")" COMPONENT server)
install(SCRIPT install_documents.cmake COMPONENT server)
install(CODE "set(program \"$<TARGET_FILE:dfsctl>\")" COMPONENT client)
install(SCRIPT install_documents.cmake COMPONENT client)

# Only for packages: these belong to the machine, wherever the programs are installed.
file(GLOB settings ../systemd/*.conf)
file(GLOB units ../systemd/*.service)
install(FILES ${settings} DESTINATION /etc/zdfs COMPONENT server EXCLUDE_FROM_ALL)
install(FILES ${units} DESTINATION /lib/systemd/system COMPONENT server EXCLUDE_FROM_ALL)
foreach(component IN ITEMS server client dev)
  install(FILES ${PROJECT_SOURCE_DIR}/LICENSE RENAME copyright
    DESTINATION share/doc/zdfs-${component}
    COMPONENT ${component} EXCLUDE_FROM_ALL)
endforeach()

include(debian.cmake)
