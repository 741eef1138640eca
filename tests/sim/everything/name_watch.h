// Follows the changes that the heads tell to a mount with `notify` (actors/mount/notify.md). After
// each batch of the table, the names that it has heard of must be those of the tree.
#pragma once

#include <map>
#include <set>

#include "actors/table/mem_table.h"
#include "messages/doors/name_changes.h"
#include "tests/sim/copies_checker.h"
#include "tests/sim/everything/stage.h"

namespace dfs::sim::everything {

class NameWatch {
 public:
  // It begins with the table of that head.
  NameWatch(Stage& stage, CopiesChecker& copies, Process& head);

 private:
  void take(const Batch& batch);
  Result<std::vector<NameChange>> changes_since(LogIndex since);
  void follow(const NameChange& change, std::set<std::string>& touched);
  void compare(const std::string& key);
  void read_tree(Ino directory);
  bool is_in_tree(Ino directory) const;

  Stage& stage_;
  LogIndex applied_ = 0;
  MemTable table_;
  std::map<std::string, Ino> names_;  // by the keys of their rows
  std::map<Ino, Ino> parents_;        // of directories
};

}  // namespace dfs::sim::everything
