add_compile_options(${DFS_COLD})
set(CMAKE_UNITY_BUILD_BATCH_SIZE ${DFS_COLD_FILES_JOINED})

# What is replicated.
dfs_library(dfs_account_machine
  machine/factor_machine.cc
  machine/policy_machine.cc
  machine/policy_reads.cc
  machine/renumber_machine.cc
  machine/role_stamps.cc
  machine/rows.cc
  machine/sessions_machine.cc
  machine/sessions_reads.cc
  machine/health_machine.cc
  machine/settings_machine.cc
  machine/shares_machine.cc
  machine/ticket_keys_machine.cc
  machine/tidy_machine.cc
  machine/users_machine.cc
  teams/admit_machine.cc
  teams/groups_machine.cc
  teams/outside_groups.cc
  teams/outside_numbers.cc
  teams/outside_users.cc
  teams/records.cc)
target_link_libraries(dfs_account_machine PUBLIC dfs_cipher dfs_messages dfs_replica dfs_ticket)

pkg_check_modules(FACTOR REQUIRED IMPORTED_TARGET liboath libqrencode)
dfs_library(dfs_accounts
  access_key_desk.cc
  account_part.cc
  accounts.cc
  audit.cc
  directory_follower.cc
  endings.cc
  export_desk.cc
  factor_desk.cc
  founder.cc
  granter.cc
  group_desk.cc
  outside/name_forms.cc
  outside/questions.cc
  outside/web_tokens.cc
  outside_desk.cc
  own_roles.cc
  password_checks.cc
  passwords/log_in_limits.cc
  passwords/one_time_codes.cc
  passwords/password_forms.cc
  passwords/password_queue.cc
  passwords/relayed_log_ins.cc
  passwords/throttle.cc
  policy_desk.cc
  prolong_desk.cc
  repetition_desk.cc
  reset_desk.cc
  role_desk.cc
  session_desk.cc
  share_desk.cc
  teams/admission.cc
  temporary_key.cc
  ticket_desk.cc
  tidier.cc
  user_desk.cc)
target_link_libraries(dfs_accounts PUBLIC dfs_account_machine dfs_bus
  PRIVATE unistring PkgConfig::FACTOR)

pkg_check_modules(CURL REQUIRED libcurl)  # only its headers; ../common/libcurl.h loads it
dfs_library(dfs_web_request
  outside/web_request.cc)
target_include_directories(dfs_web_request PRIVATE ${CURL_INCLUDE_DIRS})
target_link_libraries(dfs_web_request PUBLIC dfs_messages PRIVATE ${CMAKE_DL_LIBS})

# The clients of LDAP and OpenID Connect. Only dfsd links them.
pkg_check_modules(OUTSIDE REQUIRED IMPORTED_TARGET ldap lber jose jansson)
dfs_library(dfs_outside
  outside/id_token.cc
  outside/ldap_connection.cc
  outside/ldap_directory.cc
  outside/ldap_people.cc
  outside/oidc_provider.cc
  outside/web_identity.cc)
target_link_libraries(dfs_outside PUBLIC dfs_messages dfs_web_request PkgConfig::OUTSIDE
  PRIVATE dfs_cipher dfs_ticket Threads::Threads)
