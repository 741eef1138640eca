#include "actors/mount/snapshot_finder.h"

#include <algorithm>

namespace dfs::mount {

namespace {

// `ls -l` walks into the snapshot again for each file. One answer serves many of these walks.
constexpr Duration kFoundLasts = std::chrono::milliseconds(10);
constexpr size_t kRecentFindsMax = 256;

}  // namespace

Duration SnapshotFinder::names_last() const {
  return std::min<Duration>(common_.settings.attributes_last, std::chrono::seconds(1));
}

Task<Result<SnapshotsFound>> SnapshotFinder::find(Who who, FindSnapshots request) {
  request.root = system_.root();
  request.as = who.as;
  const std::string key = encode(request) + std::to_string(who.pid);
  if (const auto known = recent_.find(key); known != recent_.end()) {
    if (common_.bus.now() < known->second.until) co_return known->second.found;
  }
  const bool is_root = who.as.named && who.as.uid == 0;
  if (who.as.named && !is_root) request.as.groups = common_.kernel.groups_of(who.pid);
  DFS_AWAIT_VALUE(SnapshotsFound found, ask_heads(request));
  // An NFS server must see at once that a directory above has been opened.
  const bool is_for_server = is_root && common_.settings.is_exact() && !found.snapshots.empty() &&
                             !found.snapshots.back().open_way;
  const bool is_short = request.probes || request.names_one();
  recent_.forget(key);
  if (is_short && !found.none && !is_for_server) {
    if (recent_.size() == kRecentFindsMax) recent_.erase(recent_.oldest());
    recent_.add(key, {common_.bus.now() + kFoundLasts, found});
  }
  co_return found;
}

// A directory that is still in the queue of write-back is in no snapshot.
Task<Result<SnapshotsFound>> SnapshotFinder::ask_heads(FindSnapshots request) {
  SnapshotsFound all;
  all.none = true;
  do {
    Result<SnapshotsFound> page = DFS_AWAIT(common_.session.ask(request));
    if (!page && (is_stale(page.error()) || page.code() == Code::bad_name)) break;
    if (!page) co_return page;
    if (page->path != all.path && request.after != 0) co_return posix_error(ESTALE);
    all.path = std::move(page->path);
    all.none = all.none && page->none;
    std::ranges::move(page->snapshots, std::back_inserter(all.snapshots));
    std::ranges::move(page->closed, std::back_inserter(all.closed));
    request.after = page->next;
  } while (request.after != 0 && (all.none || !request.probes));
  co_return all;
}

}  // namespace dfs::mount
