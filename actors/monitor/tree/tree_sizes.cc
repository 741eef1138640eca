// The operation and the question of the tallies (tallies.md).
#include "actors/monitor/rows/lease_guard.h"
#include "actors/monitor/tallies/tallies.h"
#include "actors/monitor/tree/operations.h"

namespace dfs {

namespace {

// The sums also tell of directories that the asker may not enter. A quota tells as much.
Result<TreeSize> size_of_tree(Rows& rows, const std::string& path, bool any, const Requester& who) {
  if (!check_within(who, path)) return TreeSize();
  const Result<Found> found = find(rows, path, who);
  if (found.code() == Code::io_error || found.code() == Code::corrupt) return found.error();
  if (!found || !may(who, found->inode, kMayRead | kMaySearch)) return TreeSize();
  DFS_VALUE(const auto quota, rows.get<QuotaRow>(keys::quota_of_directory(found->ino)));
  DFS_VALUE(const auto tally, complete_tally(rows, found->ino));
  if (!tally || !(quota || (any && who.admin))) return TreeSize();
  LeaseGuard::note_whole_tree(rows, found->ino);
  const auto sum = [](int64_t count) { return static_cast<uint64_t>(std::max<int64_t>(count, 0)); };
  return TreeSize{true,
                  sum(tally->files),
                  sum(tally->bytes),
                  sum(tally->others),
                  sum(tally->other_bytes),
                  sum(tally->directories - 1)};
}

}  // namespace

Result<TreeSizes> get_tree_sizes(Rows& rows, const GetTreeSizes& request, const Requester& who) {
  TreeSizes reply;
  for (const std::string& path : request.paths) {
    DFS_VALUE(reply.sizes.emplace_back(), size_of_tree(rows, path, request.any, who));
  }
  return reply;
}

Result<Pruned> build_tallies(VersionedRows& rows, const BuildTallies& request) {
  return count_for_tallies(rows, request.limit);
}

}  // namespace dfs
