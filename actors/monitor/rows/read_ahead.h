// Reads the rows of many files with a few calls of the table (Rows::read_ahead). No result depends
// on it.
#pragma once

#include <string_view>
#include <vector>

#include "actors/monitor/rows/rows.h"

namespace dfs {

// For fewer files, single look-ups cost less than a scan.
inline constexpr size_t kWorthReadingAhead = 16;

// The entries of a directory from the name `first` to the name `last`, of which `count` are wanted.
Result<void> read_entries_ahead(Rows& rows, Ino directory, std::string_view first,
                                std::string_view last, size_t count);
// The inodes with these numbers: by a scan if the numbers are close together, else by their keys.
Result<void> read_inodes_ahead(Rows& rows, const std::vector<Ino>& inos);

}  // namespace dfs
