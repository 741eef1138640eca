// The tallies follow the rows that a command has changed. So operations need no code for them, and
// none can forget them (tallies.md).
#pragma once

#include <optional>

#include "actors/monitor/rows/commands.h"
#include "actors/monitor/tallies/object_uses.h"
#include "actors/monitor/tallies/tree_tallies.h"

namespace dfs {

// The content of a file that lies in its inode.
uint64_t inline_bytes_of(const InodeRow& inode);

// What one command adds to the tallies. It ignores the rows that the totals do not count yet.
class Tallies {
 public:
  Tallies(PendingRows& rows, TotalsRow totals) : rows_(rows), totals_(std::move(totals)) {}

  void note_inode(Ino ino, const std::optional<InodeRow>& before,
                  const std::optional<InodeRow>& after);
  // The command will write this history row of an inode.
  void note_history(const std::string& key, const InodeRow& version);
  // Notes the command's changes of all other rows, and stores the sums.
  Result<void> finish();

  // The work of BuildTallies. The command must change no row that the tallies count, and it still
  // needs its own finish().
  Result<Pruned> build(uint32_t limit);

 private:
  void add_content(const InodeRow& file, int sign);
  void add_inode(Ino ino, const InodeRow& inode, int sign);
  // A row of any kind that the tallies count.
  Result<void> add_row(std::string_view key, std::string_view value, int sign);
  Result<void> add_key_version(Ino bucket, std::string_view value, int sign);
  Result<void> note_rows(char kind);
  Result<Pruned> count_next_rows(uint32_t limit);
  Result<Pruned> take_late_indexes();

  PendingRows& rows_;
  TotalsRow totals_;
  ObjectUses uses_{rows_, totals_};
  TreeTallies trees_{rows_};
};

// Begins the tallies if there are none, and counts the next rows.
Result<Pruned> count_for_tallies(PendingRows& rows, uint32_t limit);

}  // namespace dfs
