// Reads bases and logs, from a node or from a local file: to check them, or to fill a table.
#pragma once

#include <memory>
#include <optional>

#include "actors/archive/base.h"
#include "actors/archive/node_archive.h"
#include "actors/replica/replay.h"

namespace dfs::archive {

// The records of one file. Each error names the file.
class FileReader {
 public:
  FileReader(const Tools& tools, NodeArchive node, std::string name);
  FileReader(const Tools& tools, std::string path);

  const Tools& tools() const { return tools_; }
  // Nothing at the end of the file, also if the last record is torn.
  Task<Result<std::optional<Record>>> next();
  // The first record. It must be of that kind, and of the cluster unless that is empty.
  Task<Result<Record>> first(RecordKind kind);
  Error failed(Error error) const;

 private:
  Task<Result<Payload>> read();

  const Tools& tools_;
  const std::optional<NodeArchive> node_;
  const std::string name_;
  const std::shared_ptr<Unsealer> unsealer_;
  uint64_t offset_ = 0;
};

// Reads a base to its end.
Task<Result<void>> verify_base(FileReader base);
// Replaces the table by the base. Its files pass through `directory`.
Task<Result<void>> load_base(FileReader base, std::shared_ptr<Replay> replay,
                             std::string directory);

// The last entry in a log file; index 0 if it has none. A damaged record ends the file.
Task<Result<AppliedRow>> end_of_log(FileReader log);
// The newest state that the archive of a node promises with that base.
Task<Result<AppliedRow>> reach_of(const Tools& tools, NodeArchive node, Catalog catalog,
                                  Catalog::File base);

// Applies the entries that follow the table, as far as this node has them. `conflict`: the table
// got another hash than the heads had.
Task<Result<void>> replay_logs(const Tools& tools, NodeArchive node, Catalog catalog,
                               uint64_t incarnation, std::shared_ptr<Replay> replay);

}  // namespace dfs::archive
