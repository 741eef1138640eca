// The rows as they were at a moment of the past: inodes, their extended attributes and entries,
// which have a history. All others are read as they are now; objects never change.
//
// A row that is not later than the moment is read where it is. Of another, the first former value
// that ended after the moment is looked for: one step when a log entry is given, up to twice as
// many as its number has binary digits when a time is. Who asks for rows that follow each other has
// them found many at a time. The table must not change while these rows are used.
#pragma once

#include <map>

#include "actors/monitor/rows/rows.h"

namespace dfs {

class PastRows : public Rows {
 public:
  // `last`: the last entry that the table has seen.
  PastRows(Table& table, Moment at, LogIndex last)
      : Rows(table),
        at_(at),
        last_(last),
        by_then_(at.index),
        later_(at.index != 0 ? at.index + 1 : last + 1) {}

  // Whether all is known of `path` as it was at that moment: `expired`, `invalid` (it is still to
  // come).
  Result<void> check_known(const std::string& path);
  // Of entries and inodes: those of then, in the order of their keys.
  Result<void> scan(std::string_view from, std::string_view until,
                    const Table::Visit& visit) override;
  Result<void> read_ahead(std::string from, std::string until, size_t rows_max) override;

 protected:
  Result<std::optional<std::string>> read(std::string_view key) override;

 private:
  // When a value came to be.
  struct Birth {
    LogIndex since = 0;
    int64_t since_ms = 0;
    DFS_FIELDS(since, since_ms)
  };
  struct Former {
    LogIndex ended = 0;
    int64_t ended_ms = 0;
    std::string value;
  };
  struct Found {
    std::string key;
    std::string value;
  };
  // Some of the values of then, in the order of their keys, and how far they go.
  struct Stretch {
    std::vector<Found> found;
    std::string until;  // all in front of this key
  };
  // The rows of then that were looked for last: all from `from` on, until rows.until.
  struct Ahead {
    std::string from;
    Stretch rows = {};
    size_t used = 0;  // how often one of them was asked for

    bool knows(std::string_view key) const { return key >= from && key < rows.until; }
    std::optional<std::string> take(std::string_view key);
  };
  bool was_by_then(LogIndex index, int64_t time_ms);
  Result<bool> had_begun(std::string_view key, std::string_view value);
  Result<std::optional<Former>> first_former(std::string_view key, LogIndex ended_from);
  Result<std::optional<Former>> former_of_then(std::string_view key);
  Result<std::optional<std::string>> value_of_then(std::string_view key);
  Result<void> look_from(std::string_view key, Ahead& ahead);
  Result<Former> former_in(std::string_view history, std::string_view value);
  // `rows_max`: of the table, which has one for each former value too.
  Result<Stretch> stretch_of_now(const std::string& from, std::string_view until, size_t rows_max);
  Result<Stretch> stretch_of_history(const std::string& from, std::string_view until,
                                     size_t rows_max);
  Result<Stretch> next_stretch(const std::string& from, std::string_view until,
                               size_t rows_max = SIZE_MAX);

  const Moment at_;
  const LogIndex last_;
  LogIndex by_then_;                  // an entry that was there then
  LogIndex later_;                    // one that was not
  bool all_known_ = false;            // of every path
  std::map<char, Ahead> ahead_ = {};  // by the kind of row
  // Values of then that are not those of now. The directories on the way to many files are asked
  // for each time, and to look for a former value costs a search.
  std::map<std::string, std::optional<std::string>, std::less<>> found_;
};

// Where what is known of the past begins.
Error no_longer_kept(const KeptRow& kept);

}  // namespace dfs
