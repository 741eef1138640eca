// Flags that count for one start of a server: join, found, broker, restore, restore-from, rebuild,
// and those of a restore from the vault. A unit of systemd always has the same command. So
// `dfsd setup` leaves them in a folder, and the server deletes that when they have done their work.
#pragma once

#include <string>

#include "cli/daemon/daemon.h"

namespace dfs::cli {

bool is_one_time_setting(std::string_view name);
void forget_one_time_flags(DaemonOptions& options);

// Replaces `folder`. It also copies the files that the flags name, because the user of the unit may
// not be able to read them.
Result<void> leave_one_time_flags(const std::string& folder, const DaemonOptions& options);
// Those of the folder `options.server.once`, if it has any.
Result<void> take_one_time_flags(DaemonOptions& options);
// It deletes only the files that leave_one_time_flags() writes.
void delete_one_time_flags(const std::string& folder);

}  // namespace dfs::cli
