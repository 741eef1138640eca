// One answer to ListKeys, and the place where the next one begins.
#pragma once

#include <algorithm>

#include "actors/table.h"
#include "messages/doors/buckets.h"

namespace dfs {

// The lowest key after this key, or after all keys with this prefix. No key has a NUL.
inline std::string key_after(const KeyEntry& entry) {
  return entry.kind == KeyKind::prefix ? after_prefix(entry.key) : entry.key + '\1';
}

class KeyPage {
 public:
  explicit KeyPage(const ListKeys& request)
      : limit_(request.limit), list_{{}, false, std::max(request.from, request.prefix)} {}

  // The page ends with the first entry that has no room.
  void add(KeyEntry entry) {
    list_.more = list_.more || room() == 0 || key_bytes_ > kKeyBytesPerPage;
    if (list_.more) return;
    list_.from = entry.version.empty() ? key_after(entry) : entry.key;
    list_.after_version = entry.version;
    key_bytes_ += entry.key.size();
    list_.entries.push_back(std::move(entry));
  }
  // Ends the page early. All entries before `from` are in it.
  void end_at(std::string from) {
    if (std::exchange(list_.more, true)) return;
    list_.from = std::move(from);
    list_.after_version.clear();
  }
  // An empty `from` after an entry means that no key can follow.
  bool has_ended() const { return list_.more || (from().empty() && !list_.entries.empty()); }
  size_t room() const { return limit_ - list_.entries.size(); }
  const std::string& from() const { return list_.from; }
  KeyList take() { return std::move(list_); }

 private:
  static constexpr size_t kKeyBytesPerPage = 512 * 1024;

  const size_t limit_;
  KeyList list_;
  size_t key_bytes_ = 0;
};

}  // namespace dfs
