// Values by key, in the order of their last use. The owner says what counts as a use, and when the
// oldest entry must go. Not thread-safe.
#pragma once

#include <cstddef>
#include <list>
#include <string>
#include <string_view>
#include <type_traits>
#include <unordered_map>
#include <utility>
#include <variant>

#include "messages/result.h"

namespace dfs {

// An iterator stays valid until its entry is erased. `Map` may be std::map, for keys that have no
// hash or that need an order.
template <class Key, class Value = std::monostate,
          template <class...> class Map = std::unordered_map>
class LruList {
  using Entries = std::list<std::pair<const Key, Value>>;
  // The index does not copy a text. It points into the entry.
  using KeyView = std::conditional_t<std::is_same_v<Key, std::string>, std::string_view, Key>;

 public:
  using iterator = typename Entries::iterator;
  using const_iterator = typename Entries::const_iterator;

  LruList() = default;
  LruList(const LruList& other) {
    for (const auto& [key, value] : other) add(key, value);
  }
  LruList(LruList&&) = default;
  LruList& operator=(LruList other) {
    entries_.swap(other.entries_);
    index_.swap(other.index_);
    return *this;
  }

  // The oldest entry comes first.
  iterator begin() { return entries_.begin(); }
  iterator end() { return entries_.end(); }
  const_iterator begin() const { return entries_.begin(); }
  const_iterator end() const { return entries_.end(); }
  iterator oldest() { return begin(); }
  size_t size() const { return entries_.size(); }
  bool empty() const { return entries_.empty(); }

  // These leave the order as it is. find() returns end() for an unknown key.
  bool contains(const KeyView& key) const { return index_.contains(key); }
  iterator find(const KeyView& key) {
    const auto found = index_.find(key);
    return found == index_.end() ? end() : found->second;
  }
  const_iterator find(const KeyView& key) const {
    const auto found = index_.find(key);
    return found == index_.end() ? end() : const_iterator(found->second);
  }
  const Map<KeyView, iterator>& by_key() const { return index_; }

  // The key must be new. Its entry becomes the youngest.
  iterator add(Key key, Value value = Value()) {
    const iterator entry = entries_.emplace(end(), std::move(key), std::move(value));
    const bool is_new = index_.emplace(entry->first, entry).second;
    DFS_ASSERT(is_new);
    return entry;
  }
  // Makes the entry the youngest.
  void touch(iterator entry) { entries_.splice(end(), entries_, entry); }

  void erase(iterator entry) {
    index_.erase(entry->first);
    entries_.erase(entry);
  }
  // An unknown key does no harm.
  void forget(const KeyView& key) {
    if (const iterator entry = find(key); entry != end()) erase(entry);
  }
  void clear() {
    index_.clear();
    entries_.clear();
  }

 private:
  Entries entries_;
  Map<KeyView, iterator> index_;
};

}  // namespace dfs
