#include "actors/client/trees/replace.h"

#include "actors/client/paths.h"
#include "actors/client/trees/in_place.h"
#include "actors/client/trees/move.h"
#include "actors/client/trees/remove.h"
#include "actors/client/trees/sharing.h"
#include "actors/client/trees/target.h"

namespace dfs::trees {

namespace {

// A closed directory shows its entries only to the next walk. Returns whether one is needed.
Task<Result<bool>> open_directories(Client& client, std::string root) {
  bool again = false;
  DFS_AWAIT_VALUE(TreeWalk walk, walk_from(client, root, {}, {.keep = &WalkedEntry::directory}));
  while (true) {
    DFS_AWAIT_VALUE(const std::optional<WalkedEntry> entry, walk.next());
    if (!entry) co_return again;
    if (!entry->directory() || (entry->info.mode & kOwnerAll) == kOwnerAll) continue;
    SetAttributes request{entry->path};
    request.set_mode = true;
    request.mode = entry->info.mode | kOwnerAll;
    const auto opened = DFS_AWAIT(client.set_attributes(request, Links::refused));
    if (!opened && opened.code() != Code::denied) co_return opened.error();
    again |= opened && entry->closed;
  }
}

}  // namespace

Task<Result<void>> move_over(Client& client, std::string from, std::string to, LockOptions lock) {
  const std::string aside =
      join_path(parent_path(to), "replaced-" + std::to_string(client.bus().random()));
  DFS_AWAIT_OK(client.rename(Rename{to, aside, false}, lock));
  Result<RenameReply> moved = DFS_AWAIT(trees::move(client, Rename{from, to, false}, lock));
  if (moved) {
    const Result<RemoveReply> removed = DFS_AWAIT(trees::remove(client, Remove{aside, true}, lock));
    if (removed || is_retryable(removed.code())) co_return Result<void>();
    moved = removed.error();
    (void)DFS_AWAIT(trees::move(client, Rename{to, from, false}, lock));
  }
  const Result<RenameReply> back = DFS_AWAIT(client.rename(Rename{aside, to, false}, lock));
  if (!back) moved.error().text += "; what was at " + to + " is now " + aside;
  co_return moved.error();
}

Task<Result<void>> discard(Client& client, std::string path, LockOptions lock) {
  const Result<RemoveReply> removed = DFS_AWAIT(trees::remove(client, Remove{path, true}, lock));
  if (removed || removed.code() == Code::not_found) co_return Result<void>();
  if (removed.code() != Code::denied) co_return removed.error();
  DFS_AWAIT_VALUE(path, real_place_at(client, path, Moment()));
  for (bool again = true; again;) {
    DFS_AWAIT_VALUE(again, open_directories(client, path));
  }
  DFS_AWAIT_OK(trees::remove(client, Remove{path, true}, lock));
  co_return Result<void>();
}

Task<Result<void>> check_may_discard(Client& client, std::string path, uint32_t uid) {
  if (client.is_administrator()) co_return Result<void>();
  DFS_AWAIT_VALUE(TreeWalk walk, walk_from(client, path));
  std::vector<uint32_t> owners;  // of the directories on the way down
  while (true) {
    DFS_AWAIT_VALUE(const std::optional<WalkedEntry> entry, walk.next());
    if (!entry) co_return Result<void>();
    owners.resize(entry->depth);
    // Only a directory with entries needs the right, so its last entry asks for it.
    if (entry->last && !owners.empty() && owners.back() != uid) {
      DFS_AWAIT_OK(check_may_write(client, parent_path(entry->path)));
    }
    owners.push_back(entry->info.uid);
  }
}

}  // namespace dfs::trees
