#include "actors/table/held_rows.h"

#include <algorithm>

namespace dfs {

namespace {

size_t bytes_of(const HeldRows::Value& value) {
  return value ? value->size() : 0;
}

// The empty key counts like one that begins with NUL.
size_t kind_of(std::string_view key) {
  return key.empty() ? 0 : static_cast<unsigned char>(key[0]);
}

}  // namespace

void HeldRows::write(const Batch& batch) {
  for (const auto& [key, value] : batch.changes()) {
    const auto [row, added] = changed_.try_emplace(key);
    bytes_ -= bytes_of(row->second);
    bytes_ += bytes_of(value) + (added ? key.size() : 0);
    row->second = value;
    kinds_.set(kind_of(key));
  }
}

const HeldRows::Value* HeldRows::find(std::string_view key) const {
  if (const auto row = changed_.find(key); row != changed_.end()) return &row->second;
  if (const auto row = known_.find(key); row != known_.end()) return &row->second;
  return nullptr;
}

void HeldRows::remember(std::string_view key, const Value& value) {
  if (key.size() + bytes_of(value) > kRememberedBytesMax) return;
  // Those that are used often come back at once.
  if (known_.size() >= kRowsMax) known_.clear();
  known_.emplace(key, value);
}

bool HeldRows::may_change(std::string_view from, std::string_view until) const {
  // A bound of one byte lies before all keys that begin with that byte.
  const size_t end = until.empty() ? kinds_.size() : kind_of(until) + (until.size() > 1 ? 1 : 0);
  for (size_t kind = kind_of(from); kind < std::max<size_t>(end, 1); ++kind) {
    if (kinds_[kind]) return true;
  }
  return false;
}

void HeldRows::each_change(
    const std::function<void(const std::string& key, const Value& value)>& visit) {
  std::vector<const Rows::value_type*> changes;
  changes.reserve(changed_.size());
  for (const auto& row : changed_) changes.push_back(&row);
  std::sort(changes.begin(), changes.end(),
            [](const auto* a, const auto* b) { return a->first < b->first; });
  for (const auto* row : changes) visit(row->first, row->second);
}

void HeldRows::handed_over() {
  known_.swap(changed_);
  changed_.clear();  // it keeps its buckets
  kinds_.reset();
  bytes_ = 0;
}

void HeldRows::clear() {
  changed_.clear();
  known_.clear();
  kinds_.reset();
  bytes_ = 0;
}

}  // namespace dfs
