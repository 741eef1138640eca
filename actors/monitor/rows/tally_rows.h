// The rows of the tallies: sums that follow each change, so that no question has to read all inodes
// (tallies.md).
#pragma once

#include <algorithm>
#include <bit>
#include <string>

#include "actors/monitor/rows/pack_rows.h"

namespace dfs {

// The sums of the whole table. Without this row, nothing is counted.
struct TotalsRow {
  static constexpr bool kVersioned = false;
  bool complete = false;
  Blob next;  // until then: only the rows before this key are counted
  // The content that files and versions of keys need, each byte once.
  int64_t on_nodes = 0;
  int64_t on_heads = 0;
  int64_t all_on_heads = 0;  // with that of former versions
  bool has_late_indexes = false;
  DFS_FIELDS(complete, next, on_nodes, on_heads, all_on_heads, has_late_indexes)

  bool counts(std::string_view key) const { return complete || key < next.bytes; }
};

// The sums of the directory in the key, with all that is below it.
struct TallyRow {
  static constexpr bool kVersioned = false;
  Ino parent = 0;     // whose tally includes this one; 0: it is the root, or was removed
  int64_t files = 0;  // this and the next three are as in TreeSize
  int64_t bytes = 0;
  int64_t others = 0;
  int64_t other_bytes = 0;
  int64_t directories = 0;  // with itself
  int64_t data = 0;         // the bytes without holes, and with former versions of keys
  // Neither time lies before its event.
  int64_t changed_ms = 0;  // of the last change in the tree
  int64_t moved_ms = 0;    // when the directory last got another parent
  DFS_FIELDS(parent, files, bytes, others, other_bytes, directories, data, changed_ms, moved_ms)

  void add(const TallyRow& other, int sign = 1) {
    files += sign * other.files;
    bytes += sign * other.bytes;
    others += sign * other.others;
    other_bytes += sign * other.other_bytes;
    directories += sign * other.directories;
    data += sign * other.data;
  }
  bool is_empty() const { return (files | bytes | others | other_bytes | directories | data) == 0; }
};

// The live compressed objects whose layout begins with a group, or the packs of a pool that have
// compressed members.
struct SavingsRow {
  static constexpr bool kVersioned = false;
  int64_t stored = 0;
  int64_t saved = 0;
  bool operator==(const SavingsRow&) const = default;
  DFS_FIELDS(stored, saved)

  void add(const SavingsRow& other, int sign = 1) {
    stored += sign * other.stored;
    saved += sign * other.saved;
  }
};

// Counts at most `limit` more rows from before the tallies, or passes on the uses of late indexes.
// Answered by Pruned.
struct BuildTallies {
  uint32_t limit = 512;
  DFS_MESSAGE(BuildTallies, limit)
};

namespace keys {

inline constexpr const char* kTotals = "tally-all";
inline constexpr const char* kTallies = "tally/";
inline constexpr const char* kRanks = "tally-rank/";
inline constexpr const char* kLateIndexes = "tally-late/";
inline constexpr const char* kSavings = "tally-saved-";  // the prefix of the next two
inline constexpr const char* kGroupSavings = "tally-saved-group/";
inline constexpr const char* kPackSavings = "tally-saved-packs/";

inline std::string tally(Ino directory) {
  return numbered(kTallies, directory);
}
inline std::string ranks_in(Ino parent) {  // the prefix
  return numbered(kRanks, parent);
}
// It sorts the directories of one parent by powers of two, the largest first. So few changes of a
// tally change this key. Empty if the directory has no rank.
inline std::string rank(Ino directory, const TallyRow& tally) {
  constexpr int kSmallestBits = 18;
  if (tally.parent == 0 || tally.data <= 0) return {};
  const auto bits = std::bit_width(static_cast<uint64_t>(tally.data) >> kSmallestBits);
  return numbered(ranks_in(tally.parent) + static_cast<char>(64 - bits), directory);
}

}  // namespace keys

// Nothing until all rows are counted.
inline Result<std::optional<TotalsRow>> complete_totals(Rows& rows) {
  DFS_VALUE(auto totals, rows.get<TotalsRow>(keys::kTotals));
  if (totals && !totals->complete) totals.reset();
  return totals;
}

// Likewise.
inline Result<std::optional<TallyRow>> complete_tally(Rows& rows, Ino directory) {
  DFS_VALUE(const auto totals, complete_totals(rows));
  if (!totals) return std::optional<TallyRow>();
  return rows.get<TallyRow>(keys::tally(directory));
}

}  // namespace dfs
