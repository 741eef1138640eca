#include "actors/monitor/history/space_count.h"

#include <algorithm>
#include <map>

#include "actors/monitor/content/table_objects.h"
#include "actors/monitor/tallies/space_report.h"

namespace dfs {

namespace {

constexpr size_t kHistoryRowsAtOnce = 16;
constexpr size_t kDepthMax = 8192;  // of directories; a mount makes paths of up to 16384 bytes

// As much of an inode as is needed of each.
struct Content {
  FileType type = FileType::file;
  Ino parent = 0;
  std::vector<Slice> slices;
  bool sliced = false;
  uint64_t size = 0;
  Blob content;
  DFS_FIELDS(type, parent, slices, sliced, size, content)

  // Of a small file. Encrypted content is a little longer than the file.
  uint64_t inline_bytes() const {
    return type == FileType::file ? std::min<uint64_t>(size, content.bytes.size()) : 0;
  }
};

struct InodeOfVersion {
  Blob inode;
  DFS_FIELDS(inode)
};

void sort_and_cut(std::vector<SpaceHolder>& holders) {
  std::stable_sort(holders.begin(), holders.end(),
                   [](const auto& a, const auto& b) { return a.bytes > b.bytes; });
  if (holders.size() > kSpaceHoldersMax) holders.resize(kSpaceHoldersMax);
}

}  // namespace

bool SpaceCount::Objects::insert(ObjectId object) {
  auto bit = pages_[object / kPage][object % kPage];
  const bool fresh = !bit;
  bit = true;
  return fresh;
}

Result<std::vector<std::pair<std::string, std::string>>> SpaceCount::next_rows(
    const std::string& prefix, size_t limit) {
  std::vector<std::pair<std::string, std::string>> found;
  const std::string from = after_.empty() ? prefix : after_ + '\0';
  DFS_CHECK(rows_.scan(from, after_prefix(prefix), [&](auto key, auto value) {
    found.emplace_back(key, value);
    return found.size() < limit;
  }));
  if (!found.empty()) after_ = found.back().first;
  read_ += found.size();
  return found;
}

std::string SpaceCount::prefix_of_stage() const {
  if (stage_ == Stage::files) return {keys::kInode};
  if (stage_ == Stage::key_versions) return {keys::kKeyVersion};
  return {keys::kHistory, keys::kInode};
}

void SpaceCount::next_stage(Stage stage) {
  stage_ = stage;
  after_.clear();
}

Result<bool> SpaceCount::go_on(size_t rows) {
  for (read_ = 0; read_ < rows; ++read_) {
    const auto done = step(rows - read_);
    if (!done || *done) return done;
  }
  return false;
}

Result<bool> SpaceCount::step(size_t rows) {
  if (!unread_.empty()) {
    DFS_CHECK(count_unread());
    return false;
  }
  if (stage_ == Stage::done) return true;
  if (stage_ == Stage::names) return name_largest(rows);
  const bool in_history = stage_ >= Stage::snapshots;
  if (in_history) rows = std::min(rows, kHistoryRowsAtOnce);
  if (pins_ ? pins_->is_enough() : stage_ == Stage::snapshots) {
    pins_ = std::make_unique<Pins>(rows_);  // anew, for what it remembers grows
    DFS_CHECK(pins_->load());
  }
  const auto found = next_rows(prefix_of_stage(), rows);
  if (!found) return found.error();
  for (const auto& [key, value] : *found) {
    DFS_CHECK(stage_ == Stage::files          ? count_file(key, value)
              : stage_ == Stage::key_versions ? count_key_version(key, value)
                                              : count_former(key, value));
  }
  if (in_history && !found->empty()) {
    DFS_CHECK(skip_directory(found->back().first, found->back().second));
  }
  if (found->size() == rows || !unread_.empty()) return false;
  if (stage_ == Stage::files) {
    next_stage(Stage::key_versions);
  } else if (stage_ == Stage::key_versions) {
    Pins pins(rows_);
    DFS_CHECK(pins.load());
    find_largest();
    next_stage(pins.any() ? Stage::snapshots : Stage::former);
  } else {
    next_stage(stage_ == Stage::snapshots && scope_ == Scope::all ? Stage::former : Stage::names);
  }
  return false;
}

// A directory has a former version for each name that it has got or lost.
Result<void> SpaceCount::skip_directory(const std::string& key, const std::string& value) {
  DFS_VALUE(const HistoryRow row, decode<HistoryRow>(value));
  DFS_VALUE(const Content version, decode<Content>(row.value.bytes));
  if (version.type == FileType::directory) {
    after_ = keys::history(keys::row_of_history(key), UINT64_MAX);
  }
  return {};
}

Result<void> SpaceCount::count_file(const std::string& key, const std::string& value) {
  const auto inode = decode<Content>(value);
  if (!inode) return inode.error();
  if (inode->type == FileType::directory) parents_[read_u64(key, 1)] = inode->parent;
  add(inode->inline_bytes(), inode->parent, Place::heads);
  count_slices(inode->slices, inode->sliced, inode->parent);
  return {};
}

// Only a user can delete a version of S3. So it counts like a file in its bucket.
Result<void> SpaceCount::count_key_version(const std::string& key, const std::string& value) {
  DFS_VALUE(const InodeOfVersion row, decode<InodeOfVersion>(value));
  if (row.inode.bytes.empty()) return {};
  DFS_VALUE(const Content content, decode<Content>(row.inode.bytes));
  add(content.inline_bytes(), read_u64(key, 1), Place::heads);
  count_slices(content.slices, content.sliced, read_u64(key, 1));
  return {};
}

// An object takes its whole size, however little of it a sliced file still names. Of a small
// object only those bytes count, because its row need not have its size.
void SpaceCount::count_slices(const std::vector<Slice>& slices, bool sliced, uint64_t holder) {
  std::map<ObjectId, uint64_t> small;  // first seen here, with the bytes that the slices name
  for (const Slice& slice : slices) {
    const bool fresh = seen_.insert(slice.object);
    if (is_small_object(slice.object)) {
      if (fresh || small.contains(slice.object)) small[slice.object] += slice.length;
      continue;
    }
    if (!fresh) continue;
    if (sliced || scope_ == Scope::snapshots) {
      unread_.push_back({slice.object, holder});
    } else {
      add(slice.length, holder);
    }
  }
  for (const auto& [object, bytes] : small) unread_.push_back({object, holder, bytes});
}

Result<void> SpaceCount::count_unread() {
  const auto [id, holder, named] = unread_.back();
  unread_.pop_back();
  DFS_VALUE(const auto object, rows_.get<ObjectRow>(keys::object(id)));
  if (!object) return {};  // it died meanwhile
  if (scope_ == Scope::snapshots && object->uses > 0) return {};
  if (is_small_object(id)) {
    const uint64_t saved = saved_by_frames(object->size, object->frames);
    const uint64_t stored = saved == 0 ? named : named - named * saved / object->size;
    add(stored, holder, object->pack != 0 ? Place::nodes : Place::heads);
    return {};
  }
  add(object->size, holder);
  count_slices(object->slices, true, holder);
  return {};
}

void SpaceCount::add(uint64_t bytes, uint64_t holder, Place place) {
  if (bytes == 0) return;
  const bool small = place == Place::heads;
  if (stage_ <= Stage::key_versions) {
    (small ? report_.small_files : report_.files) += bytes;
    bytes_[holder] += bytes;
  } else if (stage_ == Stage::snapshots) {
    (small ? report_.small_snapshots : report_.snapshots) += bytes;
    by_snapshot_[holder] += bytes;
  } else {
    (small ? report_.small_former : report_.former) += bytes;
  }
}

// What snapshots need is counted first.
Result<void> SpaceCount::count_former(const std::string& key, const std::string& value) {
  const auto row = decode<HistoryRow>(value);
  if (!row) return row.error();
  const auto version = decode<Content>(row->value.bytes);
  if (!version) return version.error();
  if (version->type != FileType::file) return {};
  if (version->slices.empty() && version->inline_bytes() == 0) return {};
  std::optional<LogIndex> snapshot;
  // Each version has its own inline content, so seen_ cannot tell that a snapshot has counted it.
  if (stage_ == Stage::snapshots || (pins_ && version->inline_bytes() > 0)) {
    const auto needed = pins_->needed_by(key, *row);
    if (!needed) return needed.error();
    if (needed->has_value() != (stage_ == Stage::snapshots)) return {};
    snapshot = *needed;
  }
  add(version->inline_bytes(), snapshot.value_or(0), Place::heads);
  count_slices(version->slices, version->sliced, snapshot.value_or(0));
  return {};
}

void SpaceCount::find_largest() {
  std::unordered_map<Ino, uint64_t> all;
  for (const auto& [directory, bytes] : bytes_) {
    size_t depth = 0;
    for (Ino at = directory; depth < kDepthMax; ++depth) {
      all[at] += bytes;
      const auto parent = parents_.find(at);
      if (at == kRootIno || parent == parents_.end()) break;
      at = parent->second;
    }
  }
  std::unordered_map<Ino, Ino> largest_in;  // the largest directory in each
  std::vector<Ino> top;
  for (const auto& [directory, bytes] : all) {
    const auto parent = parents_.find(directory);
    if (directory == kRootIno || parent == parents_.end()) continue;
    if (parent->second == kRootIno) top.push_back(directory);
    Ino& largest = largest_in.try_emplace(parent->second, directory).first->second;
    const auto rank = [&](Ino each) { return std::pair(all[each], each); };
    if (rank(directory) > rank(largest)) largest = directory;
  }
  for (Ino directory : top) {
    size_t depth = 0;
    for (auto next = largest_in.find(directory); next != largest_in.end() && depth < kDepthMax;
         next = largest_in.find(directory), ++depth) {
      const auto part = static_cast<double>(all[next->second]);
      if (part < kNearlyAll * static_cast<double>(all[directory])) break;
      directory = next->second;
    }
    Unnamed& unnamed = unnamed_.emplace_back();
    unnamed.bytes = all[directory];
    for (Ino at = directory; at != kRootIno; at = parents_[at]) unnamed.way.push_back(at);
  }
  std::stable_sort(unnamed_.begin(), unnamed_.end(),
                   [](const auto& a, const auto& b) { return a.bytes > b.bytes; });
  if (unnamed_.size() > kSpaceHoldersMax) unnamed_.resize(kSpaceHoldersMax);
  parents_[kRootIno] = kRootIno;
}

// Looks through the entries of a directory on the way for the next name.
Result<bool> SpaceCount::name_largest(size_t rows) {
  const auto next = std::find_if(unnamed_.begin(), unnamed_.end(),
                                 [](const Unnamed& each) { return !each.way.empty(); });
  if (next != unnamed_.end()) {
    const Ino ino = next->way.front();
    const std::string prefix = keys::entries(parents_[ino]);
    const auto found = next_rows(prefix, rows);
    if (!found) return found.error();
    for (const auto& [key, value] : *found) {
      const auto entry = decode<EntryRow>(value);
      if (!entry) return entry.error();
      if (entry->ino != ino) continue;
      next->path.insert(0, "/" + key.substr(prefix.size()));
      next->way.erase(next->way.begin());
      after_.clear();
      return false;
    }
    if (found->size() == rows) return false;
    unnamed_.erase(next);  // it was moved or removed meanwhile
    after_.clear();
    return false;
  }
  for (Unnamed& each : unnamed_) {
    report_.largest_directories.push_back({std::move(each.path), each.bytes});
  }
  for (const auto& [index, bytes] : by_snapshot_) {
    const auto row = rows_.get<SnapshotRow>(keys::snapshot(index));
    if (!row) return row.error();
    if (*row) report_.largest_snapshots.push_back({(*row)->name, bytes});
  }
  sort_and_cut(report_.largest_snapshots);
  stage_ = Stage::done;
  return true;
}

}  // namespace dfs
