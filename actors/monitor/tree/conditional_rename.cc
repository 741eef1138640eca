#include "actors/monitor/tree/conditional_rename.h"

#include "actors/monitor/tree/operations.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

Result<void> check_expected_file(VersionedRows& rows, const std::string& path,
                                 const ExpectedFile& expected) {
  if (expected.ino == 0) return {};
  DFS_CHECK(check_changes(rows.requester(), path));
  const Result<Found> found = find(rows, path, rows.requester());
  if (!found && found.code() != Code::not_found) return found.error();
  const bool is_same = found && found->ino == expected.ino &&
                       (expected.version == UINT64_MAX || expected.version == found->inode.version);
  if (is_same) return {};
  const char* const why = "somebody else has changed or removed the file; read it again";
  return because(reason::kCondition, error_at(Code::conflict, why, path));
}

}  // namespace

Result<RenameReply> rename_if_unchanged(VersionedRows& rows, const RenameIfUnchanged& request) {
  DFS_CHECK(check_expected_file(rows, request.from, request.source));
  DFS_CHECK(check_expected_file(rows, request.to, request.target));
  return rename(rows, request.plain());
}

}  // namespace dfs
