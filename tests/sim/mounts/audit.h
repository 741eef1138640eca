// Counts again what the monitor's table counts as it goes.
#pragma once

#include <string>

#include "actors/table.h"

namespace dfs::sim {

// What is wrong with the reasons of objects or the links of files; empty: nothing.
std::string audit(Table& table);
// A part of audit(): each small object has its bytes on the heads or in a live pack, never in both,
// and the counts match. It holds after each log entry.
std::string audit_packs(Table& table);
// A part of audit(): the tallies equal a new count of the rows that they count.
std::string audit_tallies(Table& table);
// The rows whose key begins with one of these letters.
size_t count_rows(Table& table, const std::string& kinds);

}  // namespace dfs::sim
