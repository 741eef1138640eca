// A rewrite or a repack gives content a new object. Until the vault has that one, it keeps the
// former ones, the *predecessors* (../vault.md#predecessors).
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/rows/vault_rows.h"

namespace dfs {

// Where a member was in a former pack.
struct FormerMember {
  ObjectId object = 0;
  uint64_t offset = 0;
  MemberFrames frames = {};
  DFS_FIELDS(object, offset, frames)
};

struct Predecessor {
  ObjectId object = 0;
  ObjectRow row = {};  // of a rewritten object, without its layout
  Blob pack_key = {};  // these two of a pack
  std::vector<FormerMember> members = {};
  DFS_FIELDS(object, row, pack_key, members)
};

// Of the new object in the key. A successor has one, and a pack may have several.
struct PredecessorsRow {
  static constexpr bool kVersioned = false;
  std::vector<Predecessor> all = {};
  DFS_FIELDS(all)
};

namespace keys {

inline constexpr std::string_view kPredecessors = "saved-before/";
// While a row has this prefix and the number of an object, the checks do not delete that object.
inline constexpr std::string_view kKeptForNew = "saved-kept/";

inline std::string predecessors(ObjectId object) {
  return numbered(std::string(kPredecessors), object);
}
inline std::string kept_for_new(ObjectId predecessor) {  // the prefix
  return numbered(std::string(kKeptForNew), predecessor);
}

}  // namespace keys

inline Result<std::vector<Predecessor>> predecessors_of(Rows& rows, ObjectId object) {
  DFS_VALUE(auto row, rows.get<PredecessorsRow>(keys::predecessors(object)));
  return row ? std::move(row->all) : std::vector<Predecessor>();
}

// The predecessor with that member. With 0, that of a successor.
inline const Predecessor* predecessor_with(const std::vector<Predecessor>& all, ObjectId member) {
  const auto found = std::ranges::find_if(all, [member](const Predecessor& each) {
    return member == 0 || std::ranges::contains(each.members, member, &FormerMember::object);
  });
  return found != all.end() ? &*found : nullptr;
}

inline Result<bool> is_predecessor(Rows& rows, ObjectId object) {
  DFS_VALUE(const auto marks, rows.first_keys(keys::kept_for_new(object), 1));
  return !marks.empty();
}

// The row of an object whose keys the bucket has got. A check may have found some of them bad.
inline Result<std::optional<SavedRow>> sent_object(Rows& rows, ObjectId object) {
  DFS_VALUE(auto saved, rows.get<SavedRow>(keys::saved(object)));
  if (saved && !saved->is_whole() && saved->mend_until == 0) saved.reset();
  return saved;
}

}  // namespace dfs
