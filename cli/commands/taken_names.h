// Where a command put the things that it was given one by one. Two of the same name from several
// directories would replace each other; cp(1) and mv(1) refuse that as well.
#pragma once

#include <map>
#include <string>

#include "cli/terminal/output.h"
#include "messages/result.h"

namespace dfs::cli {

class TakenNames {
 public:
  // `exists` when something other than `source` went to `target`.
  Result<void> check(const std::string& target, const std::string& source) const {
    const auto there = sources_.find(target);
    if (there == sources_.end() || there->second == source) return {};
    return {Code::exists, printable(there->second) + " has just been put there"};
  }
  void add(const std::string& target, const std::string& source) { sources_[target] = source; }

 private:
  std::map<std::string, std::string> sources_;
};

}  // namespace dfs::cli
