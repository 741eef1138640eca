#include "actors/client/trees/compare.h"

#include "actors/client/paths.h"
#include "actors/client/trees/job.h"
#include "actors/client/trees/pair_walk.h"
#include "actors/client/trees/same_content.h"

namespace dfs::trees {

namespace {

bool differ(const InodeInfo& a, const InodeInfo& b) {
  if (a.type != b.type) return true;
  if (a.type == FileType::link) return a.target != b.target;
  const bool same_object = a.object != 0 && a.object == b.object;
  if (same_object || (a.ino == b.ino && a.version == b.version)) return false;
  const bool known = a.crc32c_known && b.crc32c_known;
  return !known || a.size != b.size || a.crc32c != b.crc32c || a.device != b.device;
}

Task<void> compare_pair(Client& client, EntryPair pair, const std::array<Moment, 2>& moments,
                        PairWalk& walk, const std::function<void(Difference)>& found) {
  const auto& [before, after] = pair.sides;
  if (before && after) {
    if (before->directory() && after->directory()) co_return walk.enter(std::move(pair));
    if (!differ(before->info, after->info)) {
      const FileAtMoment former{before->path, moments[0], before->info};
      const FileAtMoment later{after->path, moments[1], after->info};
      const bool misleads = DFS_AWAIT(checksums_mislead(client, former, later));
      if (!misleads) co_return;
    }
  }
  Difference difference{(before ? before : after)->path, {}, {}};
  if (before) difference.before = before->info;
  if (after) difference.after = after->info;
  found(std::move(difference));
}

}  // namespace

Task<Result<void>> compare(Client& client, std::string path, Moment before, Moment after,
                           std::function<void(Difference)> found, Tracker& tracker) {
  Job job(client, tracker);
  EntryPair roots;
  for (size_t side = 0; side < 2; ++side) {
    const Result<InodeInfo> info = DFS_AWAIT(job.stat(path, side == 0 ? before : after));
    if (!info && info.code() != Code::not_found) co_return job.fail(path, info.error());
    if (info) roots.sides[side] = WalkedEntry{path, *info};
  }
  if (!roots.sides[0] && !roots.sides[1]) {
    co_return job.fail(path, {Code::not_found, "it is in neither"});
  }
  PairWalk walk(TreeWalk(client.scope(), job.lister(before), {}),
                TreeWalk(client.scope(), job.lister(after), {}));
  const std::array<Moment, 2> moments{before, after};
  DFS_AWAIT(compare_pair(client, std::move(roots), moments, walk, found));
  while (!walk.ended() && !job.over()) {
    const std::string directory = walk.directory();
    Result<std::optional<EntryPair>> pair = DFS_AWAIT(walk.read());
    if (!pair) (void)job.fail(directory.empty() ? path : join_path(path, directory), pair.error());
    if (pair && *pair) DFS_AWAIT(compare_pair(client, std::move(**pair), moments, walk, found));
    DFS_AWAIT(job.keep_pace());
  }
  co_return job.outcome();
}

}  // namespace dfs::trees
