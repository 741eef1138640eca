// Brings a table to the newest state that has survived: on the disk of this head, in a backup, or
// in the archives of the nodes. The table only moves forward, so a second attempt does no harm.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/archive/checker.h"
#include "actors/replica/log/log_store.h"

namespace dfs::archive {

// What the rows of a table say of it.
struct Lineage {
  uint64_t incarnation = 0;
  bool outdated = false;  // it is an old copy, and may have entries that the cluster never had
};

struct Recovered {
  std::string source;  // of the last entry: "disk", "backup" or "archive"
  Position position;
  int64_t time_ms = 0;
  std::vector<std::string> warnings = {};
};

class Recoverer {
 public:
  struct Sources {
    std::vector<NodeArchive> nodes;
    std::string backup;  // a path, or empty
    std::function<Result<Lineage>(Table&)> lineage_of;
  };
  // `replay` has the table of the head, and `machinery` the directory of its log.
  Recoverer(const Tools& tools, Machinery machinery, std::shared_ptr<Replay> replay,
            Sources sources);

  // Says what load() will reach, and changes nothing. `not_found` if no state has survived.
  Task<Result<Recovered>> plan();
  Task<Result<Recovered>> load();  // after plan()

 private:
  struct Copy {
    NodeArchive node;
    Catalog catalog;
  };
  struct Base {
    Position position;
    const Copy* copy;  // null: the backup
    std::string name;
  };

  Task<Result<void>> look_at_disk();
  Task<Result<void>> look_at_backup();
  Task<void> look_at_node(NodeArchive node);
  void consider(const char* source, Position position, int64_t time_ms);
  Task<Result<void>> load_newest_base(Position above);
  Task<Result<void>> replay_archives();
  Task<Result<void>> replay_own_log();
  Position position() const { return {lineage_.incarnation, replay_->applied().index}; }
  Error nothing_survived() const;

  const Tools& tools_;
  const Machinery machinery_;
  const std::shared_ptr<Replay> replay_;
  const Sources sources_;
  Lineage lineage_;
  std::vector<Copy> copies_;
  std::optional<Position> backup_;
  Recovered best_;
  std::vector<std::string> damage_;  // why bases could not be loaded
  std::string source_ = "disk";      // of the table as it is; "base": all of it is from the archive
};

}  // namespace dfs::archive
