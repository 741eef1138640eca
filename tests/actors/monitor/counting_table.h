// A table in memory that counts the rows that its scans visit.
#pragma once

#include "actors/table/mem_table.h"

namespace dfs {

class ScanCountingTable : public MemTable {
 public:
  Result<void> scan(std::string_view from, std::string_view until, const Visit& visit) override {
    return MemTable::scan(from, until, [&](std::string_view key, std::string_view value) {
      ++scanned;
      return visit(key, value);
    });
  }
  size_t scanned = 0;
};

// It counts the rows that are asked for by their keys too.
class ReadCountingTable : public ScanCountingTable {
 public:
  Result<std::optional<std::string>> get(std::string_view key) override {
    ++scanned;
    return MemTable::get(key);
  }
};

}  // namespace dfs
