// Stores the bytes that the gateway of this server has sent through its doors, and gives them back.
#pragma once

#include "actors/storage/disk_watch.h"
#include "broker/task.h"
#include "messages/cluster/probes.h"

namespace dfs::storage {

class ProbeDesk {
 public:
  // With an empty secret, it refuses each request.
  ProbeDesk(Bus& bus, Disk& disk, Volumes& store, const DiskWatch& watch, std::string secret)
      : bus_(bus), disk_(disk), store_(store), watch_(watch), secret_{std::move(secret)} {}

  const Blob& secret() const { return secret_; }
  // After an error, the caller answers.
  Result<void> take(const Envelope& request, const ProbeDisk& probe);
  void stop() { scope_.clear(); }

 private:
  Task<void> answer(Envelope request, std::string path, std::string bytes);

  Bus& bus_;
  Disk& disk_;
  Volumes& store_;
  const DiskWatch& watch_;
  const Blob secret_;
  TaskScope scope_;  // last: its flow uses all of the above
};

}  // namespace dfs::storage
