// Saves the data of the heads in a local file, and has the heads check their archive.
#pragma once

#include <string>

#include "actors/client/client.h"
#include "actors/disk.h"
#include "messages/cluster/backup.h"

namespace dfs {

struct SavedBackup {
  LogIndex index = 0;  // it has the state after this entry
  int64_t time_ms = 0;
  uint64_t bytes = 0;
};

// Reads one backup, part by part. The heads give it up after a pause of 30 s.
class BackupReader {
 public:
  explicit BackupReader(Client& client) : client_(client), request_{client.bus().random(), 0} {}

  Task<Result<Payload>> next();  // not after the end
  bool ended() const { return ended_; }
  uint64_t id() const { return request_.backup; }
  const SavedBackup& read() const { return read_; }  // so far

 private:
  Client& client_;
  ReadBackup request_;
  SavedBackup read_;
  bool ended_ = false;
};

// The file gets its name when it is whole and durable. So a failure leaves a former backup as it
// is.
Task<Result<SavedBackup>> save_backup(Client& client, std::shared_ptr<Disk> disk, std::string path);

Task<Result<ArchiveCheck>> check_archive(Client& client);

}  // namespace dfs
