#include "actors/monitor/retrieval/point_walk.h"

#include <deque>

#include "actors/monitor/retrieval/fates.h"
#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/tree/bucket_rows.h"

namespace dfs::retrieval {

namespace {

constexpr size_t kPageMemoryBytes = 16 << 20;
constexpr uint64_t kPageFileBytes = 1 << 30;
constexpr size_t kWalkedPathBytesMax = 32 << 10;

class PointWalk {
 public:
  PointWalk(Table& point, const OrderRow& order)
      : rows_(point), order_(order), top_(order.view.path) {}

  Result<std::vector<RetrievedItem>> run() {
    RetrievalCursor at = order_.cursor;
    if (at.phase == RetrievalPhase::tree && at.path != top_) {
      DFS_CHECK(at.path.empty() ? begin_tree() : resume_tree(at.path));
      DFS_CHECK(walk_tree());
      return std::move(items_);
    }
    if (at.phase == RetrievalPhase::tree) {
      items_.push_back({RetrievedKind::publish});
      at = {RetrievalPhase::buckets};
    }
    DFS_CHECK(walk_buckets(at));
    if (items_.empty() && at.phase == RetrievalPhase::buckets) {
      DFS_CHECK(walk_buckets({RetrievalPhase::versions}));
    }
    return std::move(items_);
  }

 private:
  struct OpenDirectory {
    Ino ino = 0;
    std::string path;
    std::string after = {};
  };

  // The cursor cannot stand behind `enter`.
  bool is_full() const {
    return (items_.size() >= kPageItemsMax || memory_ >= kPageMemoryBytes ||
            content_ >= kPageFileBytes) &&
           items_.back().kind != RetrievedKind::enter;
  }

  void add(RetrievedItem item, const std::optional<Found>& file) {
    if (file) {
      item.ino = file->ino;
      item.inode.bytes = encode_row(file->inode);
      content_ += data_bytes(file->inode.slices);
    }
    memory_ += encode(item).size();
    items_.push_back(std::move(item));
  }

  Result<void> add_name(RetrievedKind kind, const std::string& path, Ino ino) {
    RetrievedItem item{kind, path};
    DFS_VALUE(InodeRow inode, rows_.require<InodeRow>(keys::inode(ino)));
    if (kind == RetrievedKind::leave) {
      DFS_VALUE(const auto quota, rows_.table().get(keys::quota_of_directory(ino)));
      item.row.bytes = quota.value_or("");
    } else {
      DFS_VALUE(const auto row, rows_.get<XattrRow>(keys::xattrs(ino)));
      if (row) item.xattrs = row->xattrs;
    }
    add(std::move(item), Found{ino, std::move(inode)});
    return {};
  }

  Result<void> visit(const std::string& path, Ino ino, FileType type) {
    if (path.size() > kWalkedPathBytesMax) {
      add({.path = path, .missed = "its path is longer than 32 KiB"}, {});
      return {};
    }
    if (type != FileType::directory) return add_name(RetrievedKind::file, path, ino);
    open_.push_back({ino, path});
    return add_name(RetrievedKind::enter, path, ino);
  }

  // Without the root. Another target has directories of its own.
  std::vector<std::string> paths_above() const {
    std::vector<std::string> paths;
    for (size_t end = 1; order_.is_in_place() && end < top_.size(); ++end) {
      if (top_[end] == '/') paths.push_back(top_.substr(0, end));
    }
    return paths;
  }

  Result<void> begin_tree() {
    for (const std::string& path : paths_above()) {
      DFS_VALUE(const Found above, find(rows_, path, superuser()));
      DFS_CHECK(add_name(RetrievedKind::enter, path, above.ino));
    }
    DFS_VALUE(const Found top, find(rows_, top_, superuser()));
    return visit(top_, top.ino, top.inode.type);
  }

  Result<void> resume_tree(const std::string& done) {
    DFS_VALUE(const Found top, find(rows_, top_, superuser()));
    Ino ino = top.ino;
    for (std::string path = top_; path != done;) {
      const size_t begin = path_in(path, "").size();
      const std::string name = done.substr(begin, done.find('/', begin) - begin);
      open_.push_back({ino, path, name});
      DFS_VALUE(const EntryRow entry, rows_.require<EntryRow>(keys::entry(ino, name)));
      ino = entry.ino;
      path = path_in(path, name);
    }
    return {};
  }

  Result<void> walk_tree() {
    while (!open_.empty() && !is_full()) {
      OpenDirectory& directory = open_.back();
      const std::string prefix = keys::entries(directory.ino);
      std::string row;
      const std::string from = prefix + directory.after + '\0';
      DFS_CHECK(rows_.scan(from, after_prefix(prefix), [&](auto key, auto value) {
        directory.after = key.substr(prefix.size());
        row = value;
        return false;
      }));
      if (row.empty()) {
        DFS_CHECK(add_name(RetrievedKind::leave, directory.path, directory.ino));
        open_.pop_back();
        continue;
      }
      DFS_VALUE(const EntryRow entry, decode<EntryRow>(row));
      DFS_CHECK(visit(path_in(directory.path, directory.after), entry.ino, entry.type));
    }
    return {};
  }

  Result<void> walk_buckets(const RetrievalCursor& at) {
    DFS_VALUE(auto found, rows_.first_keys(bucket_key(top_ == "/" ? "" : top_), SIZE_MAX));
    for (const std::string& path : paths_above()) found.push_back(bucket_key(path));
    std::ranges::sort(found);
    for (const std::string& key : found) {
      if (key < bucket_key(at.path) || is_full()) continue;
      DFS_VALUE(auto row, rows_.get<BucketRow>(key));
      if (!row) continue;
      const std::string path = key.substr(1, key.size() - 2);
      DFS_VALUE(const Bucket bucket, find_bucket(rows_, path, superuser()));
      if (at.phase == RetrievalPhase::versions) {
        DFS_CHECK(walk_keys(bucket, path == at.path ? at : RetrievalCursor()));
      } else if (path != at.path) {
        DFS_VALUE(row->rules_belong, obeys_lifecycle(rows_, path, *row));
        add({.kind = RetrievedKind::bucket, .path = path, .row = {encode_row(*row)}}, bucket);
      }
    }
    return {};
  }

  Result<void> walk_keys(const Bucket& bucket, const RetrievalCursor& at) {
    if (!stays_bucket(order_, bucket.path)) return {};
    const std::string prefix = top_.substr(std::min(top_.size(), bucket.path.size() + 1));
    for (std::string from = std::max(prefix, at.key); !is_full();) {
      DFS_VALUE(const std::string key, next_versioned_key(rows_, bucket, from));
      if (key.empty() || !key.starts_with(prefix)) break;
      if (is_within(path_in(bucket.path, key), top_)) {
        DFS_CHECK(add_versions(bucket, key, key == at.key ? at.sequence : 0));
      }
      from = key + '\1';
    }
    return {};
  }

  // The oldest first, so that new ids keep the order.
  Result<void> add_versions(const Bucket& bucket, const std::string& key, uint64_t after) {
    DFS_VALUE(const KeyVersions all, KeyVersions::load(rows_, bucket, key, superuser()));
    if (!all.latest()) return {};
    std::deque<uint64_t> sequences;
    for (uint64_t next = UINT64_MAX;;) {
      DFS_VALUE(const auto one, all.recorded_up_to(next, 1));
      if (one.empty() || one.front().sequence <= after) break;
      sequences.push_front(one.front().sequence);
      if (sequences.size() > kPageItemsMax) sequences.pop_back();
      next = one.front().sequence - 1;
    }
    const KeyVersion& latest = *all.latest();
    const auto add_version = [&](const KeyVersion& each) {
      const RetrievedVersion version{key,
                                     each.id,
                                     each.sequence,
                                     each.metadata,
                                     each.lock,
                                     each.made_ms,
                                     each.sequence == latest.sequence};
      add({.kind = RetrievedKind::version, .path = bucket.path, .version = version}, each.file);
    };
    for (const uint64_t sequence : sequences) {
      DFS_VALUE(const auto one, all.recorded_up_to(sequence, 1));
      add_version(one.front());
      if (is_full()) return {};
    }
    // Without a row, its id would follow the new inode number.
    if (!latest.recorded && latest.file && latest.sequence > after) add_version(latest);
    return {};
  }

  Rows rows_;
  const OrderRow& order_;
  const std::string& top_;
  std::vector<OpenDirectory> open_;
  std::vector<RetrievedItem> items_;
  size_t memory_ = 0;
  uint64_t content_ = 0;
};

}  // namespace

Result<std::vector<RetrievedItem>> next_items(Table& point, const OrderRow& order) {
  return PointWalk(point, order).run();
}

}  // namespace dfs::retrieval
