// The CRC tables of the blocks read last, so that a read costs one access to the disk.
#pragma once

#include <map>
#include <memory>

#include "actors/storage/blocks/segment_format.h"
#include "messages/lru_list.h"

namespace dfs::storage {

class TableCache {
 public:
  explicit TableCache(size_t bytes_max) : bytes_max_(bytes_max) {}

  // The table of the extent at segment and offset, or null.
  std::shared_ptr<const ChunkTable> find(uint32_t segment, uint64_t offset) {
    const auto found = entries_.find({segment, offset});
    if (found == entries_.end()) return nullptr;
    entries_.touch(found);
    return found->second;
  }

  void insert(uint32_t segment, uint64_t offset, std::shared_ptr<const ChunkTable> table) {
    erase(segment, offset);
    bytes_ += cost(*table);
    entries_.add({segment, offset}, std::move(table));
    while (bytes_ > bytes_max_) drop(entries_.oldest());
  }

  void erase(uint32_t segment, uint64_t offset) {
    const auto found = entries_.find({segment, offset});
    if (found != entries_.end()) drop(found);
  }

  size_t bytes() const { return bytes_; }

 private:
  using Entries =
      LruList<std::pair<uint32_t, uint64_t>, std::shared_ptr<const ChunkTable>, std::map>;
  static size_t cost(const ChunkTable& table) { return table.size() * 4 + 160; }  // and its nodes
  void drop(Entries::iterator entry) {
    bytes_ -= cost(*entry->second);
    entries_.erase(entry);
  }

  const size_t bytes_max_;
  size_t bytes_ = 0;
  Entries entries_;
};

}  // namespace dfs::storage
