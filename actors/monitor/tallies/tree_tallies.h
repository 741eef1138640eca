// Keeps the tally of each directory equal to the sum of what is below it.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "actors/monitor/rows/tally_rows.h"

namespace dfs {

// The changes of one command. It reads and writes each tally once.
class TreeTallies {
 public:
  // The times in a tally are multiples of this. So most changes that leave the sums alone write no
  // tally.
  static constexpr int64_t kStepMs = 60'000;

  explicit TreeTallies(PendingRows& rows)
      : rows_(rows), now_ms_((rows.time_ms() / kStepMs + 1) * kStepMs) {}

  // Something in the directory has changed. `more` may be empty.
  void add(Ino directory, const TallyRow& more, int sign) { added_[directory].add(more, sign); }
  // The directory has got another parent, or was removed.
  void displace(Ino directory) { displaced_.insert(directory); }
  Result<void> store();

 private:
  struct Open {
    TallyRow row;
    std::string rank;  // as the table has it
    bool changed = false;
    bool is_gone = false;
  };

  // Null if the directory has no tally yet.
  Result<Open*> open(Ino directory);
  // Null if the directory does not exist.
  Result<Open*> open_or_make(Ino directory);
  Result<std::optional<Ino>> parent_of(Ino directory);
  Result<void> pass_up(Ino directory, const TallyRow& more);
  void change(Open& tally, const TallyRow& more, int sign) const;
  Result<void> climb(Ino directory, TallyRow more, int sign);
  Result<void> attach(Ino directory, Open& tally);
  void write(Ino directory, const Open& tally);

  PendingRows& rows_;
  const int64_t now_ms_;
  std::map<Ino, TallyRow> added_;
  std::set<Ino> displaced_;
  std::map<Ino, Open> open_;
};

}  // namespace dfs
