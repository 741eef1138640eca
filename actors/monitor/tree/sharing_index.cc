#include "actors/monitor/tree/sharing_index.h"

#include "actors/monitor/tree/names.h"
#include "actors/monitor/tree/operations.h"

namespace dfs {

namespace {

// Files have their content in their rows, so a batch also ends after so many bytes.
constexpr size_t kBacklogBytesMax = 4 << 20;

struct SharedCountRow {
  static constexpr bool kVersioned = false;
  uint64_t inodes = 0;  // of one directory, for one grantee
  DFS_FIELDS(inodes)
};

struct SharingBacklogRow {
  static constexpr bool kVersioned = false;
  Ino after = 0;  // the inodes up to this one are in the index
  Ino last = 0;   // later ones got into it when they were made
  DFS_FIELDS(after, last)
};

Grantee grantee_key(char kind, uint32_t id) {
  Grantee key(1, kind);
  append_u32(key, id);
  return key;
}

std::string key_with_ino(std::string key, Ino ino) {
  append_u64(key, ino);
  return key;
}

std::string shared_count_key(const Grantee& grantee, Ino directory) {
  return key_with_ino("share-count/" + grantee, directory);
}

Grantees named_with(const SharedInode& inode, uint32_t rights) {
  Grantees named;
  for (const AclEntry& entry : inode.acl) {
    if (entry.tag == AclTag::mask) rights &= entry.rights;
  }
  for (const AclEntry& entry : inode.acl) {
    if ((entry.rights & rights) == 0) continue;
    if (entry.tag == AclTag::user) named.insert(grantee_key('u', entry.id));
    if (entry.tag == AclTag::group) named.insert(grantee_key('g', entry.id));
  }
  return named;
}

// The changes of one command. Each step looks at the rows first, so the backlog may repeat it.
class SharingUpdate {
 public:
  explicit SharingUpdate(VersionedRows& rows) : rows_(rows) {}

  Result<void> add(const SharingChange& change) {
    const auto& [ino, before, now] = change;
    const Grantees had = shared_with(before);
    const Grantees has = shared_with(now);
    const bool moved = before.parent != now.parent;
    for (const Grantee& each : had) {
      if (moved || !has.contains(each)) DFS_CHECK(set_listed(each, before.parent, ino, false));
    }
    for (const Grantee& each : has) {
      if (moved || !had.contains(each)) DFS_CHECK(set_listed(each, now.parent, ino, true));
    }
    // A new directory gets its marks from its entries. A removed one loses them with its entries.
    if (before.parent == 0 || now.parent == 0) return {};
    const Grantees read = readers_of(ino, before);
    const Grantees reads = readers_of(ino, now);
    for (const Grantees* readers : {&read, &reads}) {
      for (const Grantee& each : *readers) {
        if (read.contains(each) != reads.contains(each)) touched_.emplace(each, ino);
      }
    }
    return {};
  }

  Result<void> finish() {
    for (const auto& [grantee, directory] : touched_) DFS_CHECK(set_mark(grantee, directory));
    // A reader needs the path of each inode.
    return has_added_ ? require_name_index(rows_) : Result<void>();
  }

 private:
  Result<void> set_listed(const Grantee& grantee, Ino directory, Ino ino, bool listed) {
    const std::string key = key_with_ino(keys::shared_inodes(grantee, directory), ino);
    DFS_VALUE(const auto row, rows_.get<MarkRow>(key));
    if (row.has_value() == listed) return {};
    const std::string count_key = shared_count_key(grantee, directory);
    DFS_VALUE(const auto counted, rows_.get<SharedCountRow>(count_key));
    const uint64_t former = counted ? counted->inodes : 0;
    listed ? rows_.put(key, MarkRow()) : rows_.erase<MarkRow>(key);
    if (listed || former > 1) {
      rows_.put(count_key, SharedCountRow{listed ? former + 1 : former - 1});
    } else {
      rows_.erase<SharedCountRow>(count_key);
    }
    has_added_ = has_added_ || listed;
    touched_.emplace(grantee, directory);
    return {};
  }

  Result<void> set_mark(const Grantee& grantee, Ino directory) {
    const std::string key = key_with_ino(keys::sharing_marks(grantee), directory);
    DFS_VALUE(const auto counted, rows_.get<SharedCountRow>(shared_count_key(grantee, directory)));
    bool marked = counted.has_value();
    if (marked) {
      DFS_VALUE(const auto inode, rows_.get<SharedInode>(keys::inode(directory)));
      marked = inode && !readers_of(directory, *inode).contains(grantee);
    }
    marked ? rows_.put(key, MarkRow()) : rows_.erase<MarkRow>(key);
    return {};
  }

  VersionedRows& rows_;
  std::set<std::pair<Grantee, Ino>> touched_;  // directories whose mark may change
  bool has_added_ = false;
};

}  // namespace

namespace keys {

std::string shared_inodes(const Grantee& grantee, Ino directory) {
  return key_with_ino("share-inode/" + grantee, directory);
}

std::string sharing_marks(const Grantee& grantee) {
  return "share-mark/" + grantee;
}

std::string sharing_backlog() {
  return "share-backlog";
}

}  // namespace keys

Grantees grantees_of(const Requester& who) {
  Grantees all{grantee_key('u', who.uid), grantee_key('g', who.gid)};
  for (const uint32_t gid : who.groups) all.insert(grantee_key('g', gid));
  return all;
}

Grantees shared_with(const SharedInode& inode) {
  if (inode.parent == 0 || inode.links == 0) return {};
  Grantees named = named_with(inode, kMayRead | kMayWrite);
  named.erase(grantee_key('u', inode.uid));
  return named;
}

Grantees readers_of(Ino ino, const SharedInode& directory) {
  if (ino == kRootIno) return {};  // no list of shares has the root
  Grantees readers = named_with(directory, kMayRead);
  readers.insert(grantee_key('u', directory.uid));
  return readers;
}

bool concerns_sharing(const SharingChange& change) {
  const auto& [ino, before, now] = change;
  const bool has_list = !before.acl.empty() || !now.acl.empty();
  const bool has_new_owner = before.parent != 0 && now.parent != 0 && before.uid != now.uid;
  return ino != kRootIno && (has_list || has_new_owner);
}

Result<void> update_sharing_index(VersionedRows& rows, const std::vector<SharingChange>& changes) {
  SharingUpdate update(rows);
  for (const SharingChange& change : changes) DFS_CHECK(update.add(change));
  return update.finish();
}

Result<void> begin_sharing_index(VersionedRows& rows) {
  DFS_VALUE(const auto tree, rows.get<TreeRow>(keys::tree()));
  if (tree && tree->last_ino > kRootIno) {
    rows.put(keys::sharing_backlog(), SharingBacklogRow{kRootIno, tree->last_ino});
  }
  return {};
}

Result<Pruned> index_sharing(VersionedRows& rows, const IndexSharing& request) {
  DFS_VALUE(auto backlog, rows.get<SharingBacklogRow>(keys::sharing_backlog()));
  if (!backlog) return Pruned{};
  std::vector<SharingChange> changes;
  Result<void> noted;
  Pruned done;
  size_t bytes = 0;
  const auto take = [&](std::string_view key, std::string_view value) {
    done.more = done.rows >= request.limit || bytes >= kBacklogBytesMax;
    if (done.more) return false;
    backlog->after = read_u64(key, 1);
    ++done.rows;
    bytes += value.size();
    Result<SharedInode> inode = decode<SharedInode>(value);
    if (!inode) {
      noted = inode.error();
      return false;
    }
    SharingChange change{backlog->after, {}, std::move(*inode)};
    if (concerns_sharing(change)) changes.push_back(std::move(change));
    return true;
  };
  DFS_CHECK(rows.scan(keys::inode(backlog->after + 1), keys::inode(backlog->last + 1), take));
  DFS_CHECK(noted);
  DFS_CHECK(update_sharing_index(rows, changes));
  if (done.more) {
    rows.put(keys::sharing_backlog(), *backlog);
  } else {
    rows.erase<SharingBacklogRow>(keys::sharing_backlog());
  }
  return done;
}

}  // namespace dfs
