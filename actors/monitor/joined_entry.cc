#include "actors/monitor/joined_entry.h"

#include <algorithm>

#include "actors/monitor/rows/rows.h"
#include "messages/doors/batches.h"

namespace dfs {

namespace {

struct TypeOfInode {
  FileType type = InodeRow().type;
  DFS_FIELDS(type)
};

// Counters may change many times in one entry, and so may a directory that stays.
bool may_change_again(const std::string& key, const std::optional<std::string>& value) {
  switch (key[0]) {
    case keys::kEntry:
    case keys::kXattrs:
    case keys::kKeyVersion:
    case keys::kNullKeyVersion:
      return false;
    case keys::kInode: {
      if (!value) return false;
      const auto inode = decode<TypeOfInode>(*value);
      return inode && inode->type == FileType::directory;
    }
    default:
      return true;
  }
}

size_t answer_bytes_of(const std::vector<Event>& events) {
  constexpr size_t kBesideFields = 128;
  size_t bytes = 0;
  for (const Event& event : events) {
    bytes += kBesideFields;
    for (const auto& field : event.fields) bytes += field.second.size();
  }
  return bytes;
}

}  // namespace

// All events of an entry must fit into one answer.
bool JoinedEntry::take(const Batch& changes, const std::vector<Event>& events) {
  const auto clashes = [&](const auto& change) {
    return changed_.contains(change.first) && !may_change_again(change.first, change.second);
  };
  const size_t event_bytes = event_bytes_ + answer_bytes_of(events);
  if (event_bytes > kBatchEventBytesMax || std::ranges::any_of(changes.changes(), clashes)) {
    return false;
  }
  event_bytes_ = event_bytes;
  events_ += static_cast<uint32_t>(events.size());
  for (const auto& [kind, bytes] : changes.dropped()) dropped_.drop(kind, bytes);
  for (const auto& [key, value] : changes.changes()) changed_.insert_or_assign(key, value);
  return true;
}

void JoinedEntry::finish(Batch& batch) {
  batch.append(std::move(dropped_));
  for (auto& [key, value] : changed_) value ? batch.put(key, std::move(*value)) : batch.erase(key);
}

Result<std::optional<std::string>> JoinedEntry::get(std::string_view key) {
  const auto changed = changed_.find(key);
  if (changed != changed_.end()) return changed->second;
  return table_.get(key);
}

Result<void> JoinedEntry::scan(std::string_view from, std::string_view until, const Visit& visit) {
  auto next = changed_.lower_bound(from);
  bool goes_on = true;
  const auto visit_changed = [&](const auto& is_due) {
    for (; goes_on && next != changed_.end() && is_due(next->first); ++next) {
      if (next->second) goes_on = visit(next->first, *next->second);
    }
  };
  DFS_CHECK(table_.scan(from, until, [&](std::string_view key, std::string_view value) {
    visit_changed([&](std::string_view changed) { return changed <= key; });
    if (goes_on && !changed_.contains(key)) goes_on = visit(key, value);
    return goes_on;
  }));
  visit_changed([&](std::string_view changed) { return until.empty() || changed < until; });
  return {};
}

}  // namespace dfs
