#include "tests/sim/everything/place_watch.h"

#include <algorithm>

#include "actors/monitor/rows/move_rows.h"
#include "actors/monitor/tree/bucket_rows.h"
#include "actors/monitor/tree/names.h"
#include "actors/replica/replica_rows.h"

namespace dfs::sim::everything {

namespace {

template <class T>
T surely(Result<T> result) {
  DFS_ASSERT(result.ok());
  return std::move(*result);
}

}  // namespace

PlaceWatch::PlaceWatch(Stage& stage, CopiesChecker& copies, Process& head) : stage_(stage) {
  Batch all;
  (void)head.table().scan({}, {}, [&](std::string_view key, std::string_view value) {
    all.put(std::string(key), std::string(value));
    return true;
  });
  take(all);
  is_watching_ = true;
  // Nothing is known of the past of these files.
  for (auto& [ino, file] : files_) file.owed = 0;
  copies.applied = [this, other = copies.applied](const Batch& batch) {
    other(batch);
    take(batch);
  };
}

void PlaceWatch::take(const Batch& batch) {
  LogIndex index = 0;
  for (const auto& [key, value] : batch.changes()) {
    if (value && key == kAppliedKey) index = decode<AppliedRow>(*value)->index;
  }
  if (index <= applied_) return;
  applied_ = index;
  News news;
  Batch known;
  for (const auto& [key, value] : batch.changes()) {
    note(key, value, news);
    const bool is_needed = std::string_view("ieHoBgpsx").contains(key.front());
    if (is_needed) value ? known.put(key, *value) : known.erase(key);
  }
  DFS_ASSERT(table_.write(known, Durability::synced).ok());
  Rows rows(table_);
  pools_ = surely(SafePools::load(rows));
  if (news.concerns_all) {
    for (const auto& [ino, file] : files_) news.files.insert(ino);
  }
  former_.clear();
  for (const Ino ino : news.files) {
    if (auto file = files_.extract(ino)) former_.insert(std::move(file));
  }
  for (const Ino ino : news.files) {
    std::optional<File> now = look_at(ino);
    if (!now) continue;
    ever_in_[ino].insert(now->above.begin(), now->above.end());
    judge(ino, former_.contains(ino) ? &former_.at(ino) : nullptr, *now, news);
    files_[ino] = std::move(*now);
  }
}

// The table does not have the batch yet.
void PlaceWatch::note(const std::string& key, const std::optional<std::string>& value, News& news) {
  Rows rows(table_);
  news.restores |= key.starts_with("retrieval-") || (key.front() == keys::kKeyVersion && !value);
  if (key.front() == keys::kInode) {
    const auto before = surely(rows.get<InodeRow>(key));
    const InodeRow now = value ? surely(decode<InodeRow>(*value)) : before.value_or(InodeRow());
    if (now.type == FileType::file) {
      news.files.insert(read_u64(key, 1));
      news.former_pools[now.parent] = pool_of(now.parent).row.id;
    } else if (before) {
      news.sets_pool = news.sets_pool || before->pool != now.pool;
      news.concerns_all = news.concerns_all || news.sets_pool || before->parent != now.parent;
    }
  } else if (!value) {
    return;
  } else if (key.front() == keys::kObject) {
    const auto before = surely(rows.get<ObjectRow>(key));
    const ObjectRow now = surely(decode<ObjectRow>(*value));
    const auto place = [](const ObjectRow& row) {
      return std::tuple(row.groups, row.pack, row.pool, row.placed,
                        row.slices.empty() ? 0 : row.slices.front().object);
    };
    if (!before || place(*before) == place(now)) return;
    for (const auto& [ino, file] : files_) {
      if (file.objects.contains(now.stands_for != 0 ? now.stands_for : read_u64(key, 1))) {
        news.files.insert(ino);
      }
    }
  } else if (key.front() == keys::kPool) {
    const auto before = surely(rows.get<PoolRow>(key));
    if (before && before->replicas != surely(decode<PoolRow>(*value)).replicas) {
      news.concerns_all = news.sets_pool = true;
    }
  } else if (key.starts_with(keys::kMoveOrders)) {
    ordered_.insert(surely(decode<MoveOrderRow>(*value)).ino);
  } else if (key.starts_with(keys::kMoveRules)) {
    ordered_.insert(surely(decode<MoveRuleRow>(*value)).ino);
  } else if (key.front() == keys::kBucket && stage_.scenario.transitions) {
    ordered_.insert(surely(decode<BucketRow>(*value)).ino);
  }
}

// `above` gets 0 if the directory is in a removed tree.
const SafePool& PlaceWatch::pool_of(Ino directory, std::set<Ino>* above) {
  Rows rows(table_);
  std::string pool;
  for (Ino at = directory; at != 0;) {
    const auto inode = surely(rows.get<InodeRow>(keys::inode(at)));
    const bool is_removed = !inode || surely(rows.get<OrphanRow>(keys::orphan(at)));
    if (above != nullptr) above->insert(is_removed ? 0 : at);
    if (!inode) break;
    if (pool.empty()) pool = inode->pool;
    at = at == kRootIno ? 0 : inode->parent;
  }
  return pools_.named(pool);
}

std::optional<PlaceWatch::File> PlaceWatch::look_at(Ino ino) {
  Rows rows(table_);
  const auto inode = surely(rows.get<InodeRow>(keys::inode(ino)));
  if (!inode || inode->links == 0) return std::nullopt;
  File file;
  file.version = inode->version;
  file.pool = pool_of(inode->parent).row.id;
  std::vector<Place> names = surely(other_names(rows, ino, kHardLinksMax));
  names.push_back({inode->parent, {}, {}});
  for (const Place& name : names) {
    std::set<Ino> above;
    const SafePool& pool = pool_of(name.parent, &above);
    if (above.contains(0)) continue;
    file.above.merge(above);
    file.copies = std::max(file.copies, pool.copies);
    file.encrypts = file.encrypts || pool.row.key != 0;
  }
  file.is_plain = !inode->content.bytes.empty() && !inode->encrypted;
  size_t looks = SIZE_MAX;
  surely(all_objects(rows, inode->slices, looks, [&](ObjectId id, const ObjectRow& row) {
    Stored& stored = file.objects[row.stands_for != 0 ? row.stands_for : id];
    stored.placed = row.placed;
    if (const auto pool = surely(pool_of_object(rows, id, row))) {
      stored.pool = pools_.numbered(*pool).row.id;
      stored.copies = pools_.numbered(*pool).copies;
    }
    file.is_plain = file.is_plain || surely(key_of_object(rows, id, row)) == 0;
    return true;
  }));
  return file;
}

void PlaceWatch::judge(Ino ino, const File* before, File& now, const News& news) {
  const bool is_renamed = before != nullptr && before->above != now.above;
  const bool arrives = is_renamed && now.copies > before->copies;
  now.owed = before == nullptr || arrives ? now.copies : std::min(before->owed, now.copies);
  now.owes_key = before != nullptr && now.encrypts && now.version == before->version &&
                 (before->owes_key || (is_renamed && !before->encrypts));
  for (const auto& [id, stored] : now.objects) {
    const bool is_old = before != nullptr && before->objects.contains(id);
    if (!is_old) judge_copy(ino, now, id, news);
    const Stored had = is_old ? before->objects.at(id) : Stored();
    const bool is_chosen = stored.placed && (had.pool != stored.pool || !had.placed);
    if (is_chosen || news.sets_pool) now.owed = std::min(now.owed, stored.copies);
    if (!is_old || !had.pool || had.pool == stored.pool) continue;
    if (stored.copies > had.copies && stored.copies >= now.owed && had.copies < now.owed) {
      stage_.count("places: content follows its file");
    }
    const bool is_harmed = stored.copies < std::min({had.copies, now.copies, before->copies});
    if (is_harmed && !may_be_ordered(ino) && !is_renamed) {
      stage_.findings.fault("a move of another file has taken copies from " + name_of(ino));
    }
  }
  if (news.sets_pool) now.owes_key = false;
  if (now.owes_key && before->is_plain && !now.is_plain) stage_.count("places: a file gets a key");
}

// A batch may have several entries, so the pools before it count too.
void PlaceWatch::judge_copy(Ino ino, const File& now, ObjectId id, const News& news) {
  // The parts that a file was joined from are in a removed directory.
  const auto is_source = [&](const auto& other) {
    if (other.first == ino || !other.second.objects.contains(id)) return false;
    const std::optional<File> source = look_at(other.first);
    return source && !source->above.empty();
  };
  if (news.restores || !is_watching_ || std::ranges::none_of(files_, is_source)) return;
  Rows rows(table_);
  const std::optional<PoolId> pool = now.objects.at(id).pool;
  const Ino directory = surely(rows.require<InodeRow>(keys::inode(ino))).parent;
  const auto former = news.former_pools.find(directory);
  if (!pool || *pool == now.pool ||
      (former != news.former_pools.end() && *pool == former->second)) {
    return stage_.count("places: a copy shares its content");
  }
  stage_.findings.fault(name_of(ino) + " shares content of the pool " +
                        pools_.numbered(*pool).name + ", and its directory has the pool " +
                        pools_.numbered(now.pool).name);
}

bool PlaceWatch::may_be_ordered(Ino ino) const {
  const auto is_ordered = [this](Ino each) { return ordered_.contains(each); };
  return is_ordered(ino) || std::ranges::any_of(ever_in_.at(ino), is_ordered);
}

std::string PlaceWatch::name_of(Ino ino) {
  Rows rows(table_);
  return "the file " + surely(rows.require<InodeRow>(keys::inode(ino))).name + " (inode " +
         std::to_string(ino) + ")";
}

bool PlaceWatch::check_all_files() {
  for (const auto& [ino, known] : files_) {
    const std::optional<File> file = look_at(ino);
    if (!file || file->above.empty()) continue;
    stage_.count("checked: a file against its pool");
    if (known.owes_key && file->encrypts && file->is_plain) {
      stage_.findings.fault(name_of(ino) + " has come into an encrypted pool, and is still plain");
    }
    for (const auto& [id, stored] : file->objects) {
      if (stored.copies >= std::min(known.owed, file->copies)) continue;
      stage_.findings.fault(name_of(ino) + " has " + std::to_string(stored.copies) +
                            " copies, and its directory has promised " +
                            std::to_string(known.owed));
    }
  }
  return stage_.findings.good();
}

}  // namespace dfs::sim::everything
