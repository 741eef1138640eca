// What mounts promised their programs. At the end a client without a mount reads it all back.
#pragma once

#include <list>
#include <set>
#include <string>
#include <vector>

#include "actors/client/client.h"
#include "tests/sim/findings.h"
#include "tests/sim/linearizability.h"

namespace dfs::sim {

inline constexpr const char* kMountedDirectory = "/mounted";

// A file that one mount writes, as of its last fsync or close.
struct PromisedFile {
  std::string name;
  std::string durable = {};
  std::vector<std::pair<uint64_t, uint64_t>> touched = {};  // since then: these may be anything
  std::string snapshot = {};                                // that keeps it; empty: it is there now
};

struct MountPromises {
  std::list<PromisedFile> files;
  History shared;               // slots of the file "slots", and the name "flag"
  std::set<std::string> lines;  // of the file "log"
  std::set<uint64_t> counted;   // values that the file "counter" got under its lock

  Task<void> check(Client& client, Findings& findings, bool* done);
};

}  // namespace dfs::sim
