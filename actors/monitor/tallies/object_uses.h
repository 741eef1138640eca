// Which objects the present needs. A *use* is an inode, a version of a key or an index in use that
// names the object. History is no use. So the bytes in use are those of "files as they are".
#pragma once

#include <map>
#include <set>
#include <vector>

#include "actors/monitor/rows/tally_rows.h"

namespace dfs {

// The uses that one command adds and drops. Most of them cancel out, and touch no row.
class ObjectUses {
 public:
  // One command passes on the uses of so many older indexes. The others become *late*.
  static constexpr size_t kIndexesAtOnce = 32;

  ObjectUses(PendingRows& rows, TotalsRow& totals) : rows_(rows), totals_(totals) {}

  // `sign` uses of each different object.
  void add(const std::vector<Slice>& slices, int sign);
  void look_at(ObjectId late_index) {
    late_.insert(late_index);
    changes_.try_emplace(late_index);
  }
  Result<void> store();

  // Once for each command: an index that it has erased uses nothing any more. Before store().
  Result<void> drop_erased_indexes();
  // Once for each command: the totals follow the rows of objects. After store().
  Result<void> count_bytes();

 private:
  Result<void> note_use_of_bytes(ObjectId id, ObjectRow& row);
  void pass_on(ObjectId id, ObjectRow& index);

  PendingRows& rows_;
  TotalsRow& totals_;
  // The highest number first: an index is younger than all that it names.
  std::map<ObjectId, int64_t, std::greater<>> changes_;
  std::set<ObjectId> late_;
  size_t indexes_left_ = kIndexesAtOnce;
};

}  // namespace dfs
