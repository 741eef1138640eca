// A moment is that moment, or it is refused.
//
// A mount amends its unfinished version, and history keeps only the last content of it
// (../mounts.md). So from the first entry of such a version up to its last amendment, the rows of a
// moment show a file that did not exist then. Each answer about the past that tells of the content
// of a file comes from WholeRows.
#pragma once

#include <optional>
#include <string>

#include "actors/monitor/tree/moments.h"

namespace dfs {

// Whether the content of this version came with a commit after the one that began the version.
// `amended` and `written_ms` are then the entry and the time of the last such commit.
inline bool has_amended_content(const InodeRow& inode) {
  return inode.type == FileType::file && inode.amended > inode.since &&
         inode.written_ms >= inode.since_ms;
}

// The rows of a moment. They remember the first file that they show with later content.
class WholeRows : public PastRows {
 public:
  // `at` names no snapshot; see moment_in_log().
  WholeRows(Table& table, const Moment& at, LogIndex last)
      : PastRows(table, at, last), moment_(at), last_entry_(last) {}

  // `conflict` if a file that was read so far shows later content. The error names the nearest
  // whole moments; its causes `whole_before` and `whole_after` have their log entries. Call it
  // after the check of the rights.
  Result<void> check_whole(const Requester& who);

 protected:
  Result<std::optional<std::string>> read(std::string_view key) override;

 private:
  struct LaterFile {
    std::string key;
    InodeRow inode;
  };
  Result<LogIndex> whole_entry_before(const LaterFile& file);
  Result<std::string> whole_for_all_files(const InodeRow& file);

  const Moment moment_;
  const LogIndex last_entry_;
  std::optional<LaterFile> later_file_;
};

// As answer_at(), but it refuses an answer that shows later content.
template <class Answer>
auto answer_whole(Rows& rows, const Moment& at, const std::string& path, LogIndex last,
                  const Requester& who, const Answer& answer) -> decltype(answer(rows)) {
  if (at.is_now()) return answer(rows);
  DFS_VALUE(const Moment moment, moment_in_log(rows, at, path));
  WholeRows then(rows.table(), moment, last);
  DFS_CHECK(then.check_known(path));
  auto reply = answer(then);
  if (reply) DFS_CHECK(then.check_whole(who));
  return reply;
}

}  // namespace dfs
