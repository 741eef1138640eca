// The files of a RocksDB whose disk may be full. RocksDB does not survive a write that fails: that
// of the distribution asserts soon afterwards. So it sees no such write: a file begins with some
// space reserved, and where there is none RocksDB's own threads wait for it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "messages/result.h"

namespace rocksdb {
class Env;
}

namespace dfs {

class RocksFiles {
 public:
  // Reserved when a file is begun: `file_bytes` for rows, `log_bytes` for a write-ahead log.
  // `directory`: of the database.
  RocksFiles(std::string directory, uint64_t file_bytes, uint64_t log_bytes);
  ~RocksFiles();
  RocksFiles(const RocksFiles&) = delete;
  RocksFiles& operator=(const RocksFiles&) = delete;

  rocksdb::Env* env() const;  // for rocksdb::Options; must outlive the database

  // From now on a write that finds no space waits until there is some. Before begin() and after
  // end() it fails.
  void begin();
  void end();
  bool waits() const;  // a write waits right now
  void pause() const;  // for a moment, in which RocksDB goes on; blocks

  // The first write that failed. No file of rows is taken over by the database after it.
  std::optional<Error> failure() const;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace dfs
