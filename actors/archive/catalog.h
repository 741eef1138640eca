// The names of the files of the archive, and what they say without being read.
#pragma once

#include <compare>
#include <string>
#include <vector>

#include "messages/cluster/archive.h"

namespace dfs::archive {

// A place in the history of a cluster.
struct Position {
  uint64_t incarnation = 0;
  LogIndex index = 0;
  auto operator<=>(const Position&) const = default;
};

std::string base_name(Position state);
// A leader never continues the file of another, nor one whose write has failed. `term` and `serial`
// make these two names unique.
std::string log_name(Position first, uint64_t term, uint64_t serial);
std::string unfinished_name(uint64_t term, uint64_t serial);

struct Catalog {
  struct File {
    std::string name;
    Position position;  // of a base: its state; of a log: its first entry
    uint64_t bytes = 0;
  };
  static Catalog of(const std::vector<ArchiveFile>& files);

  // The logs that may have entries of that incarnation after that index, in order.
  std::vector<File> logs_after(Position state) const;
  // All but the last two bases, and the logs since the older one.
  std::vector<std::string> needless() const;
  std::vector<std::string> all() const;  // bases first

  std::vector<File> bases;  // the oldest first
  std::vector<File> logs;   // likewise
  std::vector<std::string> unfinished;
  uint64_t bytes = 0;
};

}  // namespace dfs::archive
