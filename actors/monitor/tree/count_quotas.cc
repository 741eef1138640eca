#include <deque>

#include "actors/monitor/rows/past_rows.h"
#include "actors/monitor/tree/names.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/tree/quotas.h"

namespace dfs {

namespace {

struct Uncounted {
  Ino directory = 0;
  UncountedRow row;
};

// Goes on counting what there was when one quota was set. A directory below one that is counted
// waits in a row of its own, so no command recurses, however deep the tree.
class Count {
 public:
  Count(VersionedRows& rows, std::string key, uint32_t limit)
      : rows_(rows), key_(std::move(key)), limit_(limit) {}

  Result<Pruned> run() {
    auto quota = rows_.get<QuotaRow>(key_);
    if (!quota) return quota.error();
    DFS_CHECK(collect());
    if (*quota) {
      quota_ = std::move(**quota);
      PastRows then(rows_.table(), Moment{quota_.since, 0, {}}, rows_.index() - 1);
      while (!left_.empty() && looked_at_ < limit_) DFS_CHECK(count_first(then));
      quota_.counting = more_ || !left_.empty();
      if (!quota_.counting) rows_.note("quota-counted", told());
      rows_.put(key_, std::move(quota_));
    } else {
      for (const Uncounted& each : left_) rows_.erase<UncountedRow>(row_of(each.directory));
    }
    return Pruned{looked_at_, true};
  }

 private:
  std::string row_of(Ino directory) const { return keys::uncounted(key_, directory); }

  std::map<std::string, std::string> told() const {
    const std::string user = "user " + std::to_string(read_u64(key_, 2));
    return {{"at", quota_.path.empty() ? user : quota_.path},
            {"bytes", std::to_string(quota_.bytes)},
            {"files", std::to_string(quota_.files)}};
  }

  Result<void> collect() {
    std::optional<Error> failed;
    const std::string prefix = keys::uncounted_for(key_);
    DFS_CHECK(rows_.scan(prefix, after_prefix(prefix), [&](auto key, auto value) {
      more_ = left_.size() == limit_;
      if (more_) return false;
      auto row = decode<UncountedRow>(value);
      if (!row) failed = row.error();
      if (row) left_.push_back({read_u64(key, prefix.size()), std::move(*row)});
      return !failed;
    }));
    if (failed) return *failed;
    return {};
  }

  // As many entries of the first directory as there is time for.
  Result<void> count_first(PastRows& then) {
    Uncounted first = std::move(left_.front());
    left_.pop_front();
    ++looked_at_;
    // Of a quota that was removed, and then set anew.
    if (first.row.since != quota_.since) {
      rows_.erase<UncountedRow>(row_of(first.directory));
      return {};
    }
    std::vector<std::pair<std::string, EntryRow>> entries;
    bool whole = true;
    std::optional<Error> failed;
    const std::string prefix = keys::entries(first.directory);
    std::string from = prefix + first.row.after;
    if (!first.row.after.empty()) from.push_back('\0');
    DFS_CHECK(then.scan(from, after_prefix(prefix), [&](auto key, auto value) {
      whole = looked_at_ < limit_;
      if (!whole) return false;
      auto entry = decode<EntryRow>(value);
      if (!entry) failed = entry.error();
      if (entry) entries.emplace_back(key.substr(prefix.size()), *entry);
      ++looked_at_;
      return !failed;
    }));
    if (failed) return *failed;
    for (const auto& [name, entry] : entries)
      DFS_CHECK(add(then, Place{first.directory, name, entry}));
    if (whole) {
      rows_.erase<UncountedRow>(row_of(first.directory));
      return {};
    }
    if (!entries.empty()) first.row.after = entries.back().first;
    rows_.put(row_of(first.directory), first.row);
    left_.push_front(std::move(first));
    return {};
  }

  Result<void> add(PastRows& then, const Place& place) {
    const EntryRow& entry = *place.entry;
    const auto inode = then.require<InodeRow>(keys::inode(entry.ino));
    if (!inode) return inode.error();
    const bool counts = !quota_.path.empty() || inode->uid == read_u64(key_, 2);
    if (counts && is_first_name(*inode, place)) {
      const Usage usage = usage_of(*inode);
      quota_.bytes += usage.bytes;
      quota_.files += usage.files;
    }
    if (entry.type != FileType::directory || inode->entries == 0) return {};
    const UncountedRow row{quota_.since, ""};
    rows_.put(row_of(entry.ino), row);
    left_.push_back({entry.ino, row});
    return {};
  }

  VersionedRows& rows_;
  const std::string key_;
  const uint32_t limit_;
  QuotaRow quota_;
  std::deque<Uncounted> left_;
  bool more_ = false;
  uint32_t looked_at_ = 0;
};

}  // namespace

Result<Pruned> count_quotas(VersionedRows& rows, const CountQuotas& request) {
  std::optional<std::string> first;
  const std::string prefix(1, keys::kUncounted);
  DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto key, auto) {
    first = key;
    return false;
  }));
  if (!first) return Pruned{};
  return Count(rows, quota_of_uncounted(*first), request.limit).run();
}

}  // namespace dfs
