// Lists the keys and versions of a bucket.
#include <algorithm>

#include "actors/monitor/buckets/key_page.h"
#include "actors/monitor/buckets/key_uploads.h"
#include "actors/monitor/buckets/key_versions.h"
#include "actors/monitor/buckets/operations.h"
#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/rows/read_ahead.h"

namespace dfs {

namespace {

constexpr size_t kRowsPerPageMax = 16'384;
constexpr size_t kEntriesPerScan = 256;

// Visits a tree in the order of whole keys. That order has "a-b" before "a/x", but the table has
// the entry "a" before "a-b". So the walk holds each directory back until it has passed such names.
class KeyWalk {
 public:
  KeyWalk(Rows& rows, const Bucket& bucket, const ListKeys& request, const Requester& who)
      : rows_(rows), bucket_(bucket), request_(request), who_(who), page_(request) {}

  Result<KeyList> run() {
    DFS_CHECK(descend("", bucket_));
    while (!levels_.empty() && !page_.has_ended()) DFS_CHECK(step());
    KeyList list = page_.take();
    DFS_CHECK(read_inodes_ahead(rows_, inos_));
    auto ino = inos_.begin();
    ChosenPools pools(rows_);
    for (KeyEntry& entry : list.entries) {
      if (entry.kind == KeyKind::prefix) continue;
      DFS_VALUE(InodeRow inode, rows_.require<InodeRow>(keys::inode(*ino)));
      DFS_VALUE(std::string pool, pools.of(inode, bucket_.path + "/" + entry.key));
      entry = entry_of(std::move(entry.key), {*ino++, std::move(inode)});
      entry.pool = std::move(pool);
    }
    return list;
  }

 private:
  struct Item {
    std::string key;  // of a directory with its slash
    EntryRow entry;
  };
  using Items = std::vector<Item>;

  // A directory that the walk is in. A path may have 2000 of them, too many for a recursion.
  struct Level {
    std::string base;  // the key of the directory
    Ino ino = 0;
    Items held;  // in both lists, the last item is the next one
    Items scanned = {};
    std::string next = base;
    bool more = true;
  };

  Result<void> descend(const std::string& base, const Found& directory) {
    const bool lists_names = request_.prefix.find('/', base.size()) == std::string::npos;
    DFS_CHECK(check_rights(who_, directory.inode, kMaySearch | (lists_names ? kMayRead : 0),
                           KeyName{bucket_.path, base}.path()));
    DFS_VALUE(Items held, directories_before_start(base, directory.ino));
    levels_.push_back({base, directory.ino, std::move(held)});
    return {};
  }

  Result<void> step() {
    auto& [base, ino, held, scanned, next, more] = levels_.back();
    if (scanned.empty() && more) {
      DFS_VALUE(scanned, scan(base, ino, next, more));
      std::reverse(scanned.begin(), scanned.end());
    }
    if (!held.empty() && (scanned.empty() || held.back().key < scanned.back().key)) {
      return visit(take_last(held));
    }
    scanned.empty() ? levels_.pop_back() : held.push_back(take_last(scanned));
    return {};
  }

  static Item take_last(Items& items) {
    Item item = std::move(items.back());
    items.pop_back();
    return item;
  }

  // A page that starts at "a-b" or "a/x" still has keys of the directory "a" to come.
  Result<Items> directories_before_start(const std::string& base, Ino directory) {
    Items held;
    if (!page_.from().starts_with(base)) return held;
    const std::string rest = page_.from().substr(base.size(), kNameBytesMax + 1);
    for (size_t size = 1; size < rest.size() && rest[size - 1] != '/'; ++size) {
      if (static_cast<unsigned char>(rest[size]) > '/') continue;
      const std::string name = rest.substr(0, size);
      DFS_VALUE(const auto entry, rows_.get<EntryRow>(keys::entry(directory, name)));
      if (entry && entry->type == FileType::directory) held.push_back({base + name + "/", *entry});
    }
    return held;
  }

  // Reads entries from the key `next` on, as long as they have the prefix, and advances `next`.
  Result<Items> scan(const std::string& base, Ino directory, std::string& next, bool& more) {
    Items items;
    more = false;
    next = std::max(next, page_.from());
    if (!next.starts_with(base)) return items;
    const std::string prefix = keys::entries(directory);
    const std::string first = prefix + next.substr(base.size());
    const size_t wanted = std::min(kEntriesPerScan, page_.room() + 2);
    Result<EntryRow> entry = EntryRow();
    DFS_CHECK(rows_.scan(first, after_prefix(prefix), [&](std::string_view row, auto value) {
      next.assign(base).append(row.substr(prefix.size()));
      entry = decode<EntryRow>(value);
      if (!entry || !next.starts_with(request_.prefix)) return false;
      more = items.size() == wanted;
      if (!more) items.push_back({entry->type == FileType::directory ? next + "/" : next, *entry});
      return !more;
    }));
    if (!entry) return entry.error();
    rows_read_ += items.size();
    return items;
  }

  Result<void> visit(const Item& item) {
    const std::string& key = item.key;
    const bool is_directory = item.entry.type == FileType::directory;
    const bool is_ahead = key >= page_.from() && key.starts_with(request_.prefix);
    const bool has_start =
        is_directory && page_.from().starts_with(key) && page_.from().starts_with(request_.prefix);
    if (!is_ahead && !has_start) return {};
    if (key.substr(0, key.find('/')) == kUploadsDirectory) return {};
    if (bucket_.path.size() + key.size() >= kPathBytesMax) {
      // No request can name it, nor any key that begins like it. So it is no key.
      std::string behind = after_prefix(key.substr(0, kPathBytesMax - bucket_.path.size()));
      if (rows_read_ > kRowsPerPageMax && behind > page_.from()) page_.end_at(std::move(behind));
      return {};
    }
    if (rows_read_ > kRowsPerPageMax && key > page_.from()) page_.end_at(key);
    if (!is_directory && item.entry.type != FileType::file) return {};
    std::string common = common_prefix(key, request_.prefix, request_.delimiter);
    if (!common.empty()) {
      page_.add({std::move(common), KeyKind::prefix});
      return {};
    }
    if (is_directory) return enter(item, is_ahead);
    add(item);
    return {};
  }

  Result<void> enter(const Item& item, bool is_ahead) {
    DFS_VALUE(InodeRow inode, rows_.require<InodeRow>(keys::inode(item.entry.ino)));
    if (is_ahead && is_directory_key(inode)) add(item);
    if (inode.entries == 0 || page_.has_ended()) return {};
    return descend(item.key, {item.entry.ino, std::move(inode)});
  }

  void add(const Item& item) {
    page_.add({item.key});
    inos_.push_back(item.entry.ino);
  }

  Rows& rows_;
  const Bucket& bucket_;
  const ListKeys& request_;
  const Requester& who_;
  KeyPage page_;
  std::vector<Level> levels_;
  std::vector<Ino> inos_;  // of the keys in the page
  size_t rows_read_ = 0;
};

// The next key or common prefix that has a recorded version; its key is empty at the end.
Result<KeyEntry> next_recorded(Rows& rows, const Bucket& bucket, const ListKeys& request,
                               const std::string& from) {
  DFS_VALUE(std::string key, next_versioned_key(rows, bucket, from));
  if (!key.starts_with(request.prefix)) return KeyEntry();
  std::string common = common_prefix(key, request.prefix, request.delimiter);
  return common.empty() ? KeyEntry{std::move(key)} : KeyEntry{std::move(common), KeyKind::prefix};
}

Result<void> add_versions(Rows& rows, const Bucket& bucket, const ListKeys& request,
                          const std::string& key, ChosenPools& pools, KeyPage& page) {
  DFS_VALUE(const KeyVersions versions, KeyVersions::load(rows, bucket, key, superuser()));
  const std::string after = key == request.from ? request.after_version : "";
  DFS_VALUE(auto older, versions.older_than(after, page.room() + 1));
  for (KeyVersion& version : older) {
    if (version.id.empty()) version.id = kNullVersion;
    KeyEntry entry = versions.entry(version);
    if (version.file) {
      DFS_VALUE(entry.pool, pools.of(version.file->inode, bucket.path + "/" + key));
    }
    page.add(std::move(entry));
  }
  return {};
}

// Merges the keys of the tree with those that have recorded versions.
Result<KeyList> list_versions(Rows& rows, const Bucket& bucket, const ListKeys& request,
                              const Requester& who) {
  if (bucket.has_versions()) {
    DFS_CHECK(check_bucket_owner(who, bucket, "may not list the versions in"));
  }
  KeyPage page(request);
  ChosenPools pools(rows);
  DFS_VALUE(const KeyList files, KeyWalk(rows, bucket, request, who).run());
  DFS_VALUE(KeyEntry recorded, next_recorded(rows, bucket, request, page.from()));
  for (auto file = files.entries.begin(); !page.has_ended();) {
    const bool has_file = file != files.entries.end();
    const bool has_recorded = !recorded.key.empty() && (!files.more || recorded.key < files.from);
    if (!has_file && !has_recorded) break;
    const KeyEntry next =
        has_file && (!has_recorded || file->key <= recorded.key) ? *file++ : recorded;
    if (next.key == recorded.key) {
      DFS_VALUE(recorded, next_recorded(rows, bucket, request, key_after(next)));
    }
    if (next.kind == KeyKind::prefix) {
      page.add(next);
    } else {
      DFS_CHECK(add_versions(rows, bucket, request, next.key, pools, page));
    }
  }
  if (files.more) page.end_at(files.from);
  return page.take();
}

}  // namespace

Result<KeyList> list_keys(Rows& rows, const ListKeys& request, const Requester& who) {
  const std::string start = request.bucket + "/" + request.prefix;
  DFS_CHECK(check_within(who, start.substr(0, start.rfind('/'))));
  DFS_VALUE(const Bucket bucket, find_bucket(rows, request.bucket, who));
  if (request.listed == Listed::uploads) return list_uploads(rows, bucket, request, who);
  if (request.listed == Listed::versions) return list_versions(rows, bucket, request, who);
  return KeyWalk(rows, bucket, request, who).run();
}

}  // namespace dfs
