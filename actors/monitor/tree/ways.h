// Where directories are, as questions found them: one about a deep path need not begin at the root
// when the one before it went the same way.
#pragma once

#include <string>
#include <vector>

#include "actors/replica/rows.h"
#include "messages/cluster/requester.h"
#include "messages/ids.h"

namespace dfs {

class Ways {
 public:
  struct Way {
    std::string path;  // of a directory that `who` may search, as all above it
    Ino directory = 0;
  };
  // The nearest known directory above `path`, or null. Valid until the next call.
  const Way* nearest(const std::string& path, const Requester& who) const;
  // The last ones of one requester are kept.
  void remember(std::string path, Ino directory, const Requester& who);
  // A directory may be elsewhere now, or the rights to it may be others.
  void forget() { ways_.clear(); }

 private:
  static constexpr size_t kWaysMax = 32;

  Requester who_;
  std::vector<Way> ways_;
  size_t oldest_ = 0;
};

// The rows of now, with the ways that are known in them.
class WalkedRows final : public Rows {
 public:
  WalkedRows(Table& table, Ways& known) : Rows(table), ways(known) {}
  Ways& ways;
};

}  // namespace dfs
