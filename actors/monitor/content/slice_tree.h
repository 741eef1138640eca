// The slices of a file as a B-tree that is copied on write. The inode has the root. A slice there
// may name an index (table_objects.h), which has the slices of that range. So a write into a file
// of any size replaces a few small rows, and a copy of the file shares all of them.
#pragma once

#include <functional>
#include <vector>

#include "actors/monitor/content/table_objects.h"

namespace dfs {

inline constexpr size_t kRootSlicesMax = 16;
inline constexpr size_t kIndexSlicesMax = 32;

// Calls `visit` with each slice of data between the offsets, in order and cut to them, until it
// returns false. Returns false then.
using VisitSlice = std::function<Result<bool>(const Slice&)>;
Result<bool> visit_slices(Rows& rows, const std::vector<Slice>& root, uint64_t from, uint64_t until,
                          const VisitSlice& visit);

// The edits of one command. They happen in memory, and store() writes each changed index once.
class SliceTree {
 public:
  SliceTree(VersionedRows& rows, Reasons& reasons, const std::vector<Slice>& root);

  Result<void> write(const Slice& slice);
  Result<void> erase(uint64_t from, uint64_t until) { return erase(root_, from, until); }
  // Returns the new root. The caller adds the reasons for it.
  Result<std::vector<Slice>> store();

 private:
  struct Branch {
    Slice slice;
    std::vector<Branch> below = {};  // of an index that was opened for a change
    void fit();
  };
  using Branches = std::vector<Branch>;

  Result<void> open(Branch& branch);
  Result<void> erase(Branches& branches, uint64_t from, uint64_t until);
  Result<void> insert(Branches& branches, const Slice& slice);
  Result<std::vector<Slice>> store(const Branches& branches);
  Result<void> pack(const std::vector<Slice>& slices, std::vector<Slice>& indexes);

  VersionedRows& rows_;
  Reasons& reasons_;
  Branches root_;
};

}  // namespace dfs
