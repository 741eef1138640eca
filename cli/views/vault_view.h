// The vault as dfsctl shows it.
#pragma once

#include <string>
#include <vector>

#include "messages/cluster/vault.h"
#include "messages/vault_status.h"

namespace dfs::cli {

// For one line of `cluster status`: "up to date", "42 s behind".
std::string vault_lag_text(const VaultStatus& vault);
std::vector<std::string> vault_lines(const VaultStatus& vault);
std::vector<std::string> vault_check_lines(const VaultCheck& check);

}  // namespace dfs::cli
