// A program that works in a tree of its own, and visitors who look at it from other machines.
#pragma once

#include "tests/sim/mounts/promises.h"
#include "tests/sim/mounts/system_calls.h"

namespace dfs::sim {

class TreeProgram {
 public:
  using Done = Task<Result<void>>;
  TreeProgram(SystemCalls& system, Random& random, PromisedTree& tree, Findings& findings)
      : system_(system), random_(random), tree_(tree), findings_(findings) {}

  Done make_top();
  // After a failure, nobody knows the state of the tree. The program must not go on then.
  Done step();

 private:
  Task<Result<mount::InodeView>> find(std::string path);
  Task<Result<At>> place_of(std::string path);
  std::string some_path(bool directory, bool or_top = false);
  std::string new_path();
  template <class Change>
  void announce(Change change);
  void returned();

  Done make_directory();
  Done write_file(std::string path, bool is_new);
  Done link_or_move(bool links);
  Done move_directory();
  Done remove(bool directory);
  Done change_mode();
  Done read_file();
  Done list_directory();
  Done sync();

  SystemCalls& system_;
  Random& random_;
  PromisedTree& tree_;
  Findings& findings_;
};

// Lists the top of the tree, which must be current, or leaves a file there.
Task<Result<void>> visit(Client& client, PromisedTree& tree, LeaseChecker& checker,
                         std::string guest, Findings& findings);

}  // namespace dfs::sim
