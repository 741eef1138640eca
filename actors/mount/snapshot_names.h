// The names of snapshots in the two hidden directories.
#pragma once

#include <string>

#include "messages/doors/past.h"

namespace dfs::mount {

inline constexpr std::string_view kSnapshotsName = ".snapshots";
// Inside that one, and hidden too. It has the same snapshots, under the names that Samba wants.
inline constexpr std::string_view kByTimeName = ".by-time";

// Its own name, or "entry:4711" if no file can have that.
std::string file_name_of(const FoundSnapshot& snapshot);
// The log entry in a name of the second form; else 0.
LogIndex entry_in_name(const std::string& name);

// "@GMT-2026.01.31-09.15.30"
std::string time_name_of(int64_t second);
// 0 unless the name has exactly that form.
int64_t second_in_name(const std::string& name);

}  // namespace dfs::mount
