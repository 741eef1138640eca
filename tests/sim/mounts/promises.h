// What mounts promised their programs. At the end a client without a mount reads it all back.
#pragma once

#include <deque>
#include <list>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "actors/client/client.h"
#include "tests/sim/findings.h"
#include "tests/sim/linearizability.h"

namespace dfs::sim {

inline constexpr const char* kMountedDirectory = "/mounted";
// Names that begin so belong to visitors. They are no part of a TreeState.
inline constexpr const char* kGuest = "guest.";

// A file that one mount writes, as of its last fsync or close.
struct PromisedFile {
  std::string name;
  std::string durable = {};
  std::vector<std::pair<uint64_t, uint64_t>> touched = {};  // since then: these may be anything
  std::string snapshot = {};                                // that keeps it; empty: it is there now
};

struct TreeEntry {
  uint64_t file = 0;  // the names of one file share it; 0: a directory
  uint32_t mode = 0;
  std::string content = {};
};
using TreeState = std::map<std::string, TreeEntry>;  // by the path below the top: "/a/b"

// A directory in which one mount works. The heads have one of its states from `durable` on.
struct PromisedTree {
  std::string name;
  std::string holder;                            // the address of the mount
  std::deque<TreeState> states = {TreeState()};  // one for each change
  size_t returned = 0;
  size_t durable = 0;
  bool exists = false;
  std::set<std::string> guests = {};  // files that visitors have put there
};

struct MountPromises {
  std::deque<PromisedTree> trees;
  std::list<PromisedFile> files;
  History shared;               // slots of the file "slots", and the name "flag"
  std::set<std::string> lines;  // of the file "log"
  std::set<uint64_t> counted;   // values that the file "counter" got under its lock

  Task<void> check(Client& client, Findings& findings, bool* done);
};

}  // namespace dfs::sim
