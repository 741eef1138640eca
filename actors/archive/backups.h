// Hands a backup to an administrator, part by part. There is one backup at a time.
#pragma once

#include <memory>
#include <optional>

#include "actors/archive/base.h"
#include "broker/calls.h"
#include "messages/cluster/backup.h"

namespace dfs::archive {

class Backups {
 public:
  Backups(const Tools& tools, Replica& replica) : tools_(tools), replica_(replica) {}

  Result<Answer<ReadBackup>> read(const ReadBackup& request, uint64_t incarnation);

 private:
  struct Backup {
    uint64_t id = 0;
    uint64_t part = 0;  // that the client has asked for last
    Instant asked;
    std::optional<Result<Answer<ReadBackup>>> answer = {};  // for that part, once it is ready
    bool ended = false;
  };
  Task<void> serve(uint64_t incarnation);
  Task<Result<void>> write(uint64_t incarnation);
  Task<Result<void>> await_part(uint64_t part);

  const Tools& tools_;
  Replica& replica_;
  std::optional<Backup> backup_;
  Signal asked_;
  TaskScope scope_;
};

}  // namespace dfs::archive
