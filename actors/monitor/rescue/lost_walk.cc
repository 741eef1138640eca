#include "actors/monitor/rescue/lost_walk.h"

#include <map>

#include "actors/accounts/machine/rows.h"
#include "actors/monitor/buckets/key_versions.h"
#include "actors/monitor/history/former_content.h"
#include "actors/monitor/retrieval/strangers.h"
#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/rows/past_rows.h"
#include "actors/monitor/tree/former_homes.h"
#include "actors/replica/section.h"
#include "messages/doors/access_keys.h"

namespace dfs::rescue {

namespace {

constexpr size_t kDirectoriesAtOnce = 1024;
constexpr size_t kObjectRowsAtOnce = 16'384;
constexpr size_t kWalkedPathMax = 1 << 16;  // a damaged table may have a cycle

using RawRows = std::vector<std::pair<std::string, std::string>>;

Result<RawRows> rows_after(Rows& rows, const std::string& prefix, const std::string& after,
                           size_t limit) {
  RawRows found;
  DFS_CHECK(rows.scan(after.empty() ? prefix : after + '\0', after_prefix(prefix),
                      [&](std::string_view key, std::string_view value) {
                        found.emplace_back(key, value);
                        return found.size() < limit;
                      }));
  return found;
}

// A very deep file keeps only its name.
std::string short_path(std::string path) {
  return bad_path(path) == nullptr ? path : "/" + path.substr(path.rfind('/') + 1, kNameBytesMax);
}

ChangedFile broken_file(const std::string& path, Ino ino) {
  return {.file = {.content = {ino, kAnyContent}, .path = short_path(path)}, .is_broken = true};
}

Result<std::map<Ino, std::string>> paths_of_buckets(Rows& rows) {
  DFS_VALUE(const auto all, rows.first_keys(std::string(1, keys::kBucket), SIZE_MAX));
  std::map<Ino, std::string> paths;
  for (const std::string& key : all) {
    const std::string path = key.substr(1, key.size() - 2);
    if (const Result<Found> bucket = find(rows, path, superuser())) paths[bucket->ino] = path;
  }
  return paths;
}

// Nothing if the snapshot lacks the file. An inode knows its name only in a cluster with mounts.
Result<std::optional<std::string>> path_in_snapshot(
    Rows& now, const std::pair<const LogIndex, std::string>& snapshot, Ino ino, InodeRow inode) {
  PastRows then(now.table(), Moment{snapshot.first, 0}, UINT64_MAX - 1);
  const bool may_be_anywhere = inode.links > 1;
  std::string path;
  while (ino != kRootIno && path.size() < kWalkedPathMax) {
    const auto is_another = [&](std::string_view key, std::string_view value) {
      const Result<EntryRow> entry = decode<EntryRow>(value);
      if (entry && entry->ino == ino) inode.name = key.substr(keys::entries(inode.parent).size());
      return inode.name.empty();
    };
    const std::string entries = keys::entries(inode.parent);
    if (inode.name.empty()) DFS_CHECK(then.scan(entries, after_prefix(entries), is_another));
    DFS_VALUE(auto directory, then.get<InodeRow>(keys::inode(inode.parent)));
    if (inode.name.empty() || !directory) return std::optional<std::string>();
    path.insert(0, "/" + inode.name);
    ino = inode.parent;
    inode = std::move(*directory);
  }
  return may_be_anywhere || is_within(path, snapshot.second) ? std::optional(path) : std::nullopt;
}

}  // namespace

Result<std::vector<ChangedFile>> LostWalk::next(Table& table) {
  Rows rows(table);
  std::vector<ChangedFile> found;
  if (way_.empty()) {
    DFS_CHECK(has_all_versions_ ? walk_snapshots(rows, found) : walk_versions(rows, found));
  }
  for (size_t step = 0; step < kDirectoriesAtOnce && !way_.empty(); ++step) {
    if (found.size() < kRescueBatchMax) DFS_CHECK(walk_tree(rows, found));
  }
  return found;
}

// Up to the next directory.
Result<void> LostWalk::walk_tree(Rows& rows, std::vector<ChangedFile>& found) {
  const std::string prefix = keys::entries(way_.back().ino);
  const size_t limit = std::min<size_t>(kRescueBatchMax - found.size(), 32);
  DFS_VALUE(const RawRows entries, rows_after(rows, prefix, way_.back().after, limit));
  for (const auto& [key, value] : entries) {
    way_.back().after = key;
    std::string path = path_ + "/" + key.substr(prefix.size());
    const Result<EntryRow> entry = decode<EntryRow>(value);
    if (entry && entry->type == FileType::directory && path.size() < kWalkedPathMax) {
      path_ = std::move(path);
      way_.push_back({entry->ino, path_.size()});
      return {};
    }
    Result<InodeRow> inode =
        entry ? rows.require<InodeRow>(keys::inode(entry->ino)) : entry.error();
    if (inode) {
      DFS_CHECK(consider(rows, std::move(path), entry->ino, std::move(*inode), found));
    } else {
      found.push_back(broken_file(path, entry ? entry->ino : 0));
    }
  }
  if (entries.size() == limit) return {};
  way_.pop_back();
  if (!way_.empty()) path_.resize(way_.back().path_bytes);
  return {};
}

Result<void> LostWalk::walk_versions(Rows& rows, std::vector<ChangedFile>& found) {
  const std::string prefix(1, keys::kKeyVersion);
  DFS_VALUE(const RawRows versions, rows_after(rows, prefix, version_after_, kRescueBatchMax));
  has_all_versions_ = versions.size() < kRescueBatchMax;
  if (has_all_versions_) DFS_CHECK(load_snapshots(rows));
  std::map<Ino, std::string> buckets;
  for (const auto& [key, value] : versions) {
    version_after_ = key;
    Result<RecordedVersion> version = recorded_version(key, value);
    if (!version || version->ino == 0 || version->file.last_change() <= fork_) continue;
    if (buckets.empty()) {
      DFS_VALUE(buckets, paths_of_buckets(rows));
    }
    DFS_CHECK(consider(rows, buckets[version->bucket] + "/" + version->key, version->ino,
                       std::move(version->file), found));
  }
  return {};
}

Result<void> LostWalk::load_snapshots(Rows& rows) {
  const std::string prefix(1, keys::kSnapshot);
  DFS_VALUE(const RawRows all, rows_after(rows, prefix, keys::snapshot(fork_), SIZE_MAX));
  for (const auto& [key, value] : all) {
    const Result<SnapshotRow> snapshot = decode<SnapshotRow>(value);
    if (snapshot && !snapshot->deleted) snapshots_[read_u64(key, 1)] = snapshot->path;
  }
  has_ended_ = snapshots_.empty();
  return {};
}

// One pass over the former versions costs less than a walk through each snapshot.
Result<void> LostWalk::walk_snapshots(Rows& rows, std::vector<ChangedFile>& found) {
  const std::string prefix{keys::kHistory, keys::kInode};
  DFS_VALUE(const RawRows formers, rows_after(rows, prefix, former_after_, kRescueBatchMax));
  has_ended_ = formers.size() < kRescueBatchMax;
  for (const auto& [key, value] : formers) {
    former_after_ = key;
    const Result<HistoryRow> former = decode<HistoryRow>(value);
    Result<InodeRow> version = former ? version_in(*former) : former.error();
    if (!version || version->last_change() <= fork_ || version->content_forgotten ||
        version->type == FileType::directory) {
      continue;
    }
    const Ino ino = read_u64(key, prefix.size());
    const LogIndex ended = read_u64(key, key.size() - sizeof(LogIndex));
    for (auto at = snapshots_.lower_bound(version->since);
         at != snapshots_.end() && at->first < ended; ++at) {
      DFS_VALUE(std::optional<std::string> path, path_in_snapshot(rows, *at, ino, *version));
      if (!path) continue;
      DFS_CHECK(consider(rows, std::move(*path), ino, std::move(*version), found));
      break;
    }
  }
  return {};
}

Result<void> LostWalk::consider(Rows& rows, std::string path, Ino ino, InodeRow inode,
                                std::vector<ChangedFile>& found) const {
  const bool is_in_tree = !way_.empty();
  const bool is_link = inode.type == FileType::link;
  if (inode.last_change() <= fork_ || (inode.type != FileType::file && !is_link)) return {};
  DFS_VALUE(const retrieval::IdHolder owner, retrieval::holder_of(rows, false, inode.uid));
  LostFile file{content_mark(ino, inode),
                short_path(std::move(path)),
                inode.type,
                inode.mode,
                inode.size,
                inode.modified_ns(),
                is_link ? inode.content : Blob(),
                inode.key_check,
                inode.uid,
                owner.name,
                owner.created_ms};
  if (const auto xattrs = rows.get<XattrRow>(keys::xattrs(ino)); is_in_tree && xattrs && *xattrs)
    file.xattrs = (*xattrs)->xattrs;
  found.push_back({std::move(file), std::move(inode)});
  return {};
}

// The tickets of an access key leave no trace in its row.
Result<std::vector<LostSession>> sessions_since(Table& table, uint64_t first, int64_t since_ms,
                                                int64_t now_ms) {
  std::vector<LostSession> found;
  const auto visit = [&](std::string_view key, std::string_view value) {
    const Result<lock::SessionRow> row = decode<lock::SessionRow>(value);
    if (row && row->expires_ms > now_ms &&
        (row->issued_ms >= since_ms || !row->access_key.empty())) {
      const int64_t expires_ms = row->share.empty() ? row->expires_ms : kNoEndMs;
      found.push_back({read_u64(key, 1), row->user, row->began_ms, row->issued_ms, expires_ms});
    }
    return found.size() < kRescueBatchMax;
  };
  const std::string end = after_prefix(std::string(1, lock::keys::kSession));
  DFS_CHECK(Section(table, kLockRows).scan(lock::keys::session(first), end, visit));
  return found;
}

Result<LostObjects> objects_since(Table& table, ObjectId first, int64_t since_ms) {
  LostObjects page;
  size_t seen = 0;
  const auto visit = [&](std::string_view key, std::string_view value) {
    const ObjectId id = read_u64(key, 1);
    if (++seen > kObjectRowsAtOnce || page.found.size() == kRescueBatchMax) {
      page.next = id;
      return false;
    }
    const Result<ObjectRow> row = decode<ObjectRow>(value);
    if (row && row->created_ms >= since_ms && !row->groups.empty()) {
      const auto groups = row->layout(id).all_groups();
      page.found.push_back({{id, row->size, row->crc32c}, {groups.begin(), groups.end()}});
    }
    return true;
  };
  DFS_CHECK(table.scan(keys::object(first), keys::object(kSmallObjectBit), visit));
  return page;
}

}  // namespace dfs::rescue
