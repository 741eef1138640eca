// What was found out about some bytes at a cost, such as that a signature is right, so that it
// costs one look-up when they come again. Bounded: what was unused for longest goes first. Not
// thread-safe.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>

#include "messages/lru_list.h"
#include "messages/result.h"

namespace dfs {

template <class Value>
class Remembered {
 public:
  explicit Remembered(size_t max) : max_(max) { DFS_ASSERT(max > 0); }

  // Null when it was not remembered, or is no longer. Valid until the next call.
  const Value* find(std::string_view bytes) {
    const auto entry = entries_.find(bytes);
    if (entry == entries_.end()) return nullptr;
    entries_.touch(entry);
    return &entry->second;
  }

  // The bytes are not remembered yet. Valid until the next call.
  const Value* remember(std::string_view bytes, Value value) {
    if (entries_.size() >= max_) entries_.erase(entries_.oldest());
    return &entries_.add(std::string(bytes), std::move(value))->second;
  }

  void forget(std::string_view bytes) { entries_.forget(bytes); }
  void clear() { entries_.clear(); }

 private:
  size_t max_;
  LruList<std::string, Value> entries_;
};

}  // namespace dfs
