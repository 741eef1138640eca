// Finding one's way in the directory tree, and the words for not finding it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/rights.h"

namespace dfs {

// Where a path leads: its last name in the directory that holds it, and what is there, if anything.
struct Place {
  Ino parent = 0;  // 0: the path is the root
  std::string name;
  std::optional<EntryRow> entry;

  bool is_root() const { return parent == 0; }
  bool is_directory() const { return entry && entry->type == FileType::directory; }
};

// Walks to the directory that holds `path`. Fails with `not_found`, `not_directory` or `is_link`
// when one of the directories on the way is not there, not a directory, or a symbolic link (cause
// `at` names it), with `denied` when `who` may not search one of them. When `through` is given, it
// receives the inodes passed, the root first.
Result<Place> find_place(Rows& rows, const std::string& path, const Requester& who,
                         std::vector<Ino>* through = nullptr);

struct Found {
  Ino ino = 0;
  InodeRow inode;
};
// By its mode, or by a permit.
inline bool may_write(const Requester& who, const Found& file) {
  return who.has_open(file.ino, kMayWrite) || may(who, file.inode, kMayWrite);
}
// What is at `path`; `not_found` when nothing is, `denied` as find_place().
Result<Found> find(Rows& rows, const std::string& path, const Requester& who);
// When the inode got this path: the time of the youngest name in it. Or `not_found`.
Result<int64_t> named_ms(Rows& rows, const std::string& path);
// For what works on what a symbolic link leads to: `is_link` when that is what stands at `path`.
Result<void> check_no_link(FileType type, const std::string& path);

// For what works on content: `is_link`, `is_directory`, or `invalid` for a special file.
Result<void> check_regular(FileType type, const std::string& path);

// What follows fails with `denied` and says what is missing, where, and whose that is.

// The ticket must be good for what is at `path`, or for changing what is there.
Result<void> check_within(const Requester& who, const std::string& path);
Result<void> check_changes(const Requester& who, const std::string& path);
// Their rights to what is at `path`.
Result<void> check_rights(const Requester& who, const InodeRow& inode, uint32_t rights,
                          const std::string& path);
// Something is looked for in the directory that holds `path`.
Result<void> check_may_search(Rows& rows, Ino directory, const Requester& who,
                              const std::string& path);
// Something of that type gets the name `path` in the directory that holds it. In /home users make
// the directory that is named as they are, whatever its mode, and none that is named as another.
Result<void> check_may_add(Rows& rows, Ino directory, const Requester& who, const std::string& path,
                           FileType type = FileType::file);
// The entry of `place` is taken away, or gets another name.
Result<void> check_may_take(Rows& rows, const Place& place, const Requester& who,
                            const std::string& path);
// `what`: "may not change the mode".
Error not_allowed(const Requester& who, const InodeRow& inode, const std::string& what,
                  const std::string& right, const std::string& path);

// `expired` when only the content of that former version was forgotten (retention.h).
Result<void> check_content_kept(const InodeRow& inode, const std::string& path);
// `denied` for content that only the key of an S3 client opens.
Result<void> check_no_customer_key(const InodeRow& inode, const std::string& path);

// The first missing directory on the way to `path`; else `path` itself.
std::string first_missing(Rows& rows, const std::string& path);

// The pool that the nearest directory above `path` names for new files; empty when none does. Fails
// like find_place().
Result<std::string> pool_for(Rows& rows, const std::string& path);
Result<bool> goes_to_encrypted_pool(Rows& rows, const std::string& path);

// What its row alone tells, which is all but `has_xattrs`.
InodeInfo info_of(Ino ino, const InodeRow& row);
Result<InodeInfo> full_info_of(Rows& rows, Ino ino, const InodeRow& row);
Result<bool> has_xattrs(Rows& rows, Ino ino);
Result<bool> any_has_xattrs(Rows& rows);  // of all there are; else none need be asked for

// A path in a sentence: as it is when it is plain, else quoted with its control characters escaped.
std::string shown(const std::string& path);
Error error_at(Code code, const std::string& what, const std::string& path);
Error because(const char* reason, Error error);  // adds the cause `reason`
Error no_such_path(const std::string& path);

}  // namespace dfs
