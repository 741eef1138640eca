// Finds the content that an order or a rule wants to move, a page at a time. That includes former
// versions, removed files that history or a snapshot keeps, and the versions in buckets.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/rows/tally_rows.h"

namespace dfs {

// What a walk of a rule has seen. It holds once all files of that walk have moved.
struct RuleWalked {
  int64_t since_ms = 0;           // it has seen all changes before this time
  int64_t before_ms = 0;          // it has taken the files up to this time
  int64_t oldest_ms = INT64_MAX;  // of the files that were too young
};

class MoveWalk {
 public:
  static constexpr size_t kPageRows = 128;

  explicit MoveWalk(const MoveOrderRow& order);
  // With `last`, it skips the trees in which that walk has left nothing to do.
  MoveWalk(const MoveRuleRow& rule, int64_t now_ms, std::optional<RuleWalked> last = {});
  // It leaves the choice of the objects to MoveQueue.
  MoveWalk(Ino root, const FollowRow& follows);

  Ino root() const { return root_; }
  const RuleWalked& walked() const { return walked_; }  // when it has ended

  bool has_ended() const { return begun_ && stack_.empty(); }
  // After a failure, the walk goes on with the next range.
  Result<std::vector<ColdFile>> next_page(Rows& rows);

 private:
  enum class Kind { entries, former_entries, former_inodes, buckets, key_versions };
  // Rows that are still to be read.
  struct Range {
    Kind kind;
    std::string prefix;
    std::string pool = {};  // for the files in it
    bool is_new = false;    // they have come into the tree since the last walk
    Ino directory = 0;      // that has the files in it; 0: not known
    std::string next = prefix;
  };

  Result<void> begin(Rows& rows);
  Result<Ino> directory_of_root(Rows& rows, const InodeRow& root) const;
  Result<void> read(Rows& rows, Range range);
  Result<void> visit_row(Rows& rows, const Range& range, std::string_view key,
                         std::string_view value);
  Result<void> visit(Rows& rows, Ino ino, FileType type, const Range& in);
  Result<void> visit_directory(Rows& rows, Ino ino, const Range& in);
  Result<void> visit_removed(Rows& rows, const EntryRow& entry, const Range& in);
  // The tally of a directory, if the walk may skip trees.
  Result<std::optional<TallyRow>> tally_of(Rows& rows, Ino directory) const;
  // Whether the last walk has taken all that was there at this time.
  bool is_settled(int64_t time_ms) const;
  Result<void> visit_bucket(Rows& rows, std::string_view value);
  Result<void> visit_version(Rows& rows, std::string_view key, std::string_view value);
  // The pool for what is below a directory; nothing if this walk leaves it out.
  Result<std::optional<std::string>> pool_below(Rows& rows, Ino directory, std::string above) const;
  void add(MovedFile mover, InodeRow file, const std::string& pool);

  Ino root_;
  std::string path_;  // of an order
  std::string pool_;
  int64_t before_ms_;
  std::optional<RuleWalked> last_;
  std::optional<FollowRow> follows_;
  RuleWalked walked_;
  bool is_rule_ = false;
  bool follows_directories_ = false;
  bool begun_ = false;
  std::vector<Ino> way_;  // from the root of all names to root_
  std::vector<Range> stack_;
  std::set<Ino> removed_;  // directories; each may once have been inside the other
  std::vector<ColdFile> page_;
  size_t rows_read_ = 0;  // for this page
};

}  // namespace dfs
