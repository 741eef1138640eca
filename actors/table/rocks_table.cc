#include "actors/table/rocks_table.h"

#include <rocksdb/convenience.h>
#include <rocksdb/db.h>
#include <rocksdb/utilities/checkpoint.h>
#include <rocksdb/write_batch.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <mutex>
#include <span>

#include "actors/disk/posix_disk.h"
#include "actors/table/held_rows.h"
#include "actors/table/rocks_errors.h"
#include "actors/table/rocks_files.h"
#include "actors/table/rocks_live.h"
#include "actors/table/rocks_options.h"
#include "actors/table/rocks_reclaimer.h"
#include "actors/table/rocks_scrubber.h"

namespace dfs {

namespace {

rocksdb::Slice slice_of(std::string_view bytes) {
  return {bytes.data(), bytes.size()};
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

// Reserved for a file of rows. With more, a flush could wait for space that it does not need.
constexpr uint64_t kFileBytes = 256 << 10;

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
      : settings_(std::move(settings)), last_(number), db_(std::move(database)) {
    begin_tending();
  }
  // Without rows.
  RocksTable(RocksTableSettings settings, uint64_t number, Error why)
      : settings_(std::move(settings)), last_(number) {
    damage_.note(std::move(why));
  }

  ~RocksTable() override {
    end_tending();
    if (db_) (void)hand_over();
  }

  Result<std::optional<std::string>> get(std::string_view key) override {
    if (settings_.write_ahead_log) return look_up(key);
    const std::lock_guard lock(mutex_);
    DFS_CHECK(has_rows());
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
    DFS_CHECK(has_rows());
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
      DFS_CHECK(has_rows());
      held_.write(batch);
      if (reclaimer_) reclaimer_->note(batch);
      if (held_.full()) DFS_CHECK(hand_over_locked());
    }
    return synced ? flush() : Result<void>();
  }

  Result<void> scan(std::string_view from, std::string_view until, const Visit& visit) override {
    {
      const std::lock_guard lock(mutex_);
      DFS_CHECK(has_rows());
      if (held_.may_change(from, until)) DFS_CHECK(hand_over_locked());
    }
    const std::string end(until);
    const rocksdb::Slice bound(end);
    rocksdb::ReadOptions options;
    if (!end.empty()) options.iterate_upper_bound = &bound;
    const rocksdb::Status status = iterate(options, from, visit);
    if (!status.ok()) return failed_read("scan", status);
    return {};
  }

  // A failure does not count as a failed read, because it concerns no entry that is applied.
  Result<LaterScan> scan_later(std::string_view from, size_t) override {
    if (!db_) return *damage_.first();
    DFS_CHECK(hand_over());
    rocksdb::ReadOptions options;
    options.snapshot = db_->GetSnapshot();
    options.fill_cache = false;
    return LaterScan([this, options, first = std::string(from)](const Visit& visit) {
      const rocksdb::Status status = iterate(options, first, visit);
      db_->ReleaseSnapshot(options.snapshot);
      return status.ok() ? Result<void>() : error("scan", status);
    });
  }

  Result<void> flush() override {
    if (!settings_.write_ahead_log) return flush_rows();
    const rocksdb::Status status = db_->FlushWAL(true);
    if (!status.ok()) return error("flush", status);
    return {};
  }

  bool keeps_up() override {
    if (!db_ || settings_.write_ahead_log || !may_be_full_.exchange(false)) return true;
    const uint64_t bytes = number_of(rocksdb::DB::Properties::kCurSizeAllMemTables);
    const bool is_full = bytes >= settings_.write_buffer_bytes() * 3 / 2;
    if (is_full) may_be_full_ = true;
    return !is_full;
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
    if (!status.ok()) return error("copy", status);
    return std::optional<std::string>(std::move(value));
  }

  Result<void> restore(Disk& disk, const std::string& directory) override {
    auto replaced = replace(disk, directory);
    if (!replaced) (void)disk.remove_tree(directory);
    return replaced;
  }

  LookUps look_ups() const override { return look_ups_; }

  TableUse use() override {
    if (!db_) return {};
    using Properties = rocksdb::DB::Properties;
    return {number_of(Properties::kLiveSstFilesSize) + number_of(Properties::kLiveBlobFileSize),
            number_of(Properties::kCurSizeAllMemTables), db_.get_deleter().files->waits()};
  }
  void tell_room(uint64_t bytes, bool tight) override {
    if (reclaimer_) reclaimer_->tell_room(bytes, tight);
  }

  std::optional<Error> damage() const override { return damage_.first(); }
  uint64_t failed_reads() const override { return failed_reads_; }
  void scrub_soon() override {
    if (scrubber_) scrubber_->hurry();
  }
  Result<void> discard(Disk& disk) override {
    damage_.note({Code::corrupt, "the table in " + settings_.directory + " was removed"});
    exchange_rows(Database());
    return remove_leftovers(disk, settings_.directory, 0);
  }

 private:
  rocksdb::Status iterate(const rocksdb::ReadOptions& options, std::string_view from,
                          const Visit& visit) {
    const std::unique_ptr<rocksdb::Iterator> row(db_->NewIterator(options));
    for (row->Seek(slice_of(from)); row->Valid(); row->Next()) {
      if (!visit(row->key().ToStringView(), row->value().ToStringView())) break;
    }
    return row->status();
  }

  void begin_tending() {
    if (!settings_.tended || !db_) return;
    RocksReclaimer::Owner owner{[this] { return hand_over(); },
                                [this](const std::string& key) { return write_again(key); }};
    reclaimer_ = std::make_unique<RocksReclaimer>(*db_, damage_, settings_, std::move(owner));
    scrubber_ = std::make_unique<RocksScrubber>(*db_, damage_, settings_);
  }
  // Only before the database is closed: its writes no longer wait for space.
  void end_tending() {
    if (reclaimer_) db_.get_deleter().files->end();
    reclaimer_.reset();
    scrubber_.reset();
  }
  void exchange_rows(Database other) {
    end_tending();
    const std::lock_guard lock(mutex_);
    held_.clear();
    std::swap(db_, other);
    if (db_) damage_.clear();
    begin_tending();
  }

  // A change of the row that is held back reaches RocksDB later, and so it wins.
  Result<void> write_again(const std::string& key) {
    const std::lock_guard lock(mutex_);
    std::string value;
    const rocksdb::Status status = db_->Get(rocksdb::ReadOptions(), key, &value);
    if (status.IsNotFound()) return {};
    if (!status.ok()) return error("read", status);
    changes_.Clear();
    DFS_CHECK(add(changes_, key, value));
    return write(changes_, false);
  }

  Result<void> has_rows() {
    if (db_) return {};
    ++failed_reads_;
    return *damage_.first();
  }

  std::string path_of(uint64_t number) const {
    return settings_.directory + "/" + rows_name(number);
  }

  Error error(const char* action, const rocksdb::Status& status) {
    const Error why = table_error(status, action, settings_.directory);
    if (status.IsCorruption()) damage_.note(why);
    return why;
  }
  Error failed_read(const char* action, const rocksdb::Status& status) {
    const Error why = table_error(status, action, settings_.directory);
    if (tells_of_rot(status)) damage_.note(why);
    ++failed_reads_;
    return why;
  }

  Result<std::optional<std::string>> look_up(std::string_view key) {
    std::string value;
    const rocksdb::Status status = db_->Get(rocksdb::ReadOptions(), slice_of(key), &value);
    if (status.IsNotFound()) return std::optional<std::string>();
    if (!status.ok()) return failed_read("read", status);
    return std::optional<std::string>(std::move(value));
  }

  // Appends the values of `keys`. They do not displace the rows that held_ remembers.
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
      if (!statuses[i].ok() && !statuses[i].IsNotFound()) {
        return failed_read("read", statuses[i]);
      }
      values.push_back(statuses[i].ok() ? std::optional(found[i].ToString()) : std::nullopt);
    }
    return {};
  }

  Result<void> add(rocksdb::WriteBatch& changes, const std::string& key,
                   const std::optional<std::string>& value) {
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
    may_be_full_ = true;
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
    return {};
  }

  uint64_t number_of(const std::string& property) const {
    uint64_t number = 0;
    db_->GetIntProperty(property, &number);
    return number;
  }

  // Waits for RocksDB's thread to write what memory holds, but not for space.
  Result<void> flush_rows() {
    DFS_CHECK(has_rows());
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
      Error failure = table_error(status, "restore", settings_.directory);
      if (!status.IsIOError() || status.IsPathNotFound()) failure.code = Code::corrupt;
      return failure;
    }
    DFS_CHECK(write_live(disk, settings_.directory, number));
    exchange_rows(std::move(fresh));
    // What stays of the old rows is removed when the table is opened again.
    (void)remove_leftovers(disk, settings_.directory, number);
    return {};
  }

  const RocksTableSettings settings_;
  uint64_t last_;  // the highest number that a sub-directory had
  Database db_;    // none: the rows are lost, and damage_ says why
  RocksDamage damage_;
  std::atomic<uint64_t> failed_reads_ = 0;
  std::atomic<bool> may_be_full_ = true;  // only a write fills the buffers of RocksDB
  std::mutex mutex_;             // of held_, which flush() and checkpoint() hand over on the pool
  HeldRows held_;                // nothing with a write-ahead log
  LookUps look_ups_;             // likewise
  rocksdb::WriteBatch changes_;  // kept for its memory
  std::unique_ptr<RocksReclaimer> reclaimer_;
  std::unique_ptr<RocksScrubber> scrubber_;
};

constexpr uint64_t kOpenBytes = 8 << 20;  // RocksDB writes some files when it is opened

Result<void> check_room_to_open(Disk& disk, const RocksTableSettings& settings) {
  DFS_VALUE(const DiskSpace space, disk.space(settings.directory));
  const uint64_t needed = std::min(kOpenBytes, settings.share_of_disk(16));
  if (space.free_bytes >= needed) return {};
  return Error{Code::no_space,
               "only " + std::to_string(space.free_bytes >> 10) + " KiB are free on the disk of " +
                   settings.directory + ", and a start needs " + std::to_string(needed >> 20) +
                   " MiB; free space there, then start again",
               {{"path", settings.directory}}};
}

// The files stay as they are.
Result<std::unique_ptr<Table>> open_damaged(Disk& disk, RocksTableSettings settings, Error why) {
  if (!settings.opens_damaged) return why;
  DFS_VALUE(const uint64_t number, highest_rows_number(disk, settings.directory));
  return std::unique_ptr<Table>(
      std::make_unique<RocksTable>(std::move(settings), number, std::move(why)));
}

}  // namespace

Result<std::unique_ptr<Table>> open_rocks_table(RocksTableSettings settings) {
  const auto disk = make_posix_disk();
  DFS_CHECK(disk->make_directories(settings.directory));
  const auto live = find_live(*disk, settings.directory);
  if (live.code() == Code::corrupt) return open_damaged(*disk, std::move(settings), live.error());
  if (!live) return live.error();
  rocksdb::Options options = options_of(settings);
  options.create_if_missing = !live->known;
  Database database;
  DFS_CHECK(check_room_to_open(*disk, settings));
  const std::string path = settings.directory + "/" + rows_name(live->number);
  if (const auto status = open_database(settings, options, path, database); !status.ok()) {
    const Error why = table_error(status, "open", settings.directory);
    if (!tells_of_rot(status)) return why;
    return open_damaged(*disk, std::move(settings), why);
  }
  // Nobody else is in the table from here on.
  if (!live->known) {
    DFS_CHECK(disk->sync_directory(settings.directory));
    DFS_CHECK(write_live(*disk, settings.directory, live->number));
  }
  DFS_CHECK(remove_leftovers(*disk, settings.directory, live->number));
  return std::unique_ptr<Table>(
      std::make_unique<RocksTable>(std::move(settings), live->number, std::move(database)));
}

}  // namespace dfs
