// The files that a count has found. It keeps their rows, and finds their names only for a page.
#pragma once

#include <map>
#include <string>

#include "actors/replica/rows.h"
#include "messages/cluster/troubled_files.h"

namespace dfs {

class TroubleList {
 public:
  explicit TroubleList(size_t bytes_max) : bytes_left_(bytes_max) {}

  // `row`: the key of an entry or of a version in a bucket, or a FormerFile::row.
  void add(const std::string& row, bool is_lost);
  const FileTroubles& counts() const { return counts_; }
  // `last`: the last entry that the table has seen. `invalid` for a foreign cursor.
  Result<TroubledFileList> page(Rows& rows, LogIndex last, const ListTroubledFiles& request) const;

 private:
  size_t bytes_left_;
  FileTroubles counts_;
  std::map<std::string, bool> rows_;  // whether it is lost
};

}  // namespace dfs
