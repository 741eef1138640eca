// The format of the files of the archive, and of a backup: sealed records (README.md).
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/replica/replica_rows.h"
#include "messages/key_wrap.h"

namespace dfs::archive {

inline constexpr uint32_t kFormat = 1;

enum class RecordKind : uint8_t {
  base = 1,   // begins a base
  file = 2,   // the next bytes of a file of the table
  end = 3,    // ends a base
  log = 4,    // begins a log
  piece = 5,  // log entries
};

struct RecordHead {
  RecordKind kind = RecordKind::end;
  std::string cluster = {};  // these two in the first record
  uint64_t incarnation = 0;
  // Of a base: its state. Of a piece: its last entry, with hash 0 if the writer did not know it.
  AppliedRow at = {};
  std::string name = {};  // of a file
  DFS_FIELDS(kind, cluster, incarnation, at, name)
};

struct Record {
  RecordHead head;
  std::string bytes = {};
};

// Makes the bytes of one file. A reader needs the key, and notices a changed or moved record.
class Sealer {
 public:
  Sealer(WrappingKey key, RandomBytes random) : key_(std::move(key)), random_(std::move(random)) {}
  std::string seal(const Record& record);
  bool has_key(const WrappingKey& key) const { return key.bytes == key_.bytes; }

 private:
  const WrappingKey key_;
  const RandomBytes random_;
  std::string salt_;
  uint64_t records_ = 0;
};

class Unsealer {
 public:
  explicit Unsealer(WrappingKey key) : key_(std::move(key)) {}
  void add(std::string_view bytes);
  // Nothing if more bytes are needed. Errors: `corrupt`, and `unsupported` for a newer format.
  Result<std::optional<Record>> next();

 private:
  Result<void> take_preamble();

  const WrappingKey key_;
  std::string buffer_;
  size_t used_ = 0;  // of the buffer
  std::string salt_;
  uint64_t records_ = 0;
};

}  // namespace dfs::archive
