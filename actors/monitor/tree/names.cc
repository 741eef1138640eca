#include "actors/monitor/tree/names.h"

#include "actors/monitor/tree/operations.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

// Exists while IndexNames has work to do.
struct UnindexedRow {
  static constexpr bool kVersioned = false;
  Blob after;  // key of the last entry that is done
  DFS_FIELDS(after)
};

std::string unindexed_key() {
  return std::string(1, keys::kUnindexed);
}

std::string other_name_key(Ino ino, const Place& place) {
  std::string key = keys::with_u64(keys::kOtherName, ino);
  append_u64(key, place.parent);
  return key + place.name;
}

Place place_in(const std::string& key) {
  constexpr size_t kPrefixBytes = 1 + sizeof(Ino);
  return {read_u64(key, kPrefixBytes), key.substr(kPrefixBytes + sizeof(Ino)), {}};
}

// A scan also finds the names that this command has dropped, so look further until one is left.
Result<Place> next_name(VersionedRows& rows, Ino ino) {
  if (rows.has_steps()) {
    const auto added = rows.first_added(keys::with_u64(keys::kOtherName, ino));
    if (added) return place_in(*added);
  }
  for (size_t limit = 1; limit <= 2 * kHardLinksMax; limit *= 2) {
    DFS_VALUE(const std::vector<Place> names, other_names(rows, ino, limit));
    for (const Place& place : names) {
      DFS_VALUE(const auto row, rows.get<MarkRow>(other_name_key(ino, place)));
      if (row) return place;
    }
  }
  return Error{Code::corrupt, "inode " + std::to_string(ino) + " has fewer names than links"};
}

}  // namespace

bool is_first_name(const InodeRow& inode, const Place& place) {
  return !has_several_names(inode) || (inode.parent == place.parent && inode.name == place.name);
}

Result<std::vector<Place>> other_names(Rows& rows, Ino ino, size_t limit) {
  DFS_VALUE(const auto found, rows.first_keys(keys::with_u64(keys::kOtherName, ino), limit));
  std::vector<Place> names;
  for (const std::string& key : found) names.push_back(place_in(key));
  return names;
}

Result<void> add_other_name(VersionedRows& rows, const Place& known, const Place& added) {
  const Ino ino = known.entry->ino;
  DFS_VALUE(InodeRow inode, rows.require<InodeRow>(keys::inode(ino)));
  if (inode.links >= kHardLinksMax) {
    return Error{Code::too_large,
                 "the file has " + std::to_string(kHardLinksMax) + " names already; copy it",
                 {{"reason", reason::kLinks}}};
  }
  if (inode.links++ == 1) inode.name = known.name;
  rows.put(keys::inode(ino), std::move(inode));
  rows.put(other_name_key(ino, added), MarkRow());
  return {};
}

Result<void> replace_name(VersionedRows& rows, const Place& from, const Place& to) {
  const Ino ino = from.entry->ino;
  DFS_VALUE(InodeRow inode, rows.require<InodeRow>(keys::inode(ino)));
  if (!has_several_names(inode)) return {};  // VersionedRows::settle() does it
  if (is_first_name(inode, from)) {
    inode.parent = to.parent;
    inode.name = to.name;
  } else {
    rows.erase<MarkRow>(other_name_key(ino, from));
    rows.put(other_name_key(ino, to), MarkRow());
  }
  rows.put(keys::inode(ino), std::move(inode));
  return {};
}

Result<void> drop_name(VersionedRows& rows, const Place& place) {
  const Ino ino = place.entry->ino;
  DFS_VALUE(InodeRow inode, rows.require<InodeRow>(keys::inode(ino)));
  if (!has_several_names(inode)) {
    rows.erase<InodeRow>(keys::inode(ino));
    rows.erase<XattrRow>(keys::xattrs(ino));
    return place.is_directory() ? count(rows, 0, -1) : count(rows, -1, 0);
  }
  Place other = place;
  if (is_first_name(inode, place)) {
    DFS_VALUE(other, next_name(rows, ino));
    inode.parent = other.parent;
    inode.name = other.name;
  }
  rows.erase<MarkRow>(other_name_key(ino, other));
  --inode.links;
  rows.put(keys::inode(ino), std::move(inode));
  return {};
}

Result<void> require_name_index(VersionedRows& rows) {
  DFS_VALUE(TreeRow tree, rows.require<TreeRow>(keys::tree()));
  if (std::exchange(tree.names, true)) return {};
  rows.put(keys::tree(), tree);
  rows.put(unindexed_key(), UnindexedRow{Blob{std::string(1, keys::kEntry)}});
  return {};
}

Result<bool> is_indexing_names(Rows& rows) {
  DFS_VALUE(const auto left, rows.get<UnindexedRow>(unindexed_key()));
  return left.has_value();
}

Result<bool> begin_name_index(VersionedRows& rows) {
  DFS_VALUE(const TreeRow tree, rows.require<TreeRow>(keys::tree()));
  if (!tree.names) {
    DFS_CHECK(require_name_index(rows));
    DFS_CHECK(index_names(rows, IndexNames()));
  }
  DFS_VALUE(const bool indexing, is_indexing_names(rows));
  return !indexing;
}

Result<Pruned> index_names(VersionedRows& rows, const IndexNames& request) {
  DFS_VALUE(const auto left, rows.get<UnindexedRow>(unindexed_key()));
  if (!left) return Pruned{};
  std::vector<std::pair<std::string, std::string>> entries;
  const std::string end = after_prefix(std::string(1, keys::kEntry));
  DFS_CHECK(rows.scan(left->after.bytes + '\0', end, [&](auto key, auto value) {
    entries.emplace_back(key, value);
    return entries.size() < request.limit;
  }));
  for (const auto& [key, value] : entries) {
    DFS_VALUE(const EntryRow entry, decode<EntryRow>(value));
    DFS_VALUE(InodeRow inode, rows.require<InodeRow>(keys::inode(entry.ino)));
    if (!inode.name.empty()) continue;
    inode.name = key.substr(1 + sizeof(Ino));
    rows.amend(keys::inode(entry.ino), inode);
  }
  const bool more = entries.size() == request.limit;
  if (more) {
    rows.put(unindexed_key(), UnindexedRow{Blob{entries.back().first}});
  } else {
    rows.erase<UnindexedRow>(unindexed_key());
  }
  return Pruned{static_cast<uint32_t>(entries.size()), more};
}

}  // namespace dfs
