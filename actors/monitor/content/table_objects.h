// Objects that live in the table and not on storage nodes, and the count that keeps objects alive.
//
// A small object has the bytes of a small write, until they move into a pack (packs.h). An index
// has slices of other objects, and is one reason for each of them to live. Neither kind ever
// changes. So versions, snapshots and copies share them like any object, and need not know what
// they are.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <vector>

#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/rows/pack_rows.h"
#include "actors/monitor/tree/versioned_rows.h"

namespace dfs {

class NewPack;

std::set<ObjectId> objects_in(const std::vector<Slice>& slices);

// The reasons to live that one command adds and drops. When it replaces an index, most of them
// cancel out, and only the rest touches rows. A new row begins with one reason: its maker drops it.
class Reasons {
 public:
  explicit Reasons(VersionedRows& rows) : rows_(rows) {}

  // These die in settle() unless they get a reason.
  Result<ObjectId> make_small_object(SmallBytesRow bytes);
  Result<ObjectId> make_member(NewPack& pack, const FileRange& place);
  Result<ObjectId> make_index(std::vector<Slice> slices);

  // One reason for each different object.
  void add(const std::vector<Slice>& slices);
  void drop(const std::vector<Slice>& slices);
  void drop(ObjectId id) { --changes_[id]; }

  // A command releases only so many dead indexes. ReleaseIndexes does the rest later.
  void allow_indexes(size_t more) { indexes_left_ += more; }
  // The bytes of the small objects that die must leave their packs too.
  void forget_for_good() { for_good_ = true; }
  Result<void> settle();

 private:
  Result<ObjectId> make(ObjectId kind, ObjectRow row);
  Result<void> end(ObjectId id, ObjectRow row);

  VersionedRows& rows_;
  // The highest number first: an index is younger than all that it names.
  std::map<ObjectId, int64_t, std::greater<>> changes_;
  size_t indexes_left_ = 32;
  bool for_good_ = false;
};

}  // namespace dfs
