// The conversation "trial": an administrator tries settings of LDAP and OpenID Connect.
//
//   administrator → monitor:  TryLogIns → LogInsTried
#pragma once

#include <string>
#include <vector>

#include "messages/cluster/stored_settings.h"

namespace dfs {

inline constexpr size_t kTrialTextBytesMax = 1024;  // of the name and of the password

struct TrialResult {
  std::string source;  // "ldap" or "oidc"
  bool ok = false;
  std::string text = {};  // what was tried, and what came of it; it has no secret
  DFS_FIELDS(source, ok, text)
};

// What the servers have answered to the leader.
struct LogInsTried {
  std::vector<TrialResult> results = {};
  DFS_MESSAGE(LogInsTried, results)
};
// Asks the directory and the provider as if these changes were stored. It changes nothing. Errors:
// `usage`, a change is no good or there is no such server; `busy` during another trial.
struct TryLogIns {
  std::vector<SettingChange> changes = {};
  std::string user = {};  // of the directory; with it, the leader also tries this log-in
  Blob password = {};
  using Reply = LogInsTried;
  const char* invalid() const {
    if (user.size() > kTrialTextBytesMax || password.bytes.size() > kTrialTextBytesMax) {
      return "the name or the password has more than 1024 bytes";
    }
    return ChangeSettings{changes}.invalid();
  }
  DFS_MESSAGE(TryLogIns, changes, user, password)
};

}  // namespace dfs
