// File content on a disk of this machine, so that it need not be fetched again. One directory
// serves all processes of a user at once.
//
// Kept are parts of objects, as storage nodes sent them; those of an encrypted file stay encrypted,
// and their key is not kept. An object never changes, so nothing here can be out of date: whoever
// opens a file learns from the heads which object it is now, and whether it may be read.
//
// There is one file per object: a header, a record of 8 bytes for each part, and the parts at their
// places, with holes. Nothing is synced. A part is there when its record is whole, and good when it
// matches its checksum, so whatever a killed process or a power cut leaves behind is noticed and
// fetched anew. Who keeps the same part twice writes the same bytes; only making room is done by
// one process at a time, under a lock.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/client/cache/cache_eviction.h"
#include "actors/disk.h"
#include "messages/ids.h"
#include "messages/types.h"

namespace dfs {

// An object, as it is known for good. A cluster that was rebuilt after losing all its heads might
// give a number again: size and checksum of the content tell the two apart.
struct CacheKey {
  std::string cluster;
  ObjectId object = 0;
  uint64_t bytes = 0;   // as stored
  uint32_t crc32c = 0;  // of the content
  std::string name() const;
};

// What is kept of one object. All methods block; several threads may call them at once.
class CachedObject {
 public:
  // Whether the part was there when this was opened.
  bool has(uint32_t part) const { return part < records_.size() && records_[part].whole(); }
  uint32_t crc_of(uint32_t part) const { return records_[part].crc; }
  uint32_t bytes_of(uint32_t part) const;
  // `out` has room for bytes_of(part). The caller compares the checksum.
  Result<void> read(uint32_t part, uint8_t* out) const;
  Result<void> keep(uint32_t part, std::string_view bytes, uint32_t crc);
  // So many bytes were read: what is used stays longer.
  void note_use(uint64_t bytes);

 private:
  friend class DiskCache;
  // Of one part: a claim on its space, or its checksum, or nothing.
  struct Record {
    uint32_t crc = 0;
    uint32_t check = 0;
    bool whole() const { return check == ~crc; }
    bool absent() const { return crc == 0 && check == 0; }
  };

  CachedObject(std::unique_ptr<File> file, uint64_t bytes);
  bool load();
  Result<void> claim(uint32_t first, uint32_t count);
  uint64_t place_of(uint32_t part) const;
  uint64_t claimed_bytes() const;

  std::unique_ptr<File> file_;
  const uint64_t bytes_;
  std::vector<Record> records_;  // as they were when it was opened
  CacheEntry entry_;             // likewise
};

struct CacheStatus {
  struct Pin {
    std::string path;
    uint64_t bytes = 0;       // of the file, as stored
    uint64_t kept_bytes = 0;  // of those, here
  };
  uint64_t objects = 0;
  uint64_t bytes = 0;  // an object counts for kCachedBytesMin at least
  uint64_t bytes_max = 0;
  uint64_t served_bytes = 0;  // read from here instead of from the cluster, ever
  std::vector<Pin> pins;
};

inline constexpr uint64_t kCachedBytesMin = 64 << 10;  // of an object: bounds how many there are
inline constexpr uint64_t kCachedShareMax = 4;         // no object has more than a quarter of all
inline constexpr size_t kCachePinsMax = 1000;

// All methods block; several threads may call them at once. `busy`: another process makes room just
// now; try again in a moment.
class DiskCache {
 public:
  // Keeps at most `bytes_max`, and less where the disk would be fuller than 95 % with it. The
  // directory is made when it is needed.
  DiskCache(std::shared_ptr<Disk> disk, std::string directory, uint64_t bytes_max);

  const std::string& directory() const { return directory_; }

  bool takes(uint64_t file_bytes) const { return file_bytes <= bytes_max_ / kCachedShareMax; }
  // A sliced file has a pin for each object. unpin() and status() treat them as one.
  static std::string pin_of_slice(const std::string& path, ObjectId object) {
    return path + '\0' + std::to_string(object);
  }

  // What there is of the object; null: nothing.
  std::shared_ptr<CachedObject> find(const CacheKey& key) const;
  // Makes room for some parts of the object, `count` from `first` on. With the path of a file
  // (`pinned`) the object stays until that is unpinned or pinned with other content. `too_large`,
  // `no_space`, `io_error`, `busy`.
  Result<std::shared_ptr<CachedObject>> admit(const CacheKey& key, uint32_t first, uint32_t count,
                                              const std::string& pinned = {});

  Result<CacheStatus> status() const;
  // Removes all, pinned or not; returns how many bytes that were.
  Result<uint64_t> clear();
  // False when the path was not pinned. What was pinned stays like anything else.
  Result<bool> unpin(const std::string& path);

 private:
  struct Ledger;
  struct Pins;

  std::string path_of(const std::string& name) const { return directory_ + "/" + name; }
  Result<std::unique_ptr<DiskLock>> lock() const;
  std::shared_ptr<CachedObject> open(const std::string& name, uint64_t bytes) const;
  Result<std::shared_ptr<CachedObject>> create(const CacheKey& key, Ledger& ledger);
  Result<void> pin(const std::string& path, const std::string& name);
  // Of all objects. With `cleans`, which needs the lock, what is of no use is removed.
  std::vector<CacheEntry> entries(bool cleans) const;
  Result<void> make_room(Ledger& ledger, uint64_t bytes, const std::string& name);
  uint64_t allowance(uint64_t used) const;
  Ledger load_ledger() const;
  Result<void> save(const Ledger& ledger) const;
  Pins load_pins() const;
  Result<void> save(const Pins& pins) const;

  const std::shared_ptr<Disk> disk_;
  const std::string directory_;
  const uint64_t bytes_max_;
};

}  // namespace dfs
