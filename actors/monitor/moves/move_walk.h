// Finds the content that an order or a rule wants to move, a page at a time. That includes former
// versions, removed files that history or a snapshot keeps, and the versions in buckets.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "actors/monitor/content/object_pools.h"

namespace dfs {

class MoveWalk {
 public:
  static constexpr size_t kPageRows = 128;

  explicit MoveWalk(const MoveOrderRow& order);
  MoveWalk(const MoveRuleRow& rule, int64_t now_ms);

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
    std::string next = prefix;
  };

  Result<void> begin(Rows& rows);
  Result<void> read(Rows& rows, Range range);
  Result<void> visit_row(Rows& rows, const Range& range, std::string_view key,
                         std::string_view value);
  Result<void> visit(Rows& rows, Ino ino, FileType type, const std::string& pool);
  Result<void> visit_removed(Rows& rows, const EntryRow& entry, const std::string& pool);
  Result<void> visit_bucket(Rows& rows, std::string_view value);
  Result<void> visit_version(Rows& rows, std::string_view key, std::string_view value);
  // The pool for what is below a directory; nothing if this walk leaves it out.
  Result<std::optional<std::string>> pool_below(Rows& rows, Ino directory, std::string above) const;
  void add(Ino ino, InodeRow file, const std::string& pool);

  Ino root_;
  std::string pool_;
  int64_t before_ms_;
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
