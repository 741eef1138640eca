// An ordered map from bytes to bytes that survives restarts. RocksTable is the real one, MemTable
// the simulator's; tests/actors/table/table_test.cc runs the same cases against both.
#pragma once

#include <endian.h>

#include <algorithm>
#include <cstring>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/disk.h"
#include "messages/result.h"

namespace dfs {

// Changes that are made together or not at all, in order.
class Batch {
 public:
  void put(std::string key, std::string value) {
    changes_.emplace_back(std::move(key), std::move(value));
  }
  void erase(std::string key) { changes_.emplace_back(std::move(key), std::nullopt); }
  void reserve(size_t changes) { changes_.reserve(changes); }
  bool empty() const { return changes_.empty(); }
  void clear() {
    changes_.clear();
    dropped_.clear();
  }
  // Moves the changes of `other` behind these.
  void append(Batch other) {
    if (changes_.empty()) changes_.swap(other.changes_);
    for (auto& change : other.changes_) changes_.push_back(std::move(change));
    for (const auto& [kind, bytes] : other.dropped_) drop(kind, bytes);
  }
  // A hint: the changes leave so many bytes unused, in rows whose keys begin with `kind`.
  void drop(char kind, uint64_t bytes) {
    if (dropped_.empty() || dropped_.back().first != kind) dropped_.emplace_back(kind, 0);
    dropped_.back().second += bytes;
  }
  const std::vector<std::pair<char, uint64_t>>& dropped() const { return dropped_; }
  const std::vector<std::pair<std::string, std::optional<std::string>>>& changes() const {
    return changes_;
  }

 private:
  std::vector<std::pair<std::string, std::optional<std::string>>> changes_;
  std::vector<std::pair<char, uint64_t>> dropped_;
};

// From this length on, a table on disk keeps a value in a file apart from the keys.
inline constexpr size_t kLargeValueBytes = 1024;

enum class Durability {
  later,   // after a crash this batch may be gone, but then every later one is gone too
  synced,  // on stable storage, with every earlier one, when write() returns; blocks: pool only
};

// How many rows were asked for by their keys, since the table was opened.
struct LookUps {
  uint64_t cached = 0;  // found among those that the table keeps in memory as they are
  uint64_t read = 0;
};

// What a table needs of its disk.
struct TableUse {
  uint64_t disk_bytes = 0;
  uint64_t unwritten_bytes = 0;  // in memory; they are still to go there
  bool waits = false;            // for space, right now
};

// Errors are `io_error` and `corrupt`; of what puts rows on the disk also `no_space`, after which
// all is as before, and it may be tried again. get, scan and write(later) touch memory or the page
// cache and are made on the actor's thread; write(synced) and flush() block and belong on the pool.
class Table {
 public:
  virtual ~Table() = default;
  virtual Result<std::optional<std::string>> get(std::string_view key) = 0;
  // The values of `keys`, which must be sorted. This may be faster than a get() of each.
  using Values = std::vector<std::optional<std::string>>;
  virtual Result<Values> get_many(const std::vector<std::string>& keys) {
    Values values;
    for (const std::string& key : keys) {
      DFS_VALUE(values.emplace_back(), get(key));
    }
    return values;
  }
  virtual Result<void> write(const Batch& batch, Durability durability = Durability::later) = 0;
  // Calls `visit` for keys in [from, until) in order, until it returns false. An empty `until`
  // means no bound. Sees the table as it was when the scan began.
  using Visit = std::function<bool(std::string_view key, std::string_view value)>;
  virtual Result<void> scan(std::string_view from, std::string_view until, const Visit& visit) = 0;
  // A scan of the rows as they are now, for the pool: the actor may go on writing. Call the result
  // once. Its visitor must stop within `rows_max` rows. Nobody may restore the table meanwhile.
  using LaterScan = std::function<Result<void>(const Visit&)>;
  virtual Result<LaterScan> scan_later(std::string_view from, size_t rows_max) {
    auto rows = std::make_shared<std::vector<std::pair<std::string, std::string>>>();
    DFS_CHECK(scan(from, {}, [&](std::string_view key, std::string_view value) {
      rows->emplace_back(key, value);
      return rows->size() < rows_max;
    }));
    return LaterScan([rows](const Visit& visit) {
      (void)std::ranges::all_of(*rows,
                                [&](const auto& row) { return visit(row.first, row.second); });
      return Result<void>();
    });
  }
  // Returns once every batch written so far is on stable storage.
  virtual Result<void> flush() = 0;
  // False while memory holds about as much as it may of what the disk has not taken, for want of
  // space perhaps: then nothing more should be written. Asked before some 4 MiB of changes.
  virtual bool keeps_up() { return true; }

  // Writes the rows as they are now into files of `directory`, which must not exist while its
  // parent does, and returns what they hold at `key`. The directory is flat. Cheap where the file
  // system has hard links. Pool only; the actor may go on writing meanwhile, and whole batches are
  // seen. The files need not survive a crash of the machine. What a failure or crash leaves is in
  // `directory` or in `directory`.tmp, and the caller's to remove; a new attempt at the same name
  // may be made when `directory` is gone.
  virtual Result<std::optional<std::string>> checkpoint(Disk& disk, const std::string& directory,
                                                        std::string_view key) = 0;
  // Replaces all rows by those of the checkpoint in `directory`, which is used up whatever comes of
  // it, and must be on the table's own file system. Durable on return, whether or not the
  // checkpoint's files were; a crash leaves all the old rows or all the new ones. `corrupt` when
  // the checkpoint is damaged or incomplete, and `no_space`: the old rows stay. After `io_error`
  // only opening the table again tells. Pool only, and nobody else may use the table meanwhile.
  virtual Result<void> restore(Disk& disk, const std::string& directory) = 0;

  virtual LookUps look_ups() const { return {}; }  // zeros: not counted

  virtual TableUse use() { return {}; }  // zeros: not known
  // The table may take `bytes` more for a moment, to give back the space of removed rows. When the
  // disk is `tight`, it does so even for a small gain.
  virtual void tell_room(uint64_t bytes, bool tight) { (void)bytes, (void)tight; }

  // The first sign that the files have rotted, from a read or from the table's own scrub. Other
  // rows may still be readable. restore() ends it.
  virtual std::optional<Error> damage() const { return std::nullopt; }
  virtual uint64_t failed_reads() const { return 0; }  // by get, get_many and scan
  virtual void scrub_soon() {}
  // Removes all rows, to make room for a restore(); until then the table is damaged. Pool only, and
  // nobody else may use the table meanwhile.
  virtual Result<void> discard(Disk&) { return {Code::unsupported, "this table has no files"}; }
};

// The first key after every key that starts with `prefix` (empty: none).
inline std::string after_prefix(std::string_view prefix) {
  std::string end(prefix);
  while (!end.empty() && static_cast<unsigned char>(end.back()) == 0xff) end.pop_back();
  if (!end.empty()) end.back() = static_cast<char>(static_cast<unsigned char>(end.back()) + 1);
  return end;
}

// Big-endian, so that bytewise order is numeric order.
inline void append_u64(std::string& key, uint64_t value) {
  const uint64_t bytes = htobe64(value);
  key.append(reinterpret_cast<const char*>(&bytes), sizeof bytes);
}
inline void append_u32(std::string& key, uint32_t value) {
  for (int shift = 24; shift >= 0; shift -= 8) key.push_back(static_cast<char>(value >> shift));
}
inline uint64_t read_u64(std::string_view key, size_t offset) {
  uint64_t value = 0;
  for (size_t i = 0; i < 8; ++i) value = value << 8 | static_cast<unsigned char>(key[offset + i]);
  return value;
}
inline uint32_t read_u32(std::string_view key, size_t offset) {
  uint32_t value = 0;
  for (size_t i = 0; i < 4; ++i) value = value << 8 | static_cast<unsigned char>(key[offset + i]);
  return value;
}

// The order of std::string. Keys are short, so a call of memcmp() costs more than the comparison.
struct BytewiseLess {
  using is_transparent = void;
  bool operator()(std::string_view a, std::string_view b) const {
    const size_t common = std::min(a.size(), b.size());
    size_t at = 0;
    while (at + 8 <= common && std::memcmp(a.data() + at, b.data() + at, 8) == 0) at += 8;
    while (at < common && a[at] == b[at]) ++at;
    if (at == common) return a.size() < b.size();
    return static_cast<unsigned char>(a[at]) < static_cast<unsigned char>(b[at]);
  }
};

}  // namespace dfs
