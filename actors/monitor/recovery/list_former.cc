// Former content is in the history rows of inodes. The files of a removed directory get there only
// when they are pruned. So a listing goes through those first, and names them as history will.
#include <map>

#include "actors/monitor/content/table_objects.h"
#include "actors/monitor/history/former_content.h"
#include "actors/monitor/recovery/holdings.h"
#include "actors/monitor/rows/past_rows.h"
#include "actors/monitor/tree/names.h"

namespace dfs {

namespace {

constexpr size_t kFormerRowsRead = 512;      // for one page
constexpr size_t kFormerObjectsMax = 16384;  // likewise
constexpr size_t kFormerDepthMax = 8192;
constexpr size_t kEntriesSearched = 65536;  // for the name of one inode

// A version of a file that has ended.
struct EndedFile {
  Ino ino = 0;
  LogIndex ended = 0;
  InodeRow inode;

  std::string row() const { return keys::history(keys::inode(ino), ended); }
};

class FormerFiles {
 public:
  explicit FormerFiles(Rows& rows) : rows_(rows) {}

  // Of a row of an inode, or of its history. Nothing if it is no former content.
  Result<std::optional<EndedFile>> in(const std::string& key, std::string_view value) {
    EndedFile file;
    if (key[0] == keys::kInode) {
      file.ino = read_u64(key, 1);
      DFS_VALUE(file.inode, decode<InodeRow>(value));
      if (file.inode.slices.empty()) return std::optional<EndedFile>();
      DFS_VALUE(file.ended, removal_of(file.inode.parent));
    } else {
      file.ino = read_u64(key, 2);
      file.ended = read_u64(key, key.size() - sizeof(LogIndex));
      DFS_VALUE(const HistoryRow row, decode<HistoryRow>(value));
      DFS_VALUE(file.inode, version_in(row));
    }
    if (file.ended == 0 || file.inode.slices.empty()) return std::optional<EndedFile>();
    return std::optional(std::move(file));
  }

  Result<std::optional<EndedFile>> at(const std::string& row) {
    const std::string sample = EndedFile().row();
    if (row.size() != sample.size() || !row.starts_with(sample.substr(0, 2))) {
      return Error{Code::invalid, "that is no row of former content"};
    }
    for (const std::string& key : {row, keys::row_of_history(row)}) {
      std::optional<std::string> found;
      DFS_CHECK(rows_.scan(key, key + '\0', [&](auto, std::string_view value) {
        found = value;
        return false;
      }));
      if (found) return in(key, *found);
    }
    return std::optional<EndedFile>();
  }

  // When the directory, or one above it, was removed; 0: it was not.
  Result<LogIndex> removal_of(Ino directory) {
    if (const auto known = removals_.find(directory); known != removals_.end()) {
      return known->second;
    }
    Ino at = directory;
    for (size_t depth = 0; at != 0 && at != kRootIno && depth < kFormerDepthMax; ++depth) {
      DFS_VALUE(const auto orphan, rows_.get<OrphanRow>(keys::orphan(at)));
      if (orphan) return removals_[directory] = orphan->ended;
      DFS_VALUE(const auto inode, rows_.get<InodeRow>(keys::inode(at)));
      at = inode ? inode->parent : 0;
    }
    return removals_[directory] = 0;
  }

 private:
  Rows& rows_;
  std::map<Ino, LogIndex> removals_;
};

Result<std::optional<LogIndex>> snapshot_of(Pins& pins, const EndedFile& file) {
  return pins.needed_by(file.row(), HistoryRow{0, Blob{encode_row(file.inode)}});
}

// A directory may keep content for longer than history keeps the directories above it. Their
// present rows are the best guess then.
class FormerWay {
 public:
  FormerWay(Rows& now, LogIndex moment, LogIndex last)
      : now_(now), then_(now.table(), Moment{moment}, last) {}

  Result<bool> is_below(const EndedFile& file, Ino top) {
    if (file.ino == top || has_several_names(file.inode)) return true;
    Ino at = file.inode.parent;
    for (size_t depth = 0; at != top && at > kRootIno && depth < kFormerDepthMax; ++depth) {
      DFS_VALUE(const InodeRow above, directory(at));
      at = above.parent;
    }
    return at == top;
  }

  Result<std::string> path_of(const EndedFile& file, size_t& reads) {
    std::string path;
    InodeRow inode = file.inode;
    for (Ino at = file.ino; at > kRootIno && path.size() < kDeepPathBytesMax;) {
      DFS_VALUE(const std::string name, name_of(at, inode, reads));
      path.insert(0, "/" + name);
      at = inode.parent;
      DFS_VALUE(inode, directory(at));
    }
    return path;
  }

 private:
  Result<InodeRow> directory(Ino ino) {
    DFS_VALUE(auto row, then_.get<InodeRow>(keys::inode(ino)));
    if (!row) {
      DFS_VALUE(row, now_.get<InodeRow>(keys::inode(ino)));
    }
    return row.value_or(InodeRow());
  }

  Result<std::string> name_of(Ino ino, const InodeRow& inode, size_t& reads) {
    ++reads;
    if (!inode.name.empty()) return inode.name;
    const std::string prefix = keys::entries(inode.parent);
    for (Rows* const rows : {static_cast<Rows*>(&then_), &now_}) {
      std::string name;
      size_t searched = 0;
      DFS_CHECK(rows->scan(prefix, after_prefix(prefix), [&](std::string_view key, auto value) {
        const Result<EntryRow> entry = decode<EntryRow>(value);
        if (entry && entry->ino == ino) name = key.substr(prefix.size());
        return name.empty() && ++searched < kEntriesSearched;
      }));
      reads += searched;
      if (!name.empty()) return name;
    }
    return "(inode " + std::to_string(ino) + ")";
  }

  Rows& now_;
  PastRows then_;
};

Result<FormerFile> with_own_objects(Rows& rows, const EndedFile& file) {
  std::set<ObjectId> objects = objects_in(file.inode.slices);
  DFS_VALUE(const auto present, rows.get<InodeRow>(keys::inode(file.ino)));
  if (present && present->since >= file.ended) {
    for (const Slice& slice : present->slices) objects.erase(slice.object);
  }
  return FormerFile{Blob{file.row()}, {objects.begin(), objects.end()}};
}

}  // namespace

Result<FormerList> name_former(Rows& rows, LogIndex last, const std::string& row, size_t& reads) {
  DFS_VALUE(const std::optional<EndedFile> file, FormerFiles(rows).at(row));
  if (!file) return FormerList();
  DFS_VALUE(FormerFile named, with_own_objects(rows, *file));
  Pins pins(rows);
  DFS_CHECK(pins.load());
  DFS_VALUE(const std::optional<LogIndex> snapshot, snapshot_of(pins, *file));
  if (snapshot) {
    DFS_VALUE(SnapshotRow keeper, rows.require<SnapshotRow>(keys::snapshot(*snapshot)));
    named.snapshot = std::move(keeper.name);
  }
  DFS_VALUE(named.path,
            FormerWay(rows, snapshot.value_or(file->ended - 1), last).path_of(*file, reads));
  named.version = file->inode.version;
  return FormerList{{std::move(named)}};
}

Result<std::string> search_path_of(Rows& rows, LogIndex last, Ino ino, size_t& reads) {
  DFS_VALUE(const auto inode, rows.get<InodeRow>(keys::inode(ino)));
  return FormerWay(rows, last, last).path_of({ino, 0, inode.value_or(InodeRow())}, reads);
}

Result<bool> is_in_removed_tree(Rows& rows, Ino directory) {
  DFS_VALUE(const LogIndex removal, FormerFiles(rows).removal_of(directory));
  return removal != 0;
}

Result<FormerList> list_former(Rows& rows, LogIndex last, const ListFormer& request) {
  size_t reads = 0;
  if (!request.named.bytes.empty()) return name_former(rows, last, request.named.bytes, reads);
  const std::string inodes(1, keys::kInode);
  const std::string history = keys::kHistory + inodes;
  const std::string orphans(1, keys::kOrphan);
  std::string from = request.from.bytes.empty() ? inodes : request.from.bytes;
  bool any_removed = false;
  DFS_CHECK(rows.scan(orphans, after_prefix(orphans), [&](auto, auto) {
    any_removed = true;
    return false;
  }));
  if (from.starts_with(inodes) && !any_removed) from = history;
  const std::string& prefix = from.starts_with(inodes) ? inodes : history;
  if (!from.starts_with(prefix)) return Error{Code::invalid, "no listing goes on at that row"};
  std::vector<std::pair<std::string, std::string>> found;
  DFS_CHECK(rows.scan(from, after_prefix(prefix), [&](auto key, auto value) {
    found.emplace_back(key, value);
    return found.size() < kFormerRowsRead;
  }));
  FormerList list;
  FormerFiles files(rows);
  size_t objects = 0;
  for (const auto& [key, value] : found) {
    list.next.bytes = key + '\0';
    DFS_VALUE(const std::optional<EndedFile> file, files.in(key, value));
    if (!file) continue;
    if (request.below != kRootIno) {
      DFS_VALUE(const bool is_below,
                FormerWay(rows, file->ended - 1, last).is_below(*file, request.below));
      if (!is_below) continue;
    }
    DFS_VALUE(FormerFile former, with_own_objects(rows, *file));
    objects += former.objects.size();
    if (!former.objects.empty()) list.files.push_back(std::move(former));
    if (objects >= kFormerObjectsMax) return list;
  }
  if (found.size() < kFormerRowsRead) list.next.bytes = prefix == inodes ? history : "";
  return list;
}

Result<bool> is_kept_by_snapshot(Rows& rows, Pins& pins, const std::string& row) {
  const Result<std::optional<EndedFile>> file = FormerFiles(rows).at(row);
  if (!file && file.code() != Code::invalid) return file.error();
  if (!file || !*file) return false;
  DFS_VALUE(const std::optional<LogIndex> snapshot, snapshot_of(pins, **file));
  return snapshot.has_value();
}

}  // namespace dfs
