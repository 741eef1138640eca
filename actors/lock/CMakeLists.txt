# Who holds what: apart from users, so that either is tested alone.
dfs_library(dfs_locks
  deadlock.cc
  lock_index.cc
  lock_operations.cc
  lock_table.cc)
target_link_libraries(dfs_locks PUBLIC dfs_messages dfs_replica)

# What is replicated.
dfs_library(dfs_lock_machine
  lock_machine.cc
  renumber_machine.cc
  rows.cc
  sessions_machine.cc
  sessions_reads.cc
  shares_machine.cc
  take_over.cc
  targets_machine.cc
  teams/admit_machine.cc
  teams/groups_machine.cc
  teams/outside_groups.cc
  teams/outside_numbers.cc
  teams/outside_users.cc
  teams/records.cc
  ticket_keys_machine.cc
  tidy_machine.cc
  users_machine.cc)
target_link_libraries(dfs_lock_machine
  PUBLIC dfs_cipher dfs_locks dfs_messages dfs_replica dfs_ticket)

dfs_library(dfs_lock
  access_keys.cc
  endings.cc
  former_lock.cc
  lock.cc
  lock_service.cc
  locks.cc
  outside/name_forms.cc
  outside/questions.cc
  password_forms.cc
  password_queue.cc
  relayed_log_ins.cc
  requests.cc
  reset_password.cc
  sessions.cc
  shares.cc
  targets.cc
  teams/admission.cc
  teams/exports.cc
  teams/following.cc
  teams/groups.cc
  teams/outside_log_ins.cc
  throttle.cc
  ticket_keys.cc
  tickets.cc
  users.cc)
target_link_libraries(dfs_lock PUBLIC dfs_bus dfs_fence_proof dfs_lock_machine PRIVATE unistring)

# The clients of LDAP and OpenID Connect. Only dfsd links them.
pkg_check_modules(OUTSIDE REQUIRED IMPORTED_TARGET ldap lber jose jansson)
pkg_check_modules(CURL REQUIRED libcurl)  # only its headers; ../libcurl.h loads it
dfs_library(dfs_outside
  outside/id_token.cc
  outside/ldap_connection.cc
  outside/ldap_directory.cc
  outside/ldap_people.cc
  outside/oidc_provider.cc
  outside/web_request.cc)
target_include_directories(dfs_outside PRIVATE ${CURL_INCLUDE_DIRS})
target_link_libraries(dfs_outside PUBLIC dfs_messages PkgConfig::OUTSIDE
  PRIVATE dfs_cipher dfs_ticket Threads::Threads ${CMAKE_DL_LIBS})
