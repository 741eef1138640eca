// A rewrite or a repack gives content a new object. Until the vault has that one, it keeps the
// former ones, the *predecessors* (../vault.md#predecessors). For a first pack and for the own
// objects of a file, it keeps an earlier point instead.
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

// What the leader has stored anew for one file. The object has the ranges one after the other.
struct FileRangesRow {
  static constexpr bool kVersioned = false;
  Ino ino = 0;  // 0: the object is no such copy
  uint64_t version = 0;
  std::vector<FileRange> ranges = {};
  uint32_t crc32c = 0;
  DFS_FIELDS(ino, version, ranges, crc32c)
};

// A point may have a member under its number, and any content as a part of its file.
struct SourceContent {
  ObjectId member = 0;  // 0: the content of an object that is no pack
  FileRangesRow file = {};
  DFS_FIELDS(member, file)
};

// The last point before the entry `before` may have this content in another form.
struct SourcePoint {
  VaultPoint newest = {};  // at that entry; a later one may have been under way
  LogIndex before = 0;
  std::vector<SourceContent> contents = {};
  DFS_FIELDS(newest, before, contents)
};

// Of the new object in the key. A pack may have several.
struct SourcePointsRow {
  static constexpr bool kVersioned = false;
  std::vector<SourcePoint> all = {};
  DFS_FIELDS(all)
};

namespace keys {

inline constexpr std::string_view kPredecessors = "saved-before/";
// While a row has this prefix and the number of an object, the checks do not delete that object.
inline constexpr std::string_view kKeptForNew = "saved-kept/";
inline constexpr std::string_view kSourcePoints = "saved-source/";
// The checks delete no point from the one in the first of these keys on.
inline constexpr std::string_view kKeptPoints = "saved-kept-point/";
// A small object has such a row while its bytes are on the heads.
inline constexpr std::string_view kFileRanges = "saved-ranges/";

inline std::string predecessors(ObjectId object) {
  return numbered(std::string(kPredecessors), object);
}
inline std::string kept_for_new(ObjectId predecessor) {  // the prefix
  return numbered(std::string(kKeptForNew), predecessor);
}
inline std::string source_points(ObjectId object) {
  return numbered(std::string(kSourcePoints), object);
}
inline std::string kept_point(const VaultPoint& point, ObjectId object) {
  return numbered(numbered(numbered(std::string(kKeptPoints), point.writer), point.index), object);
}
inline std::string file_ranges(ObjectId object) {
  return numbered(std::string(kFileRanges), object);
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

inline Result<std::vector<SourcePoint>> source_points_of(Rows& rows, ObjectId object) {
  DFS_VALUE(auto row, rows.get<SourcePointsRow>(keys::source_points(object)));
  return row ? std::move(row->all) : std::vector<SourcePoint>();
}

// Pruning may delete the points before this one.
inline Result<VaultPoint> first_kept_point(Rows& rows) {
  DFS_VALUE(const auto marks, rows.first_keys(std::string(keys::kKeptPoints), 1));
  if (marks.empty()) return VaultPoint{UINT64_MAX};
  const size_t at = keys::kKeptPoints.size();
  return VaultPoint{read_u64(marks.front(), at), read_u64(marks.front(), at + 8), INT64_MAX};
}

// The row of an object whose keys the bucket has got. A check may have found some of them bad.
inline Result<std::optional<SavedRow>> sent_object(Rows& rows, ObjectId object) {
  DFS_VALUE(auto saved, rows.get<SavedRow>(keys::saved(object)));
  if (saved && !saved->is_whole() && saved->mend_until == 0) saved.reset();
  return saved;
}

}  // namespace dfs
