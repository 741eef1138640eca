#include "actors/rocks_table.h"

#include <rocksdb/convenience.h>
#include <rocksdb/db.h>
#include <rocksdb/utilities/checkpoint.h>
#include <rocksdb/write_batch.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cstring>
#include <mutex>
#include <span>

#include "actors/held_rows.h"
#include "actors/posix_disk.h"
#include "actors/rocks_files.h"
#include "actors/rocks_options.h"
#include "messages/types.h"

namespace dfs {

namespace {

rocksdb::Slice slice_of(std::string_view bytes) {
  return {bytes.data(), bytes.size()};
}

// The rows are in a sub-directory, so that a whole table can take the place of another: the file
// `live` names the one that counts, and whatever else is there was left by an interrupted restore.
constexpr const char* kLiveName = "/live";
constexpr const char* kRowsName = "rows-";

std::string rows_name(uint64_t number) {
  return kRowsName + std::to_string(number);
}

Error damaged(const std::string& path, const std::string& why) {
  return {Code::corrupt, path + " " + why + "; restore the table from a good copy"};
}

Error error_of(const rocksdb::Status& status, const char* action, const std::string& directory) {
  const std::string what =
      std::string("cannot ") + action + " the table in " + directory + ": " + status.ToString();
  if (status.IsCorruption()) {
    return {Code::corrupt, what + "; restore the directory from a good copy"};
  }
  if (status.IsNoSpace()) return {Code::no_space, what + "; free space there"};
  return {Code::io_error, what + "; check the disk and its free space, then start again"};
}

// Closes without waiting for a compaction to finish, or for space.
struct Close {
  std::shared_ptr<RocksFiles> files = {};
  void operator()(rocksdb::DB* db) const {
    if (files) files->end();
    rocksdb::CancelAllBackgroundWork(db, true);
    (void)db->Close();
    delete db;
  }
};
using Database = std::unique_ptr<rocksdb::DB, Close>;

constexpr uint64_t kFileBytes = 1 << 20;  // more than the rows that it begins with

std::shared_ptr<RocksFiles> files_of(const RocksTableSettings& settings, const std::string& path) {
  const uint64_t buffer = settings.write_buffer_bytes();
  return settings.write_ahead_log ? std::make_shared<RocksFiles>(path + "/", buffer / 4, buffer)
                                  : std::make_shared<RocksFiles>(path + "/", kFileBytes, 0);
}

rocksdb::Status open_database(const RocksTableSettings& settings, rocksdb::Options options,
                              const std::string& path, Database& database) {
  auto files = files_of(settings, path);
  options.env = files->env();
  rocksdb::DB* db = nullptr;
  const rocksdb::Status status = rocksdb::DB::Open(options, path, &db);
  // With a write-ahead log an actor's thread writes files, which must not wait.
  if (status.ok() && !settings.write_ahead_log) files->begin();
  database = Database(db, Close{std::move(files)});
  return status;
}

constexpr int kFullMoments = 200;
// RocksDB looks up so many keys together. Each of them pins one block of the cache meanwhile.
constexpr size_t kKeysAtOnce = 32;

// With a write-ahead log batches go straight to RocksDB. Without one nothing is lost by holding
// them back for a while: what was not flushed would not survive a crash there either.
class RocksTable : public Table {
 public:
  RocksTable(RocksTableSettings settings, uint64_t number, Database database)
      : settings_(std::move(settings)), live_(number), last_(number), db_(std::move(database)) {}

  ~RocksTable() override { (void)hand_over(); }

  Result<std::optional<std::string>> get(std::string_view key) override {
    if (settings_.write_ahead_log) return look_up(key);
    const std::lock_guard lock(mutex_);
    if (const HeldRows::Value* row = held_.find(key)) {
      ++look_ups_.cached;
      return *row;
    }
    ++look_ups_.read;
    auto value = look_up(key);
    if (value) held_.remember(key, *value);
    return value;
  }

  Result<Values> get_many(const std::vector<std::string>& keys) override {
    Values values;
    values.reserve(keys.size());
    const std::lock_guard lock(mutex_);
    for (size_t at = 0; at < keys.size(); at += kKeysAtOnce) {
      const size_t count = std::min(kKeysAtOnce, keys.size() - at);
      DFS_CHECK(look_up_together(std::span(keys).subspan(at, count), values));
    }
    return values;
  }

  Result<void> write(const Batch& batch, Durability durability) override {
    const bool synced = durability == Durability::synced;
    if (settings_.write_ahead_log) {
      rocksdb::WriteBatch changes;
      for (const auto& [key, value] : batch.changes()) DFS_CHECK(add(changes, key, value));
      return write(changes, synced);
    }
    {
      const std::lock_guard lock(mutex_);
      held_.write(batch);
      if (held_.full()) DFS_CHECK(hand_over_locked());
    }
    return synced ? flush() : Result<void>();
  }

  Result<void> scan(std::string_view from, std::string_view until, const Visit& visit) override {
    {
      const std::lock_guard lock(mutex_);
      if (held_.may_change(from, until)) DFS_CHECK(hand_over_locked());
    }
    const std::string end(until);
    const rocksdb::Slice bound(end);
    rocksdb::ReadOptions options;
    if (!end.empty()) options.iterate_upper_bound = &bound;
    const std::unique_ptr<rocksdb::Iterator> row(db_->NewIterator(options));
    for (row->Seek(slice_of(from)); row->Valid(); row->Next()) {
      if (!visit(row->key().ToStringView(), row->value().ToStringView())) break;
    }
    if (!row->status().ok()) return error("scan", row->status());
    return {};
  }

  Result<void> flush() override {
    if (!settings_.write_ahead_log) return flush_rows();
    const rocksdb::Status status = db_->FlushWAL(true);
    if (!status.ok()) return error("flush", status);
    return {};
  }

  bool keeps_up() override {
    return settings_.write_ahead_log || number_of(rocksdb::DB::Properties::kCurSizeAllMemTables) <
                                            settings_.write_buffer_bytes() * 3 / 2;
  }

  Result<std::optional<std::string>> checkpoint(Disk& disk, const std::string& directory,
                                                std::string_view key) override {
    const auto there = disk.exists(directory);
    if (!there) return there.error();
    if (*there) {
      return {Code::exists, "cannot write a checkpoint to " + directory + ": it exists already"};
    }
    // It flushes by itself, but would wait for space.
    DFS_CHECK(settings_.write_ahead_log ? Result<void>() : flush_rows());
    rocksdb::Checkpoint* made = nullptr;
    rocksdb::Status status = rocksdb::Checkpoint::Create(db_.get(), &made);
    const std::unique_ptr<rocksdb::Checkpoint> checkpoint(made);
    if (status.ok()) status = checkpoint->CreateCheckpoint(directory);
    if (!status.ok()) return error("copy", status);

    // Asked of the copy, as the table may have gone on.
    const rocksdb::Options options = options_of(settings_);
    rocksdb::DB* db = nullptr;
    status = rocksdb::DB::OpenForReadOnly(options, directory, &db);
    const Database copy(db);
    std::string value;
    if (status.ok()) status = copy->Get(rocksdb::ReadOptions(), slice_of(key), &value);
    if (status.IsNotFound()) return std::optional<std::string>();
    if (!status.ok()) return error_of(status, "read", directory);
    return std::optional<std::string>(std::move(value));
  }

  Result<void> restore(Disk& disk, const std::string& directory) override {
    auto replaced = replace(disk, directory);
    if (replaced) held_.clear();
    if (!replaced) (void)disk.remove_tree(directory);
    return replaced;
  }

  LookUps look_ups() const override { return look_ups_; }

 private:
  std::string path_of(uint64_t number) const {
    return settings_.directory + "/" + rows_name(number);
  }

  Error error(const char* action, const rocksdb::Status& status) const {
    return error_of(status, action, settings_.directory);
  }

  Result<std::optional<std::string>> look_up(std::string_view key) {
    std::string value;
    const rocksdb::Status status = db_->Get(rocksdb::ReadOptions(), slice_of(key), &value);
    if (status.IsNotFound()) return std::optional<std::string>();
    if (!status.ok()) return error("read", status);
    return std::optional<std::string>(std::move(value));
  }

  // Appends the values of `keys`. They do not displace the few rows that held_ remembers.
  Result<void> look_up_together(std::span<const std::string> keys, Values& values) {
    std::array<rocksdb::Slice, kKeysAtOnce> slices;
    std::array<rocksdb::PinnableSlice, kKeysAtOnce> found;
    std::array<rocksdb::Status, kKeysAtOnce> statuses;
    std::copy(keys.begin(), keys.end(), slices.begin());
    db_->MultiGet({}, db_->DefaultColumnFamily(), keys.size(), slices.data(), found.data(),
                  statuses.data(), /*sorted_input=*/true);
    for (size_t i = 0; i < keys.size(); ++i) {
      if (const HeldRows::Value* row = held_.find(keys[i])) {
        ++look_ups_.cached;
        values.push_back(*row);
        continue;
      }
      ++look_ups_.read;
      if (!statuses[i].ok() && !statuses[i].IsNotFound()) return error("read", statuses[i]);
      values.push_back(statuses[i].ok() ? std::optional(found[i].ToString()) : std::nullopt);
    }
    return {};
  }

  Result<void> add(rocksdb::WriteBatch& changes, const std::string& key,
                   const std::optional<std::string>& value) const {
    const rocksdb::Status status = value ? changes.Put(key, *value) : changes.Delete(key);
    if (!status.ok()) return error("write", status);
    return {};
  }

  Result<void> write(rocksdb::WriteBatch& changes, bool synced) {
    rocksdb::WriteOptions options;
    options.disableWAL = !settings_.write_ahead_log;
    options.sync = synced;
    options.no_slowdown = !settings_.write_ahead_log;
    const rocksdb::Status status = db_->Write(options, &changes);
    if (!status.ok()) return error("write", status);
    return {};
  }

  // Gives RocksDB what is held back, as one batch: whatever it writes to a file is whole batches.
  Result<void> hand_over() {
    const std::lock_guard lock(mutex_);
    return hand_over_locked();
  }
  Result<void> hand_over_locked() {
    changes_.Clear();
    Result<void> added;
    held_.each_change([&](const std::string& key, const HeldRows::Value& value) {
      if (added) added = add(changes_, key, value);
    });
    if (!added || changes_.Count() == 0) return added;
    DFS_CHECK(write(changes_, false));
    held_.handed_over();
    db_.get_deleter().files->expect(number_of(rocksdb::DB::Properties::kCurSizeAllMemTables) +
                                    kFileBytes);
    return {};
  }

  uint64_t number_of(const std::string& property) const {
    uint64_t number = 0;
    db_->GetIntProperty(property, &number);
    return number;
  }

  // Waits for RocksDB's thread to write what memory holds, but not for space.
  Result<void> flush_rows() {
    DFS_CHECK(hand_over());
    rocksdb::FlushOptions options;
    options.allow_write_stall = true;  // else the call itself may wait for space
    options.wait = false;
    // On a full disk, each attempt would otherwise end one more buffer.
    DFS_CHECK(wait_for_ended_buffers());
    if (const auto begun = db_->Flush(options); !begun.ok()) return error("flush", begun);
    return wait_for_ended_buffers();
  }

  Result<void> wait_for_ended_buffers() {
    int full = 0;
    while (number_of(rocksdb::DB::Properties::kNumImmutableMemTable) > 0) {
      DFS_CHECK(wait_for_rows(full));
    }
    return {};
  }

  // For a moment; `full` counts those in which RocksDB waited for space.
  Result<void> wait_for_rows(int& full) {
    const RocksFiles& files = *db_.get_deleter().files;
    if (const auto failure = files.failure()) return *failure;
    if (number_of(rocksdb::DB::Properties::kBackgroundErrors) > 0) {
      // It waits for nothing any more, and says why.
      if (const auto status = db_->Flush({}); !status.ok()) return error("flush", status);
    }
    if (files.waits() && ++full > kFullMoments) {
      return Error{Code::no_space, "there is no space for the table in " + settings_.directory +
                                       "; free some there"};
    }
    files.pause();
    return {};
  }

  Result<void> replace(Disk& disk, const std::string& directory) {
    const auto names = disk.list(directory);
    if (!names) return names.error();
    for (const std::string& name : *names) {
      auto file = disk.open(directory + "/" + name, {});
      if (!file) return std::move(file).error();
      DFS_CHECK((*file)->sync());
    }
    DFS_CHECK(disk.sync_directory(directory));
    // A number is not used again: after a failure the file `live` may name it already.
    const uint64_t number = ++last_;
    DFS_CHECK(disk.rename(directory, path_of(number)));
    DFS_CHECK(disk.sync_directory(settings_.directory));

    rocksdb::Options options = options_of(settings_);
    options.create_if_missing = false;
    Database fresh;
    if (const auto status = open_database(settings_, options, path_of(number), fresh);
        !status.ok()) {
      (void)disk.remove_tree(path_of(number));
      Error failure = error_of(status, "restore", settings_.directory);
      if (!status.IsIOError() || status.IsPathNotFound()) failure.code = Code::corrupt;
      return failure;
    }
    DFS_CHECK(write_file_atomically(disk, settings_.directory + kLiveName, rows_name(number)));
    db_ = std::move(fresh);
    // What stays of the old rows is removed when the table is opened again.
    (void)disk.remove_tree(path_of(std::exchange(live_, number)));
    return {};
  }

  const RocksTableSettings settings_;
  uint64_t live_;  // number of the sub-directory that counts
  uint64_t last_;  // the highest number that was used
  Database db_;
  std::mutex mutex_;             // of held_, which flush() and checkpoint() hand over on the pool
  HeldRows held_;                // nothing with a write-ahead log
  LookUps look_ups_;             // likewise
  rocksdb::WriteBatch changes_;  // kept for its memory
};

constexpr uint64_t kOpenBytes = 8 << 20;  // RocksDB writes some files when it is opened

struct Live {
  uint64_t number = 1;
  bool known = false;  // to the file `live`, and not just assumed
};

Result<Live> find_live(Disk& disk, const std::string& directory) {
  const std::string path = directory + kLiveName;
  const auto text = read_file(disk, path, kNameBytesMax);
  if (text) {
    Live live{0, true};
    const char* digits = text->data() + std::min(text->size(), std::strlen(kRowsName));
    std::from_chars(digits, text->data() + text->size(), live.number);
    if (*text != rows_name(live.number)) return damaged(path, "does not name the rows");
    const auto current = disk.exists(directory + "/" + *text + "/CURRENT");
    if (!current) return current.error();
    if (!*current) return damaged(directory + "/" + *text, "is named by `live` and holds no rows");
    return live;
  }
  if (text.code() == Code::too_large) return damaged(path, "does not name the rows");
  if (text.code() != Code::not_found) return text.error();
  // The first time, or a process died before it had written the file, and so before it had rows.
  const auto names = disk.list(directory);
  if (!names) return names.error();
  for (const std::string& name : *names) {
    if (name.starts_with(kRowsName) && name != rows_name(1)) return damaged(path, "is missing");
  }
  return Live{};
}

Result<void> remove_leftovers(Disk& disk, const std::string& directory, uint64_t live) {
  const auto names = disk.list(directory);
  if (!names) return names.error();
  for (const std::string& name : *names) {
    const bool rows = name.starts_with(kRowsName) && name != rows_name(live);
    const bool unfinished = "/" + name == kLiveName + std::string(".new");
    if (rows || unfinished) DFS_CHECK(disk.remove_tree(directory + "/" + name));
  }
  return {};
}

}  // namespace

Result<std::unique_ptr<Table>> open_rocks_table(RocksTableSettings settings) {
  const auto disk = make_posix_disk();
  DFS_CHECK(disk->make_directories(settings.directory));
  const auto live = find_live(*disk, settings.directory);
  if (!live) return live.error();
  const std::string name = rows_name(live->number);
  rocksdb::Options options = options_of(settings);
  options.create_if_missing = !live->known;
  Database database;
  const auto space = disk->space(settings.directory);
  if (!space) return space.error();
  if (space->free_bytes < kOpenBytes) {
    return Error{Code::no_space,
                 "only " + std::to_string(space->free_bytes >> 10) +
                     " KiB are free on the disk of " + settings.directory + ", and a start needs " +
                     std::to_string(kOpenBytes >> 20) + " MiB; free space there, then start again",
                 {{"path", settings.directory}}};
  }
  const auto status = open_database(settings, options, settings.directory + "/" + name, database);
  if (!status.ok()) return error_of(status, "open", settings.directory);
  // Nobody else is in the table from here on.
  if (!live->known) {
    DFS_CHECK(disk->sync_directory(settings.directory));
    DFS_CHECK(write_file_atomically(*disk, settings.directory + kLiveName, name));
  }
  DFS_CHECK(remove_leftovers(*disk, settings.directory, live->number));
  return std::unique_ptr<Table>(
      std::make_unique<RocksTable>(std::move(settings), live->number, std::move(database)));
}

}  // namespace dfs
