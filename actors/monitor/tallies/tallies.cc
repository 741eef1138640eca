#include "actors/monitor/tallies/tallies.h"

#include <algorithm>
#include <array>

#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/tallies/savings.h"

namespace dfs {

namespace {

constexpr size_t kCountedBytesMax = 4 << 20;  // of the rows that one command counts

// The beginnings of the keys that the first count reads, in their order. It also lists tiny packs.
constexpr std::array<std::string_view, 5> kCountedRanges = {"B", "V", "hi", "i", keys::kPacks};
static_assert(keys::kSmallBytes == 'B' && keys::kKeyVersion == 'V' && keys::kHistory == 'h' &&
              keys::kInode == 'i');

// As much of a KeyVersionRow as the tallies need.
struct TalliedVersion {
  Blob inode;  // empty: a delete marker
  bool counted = false;
  int64_t replaced_ms = 0;
  DFS_FIELDS(inode, counted, replaced_ms)
};

int64_t data_in(const InodeRow& file) {
  return static_cast<int64_t>(inline_bytes_of(file) + data_bytes(file.slices));
}

}  // namespace

// Encrypted content is a little longer than the file.
uint64_t inline_bytes_of(const InodeRow& inode) {
  if (inode.type != FileType::file) return 0;
  return std::min<uint64_t>(inode.size, inode.content.bytes.size());
}

void Tallies::add_content(const InodeRow& file, int sign) {
  const int64_t bytes = sign * static_cast<int64_t>(inline_bytes_of(file));
  totals_.on_heads += bytes;
  totals_.all_on_heads += bytes;
  uses_.add(file.slices, sign);
}

// A directory counts in its own tally. So its removal takes all out of the tree at once.
void Tallies::add_inode(Ino ino, const InodeRow& inode, int sign) {
  if (inode.type == FileType::directory) return trees_.add(ino, {.directories = 1}, sign);
  add_content(inode, sign);
  if (inode.links == 0) return;
  const auto size = static_cast<int64_t>(inode.size);
  if (inode.type == FileType::file) {
    trees_.add(inode.parent, {.files = 1, .bytes = size, .data = data_in(inode)}, sign);
  } else {
    trees_.add(inode.parent, {.others = 1, .other_bytes = size}, sign);
  }
}

// A directory that is not counted yet may have a tally already, for the files below it.
void Tallies::note_inode(Ino ino, const std::optional<InodeRow>& before,
                         const std::optional<InodeRow>& after) {
  const bool was_directory = before && before->type == FileType::directory;
  if (was_directory && (!after || after->parent != before->parent)) trees_.displace(ino);
  if (!totals_.complete && !totals_.counts(keys::inode(ino))) return;
  if (before) add_inode(ino, *before, -1);
  if (after) add_inode(ino, *after, 1);
}

void Tallies::note_history(const std::string& key, const InodeRow& version) {
  if (totals_.counts(key)) totals_.all_on_heads += static_cast<int64_t>(inline_bytes_of(version));
}

// The latest version shares its content with the file of the key.
Result<void> Tallies::add_key_version(Ino bucket, std::string_view value, int sign) {
  DFS_VALUE(const TalliedVersion version, decode<TalliedVersion>(value));
  TallyRow former;
  if (!version.inode.bytes.empty()) {
    DFS_VALUE(const InodeRow file, decode<InodeRow>(version.inode.bytes));
    add_content(file, sign);
    if (version.counted || version.replaced_ms != 0) former.data = data_in(file);
  }
  trees_.add(bucket, former, sign);
  return {};
}

Result<void> Tallies::add_row(std::string_view key, std::string_view value, int sign) {
  if (key[0] == keys::kKeyVersion) return add_key_version(read_u64(key, 1), value, sign);
  if (key[0] == keys::kSmallBytes) {
    DFS_VALUE(const SmallBytesRow bytes, decode<SmallBytesRow>(value));
    totals_.all_on_heads += sign * static_cast<int64_t>(bytes.size());
  } else if (key[0] == keys::kHistory && key[1] == keys::kInode) {
    DFS_VALUE(const HistoryRow row, decode<HistoryRow>(value));
    DFS_VALUE(const InodeRow version, decode<InodeRow>(row.value.bytes));
    totals_.all_on_heads += sign * static_cast<int64_t>(inline_bytes_of(version));
  } else if (key[0] == keys::kInode) {
    DFS_VALUE(const InodeRow inode, decode<InodeRow>(value));
    add_inode(read_u64(key, 1), inode, sign);
  }
  return {};
}

Result<void> Tallies::note_rows(char kind) {
  Result<void> noted;
  rows_.visit_changes(kind, [&](auto& key, auto& before, auto& now) {
    if (!totals_.counts(key)) return;
    if (before && noted) noted = add_row(key, *before, -1);
    if (now && noted) noted = add_row(key, *now, 1);
  });
  return noted;
}

Result<void> Tallies::finish() {
  for (const char kind : {keys::kSmallBytes, keys::kKeyVersion, keys::kHistory}) {
    DFS_CHECK(note_rows(kind));
  }
  rows_.visit_changes(keys::kOrphan,
                      [&](auto& key, auto&, auto&) { trees_.displace(read_u64(key, 1)); });
  DFS_CHECK(trees_.store());
  DFS_CHECK(uses_.drop_erased_indexes());
  DFS_CHECK(uses_.store());
  DFS_CHECK(uses_.count_bytes());
  DFS_CHECK(count_savings(rows_));
  rows_.put(keys::kTotals, totals_);
  return {};
}

Result<Pruned> Tallies::build(uint32_t limit) {
  DFS_VALUE(Pruned done, totals_.complete ? take_late_indexes() : count_next_rows(limit));
  DFS_CHECK(trees_.store());
  DFS_CHECK(uses_.store());
  rows_.put(keys::kTotals, totals_);
  done.more = !totals_.complete || totals_.has_late_indexes;
  return done;
}

Result<Pruned> Tallies::count_next_rows(uint32_t limit) {
  std::vector<std::pair<std::string, std::string>> found;
  size_t bytes = 0;
  const auto has_room = [&] { return found.size() < limit && bytes < kCountedBytesMax; };
  for (const std::string_view range : kCountedRanges) {
    const std::string from = std::max(std::string(range), totals_.next.bytes);
    if (!has_room() || from >= after_prefix(range)) continue;
    DFS_CHECK(rows_.scan(from, after_prefix(range), [&](auto key, auto value) {
      found.emplace_back(key, value);
      bytes += value.size();
      return has_room();
    }));
  }
  for (const auto& [key, value] : found) {
    if (key.starts_with(keys::kPacks)) {
      DFS_VALUE(const PackRow pack, decode<PackRow>(value));
      list_if_tiny(rows_, read_u64(key, key.size() - sizeof(ObjectId)), pack);
    } else {
      DFS_CHECK(add_row(key, value, 1));
    }
  }
  totals_.complete = has_room();
  totals_.next.bytes = totals_.complete ? "" : found.back().first + '\0';
  return Pruned{static_cast<uint32_t>(found.size())};
}

Result<Pruned> Tallies::take_late_indexes() {
  DFS_VALUE(const auto marks, rows_.first_keys(keys::kLateIndexes, ObjectUses::kIndexesAtOnce));
  for (const std::string& mark : marks) {
    rows_.erase(mark);
    uses_.look_at(read_u64(mark, mark.size() - sizeof(ObjectId)));
  }
  totals_.has_late_indexes = marks.size() == ObjectUses::kIndexesAtOnce;
  return Pruned{static_cast<uint32_t>(marks.size())};
}

Result<Pruned> count_for_tallies(PendingRows& rows, uint32_t limit) {
  DFS_VALUE(const auto totals, rows.get<TotalsRow>(keys::kTotals));
  return Tallies(rows, totals.value_or(TotalsRow())).build(std::max(limit, 1u));
}

}  // namespace dfs
