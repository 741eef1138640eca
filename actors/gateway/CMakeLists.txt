pkg_check_modules(MICROHTTPD REQUIRED IMPORTED_TARGET libmicrohttpd)
pkg_check_modules(GNUTLS REQUIRED IMPORTED_TARGET gnutls)
pkg_check_modules(EXPAT REQUIRED IMPORTED_TARGET expat)

# The files of the console, as a part of the program.
set(console ${CMAKE_CURRENT_SOURCE_DIR}/console)
file(GLOB_RECURSE console_files CONFIGURE_DEPENDS ${console}/*)
add_custom_command(
  OUTPUT console_files.cc
  COMMAND ${CMAKE_COMMAND} -D DIRECTORY=${console}
    -D OUTPUT=${CMAKE_CURRENT_BINARY_DIR}/console_files.cc
    -P ${CMAKE_CURRENT_SOURCE_DIR}/console_files.cmake
  DEPENDS console_files.cmake ${console_files}
  VERBATIM)
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/console_files.cc
  PROPERTIES OBJECT_DEPENDS "${console_files}" SKIP_UNITY_BUILD_INCLUSION ON)

dfs_library(dfs_gateway
  access_handlers.cc
  access_lists.cc
  certificate_watch.cc
  cluster_handlers.cc
  conditions.cc
  console.cc
  console_bundle.cc
  content_headers.cc
  dav/changes.cc
  dav/front.cc
  dav/if_header.cc
  dav/lock_methods.cc
  dav/lock_table.cc
  dav/logins.cc
  dav/properties.cc
  dav/request.cc
  dav/xml.cc
  event_handlers.cc
  file_content.cc
  file_handlers.cc
  front.cc
  gateway.cc
  granting.cc
  gzip.cc
  handlers.cc
  http.cc
  http_certificate.cc
  http_exchange.cc
  http_server.cc
  http_time.cc
  json.cc
  link_handlers.cc
  look_handlers.cc
  metrics.cc
  past_handlers.cc
  paths.cc
  pins.cc
  program_handlers.cc
  ranges.cc
  resumable_handlers.cc
  routes.cc
  s3/attributes.cc
  s3/binding.cc
  s3/body.cc
  s3/body_check.cc
  s3/buckets.cc
  s3/call.cc
  s3/checksums.cc
  s3/chunks.cc
  s3/clock_doubt.cc
  s3/deletions.cc
  s3/errors.cc
  s3/front.cc
  s3/headers.cc
  s3/key_content.cc
  s3/listings.cc
  s3/multipart.cc
  s3/object_lock.cc
  s3/operations.cc
  s3/reads.cc
  s3/signature.cc
  s3/signers.cc
  s3/text.cc
  s3/writes.cc
  s3/xml.cc
  session_handlers.cc
  sessions.cc
  ticket_link_handlers.cc
  transfer_handlers.cc
  trash_handlers.cc
  user_handlers.cc
  views.cc
  zip_handlers.cc
  ${CMAKE_CURRENT_BINARY_DIR}/console_files.cc)
target_link_libraries(dfs_gateway
  PUBLIC dfs_client
  PRIVATE dfs_join_token dfs_random dfs_ticket isal PkgConfig::EXPAT PkgConfig::GNUTLS
    PkgConfig::MICROHTTPD)
