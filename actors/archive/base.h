// A base is a checkpoint of the table as one file of records. A backup is a base too.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "actors/archive/records.h"
#include "actors/replica/replica.h"
#include "broker/task.h"

namespace dfs::archive {

// What every part of the archive needs. All of it outlives them.
struct Tools {
  Bus& bus;
  Disk& disk;
  const SealingKeys& secret;  // it may change at any wait
  RandomBytes random;
  std::string cluster;
  WrappingKey key() const { return key_of_archive(secret); }
};

// Gives the bytes of a new base, part by part. The checkpoint lives as long as this object.
class BaseWriter {
 public:
  BaseWriter(const Tools& tools, uint64_t incarnation) : tools_(tools), incarnation_(incarnation) {}

  Task<Result<void>> begin(Replica& replica);
  const AppliedRow& state() const { return checkpoint_->at; }
  Task<Result<std::string>> next();  // less than 1 MiB
  bool ended() const { return ended_; }

 private:
  struct Progress;

  const Tools& tools_;
  const uint64_t incarnation_;
  std::shared_ptr<const Checkpoint> checkpoint_;
  std::shared_ptr<Progress> progress_;  // for the pool
  bool ended_ = false;
};

// Turns the records of a base into the files of its checkpoint again. It blocks.
class BaseUnpacker {
 public:
  BaseUnpacker(Disk& disk, std::string directory) : disk_(disk), directory_(std::move(directory)) {}
  Result<void> add(const Record& record);

 private:
  Disk& disk_;
  const std::string directory_;
  std::string name_;
  std::unique_ptr<File> file_;
  uint64_t offset_ = 0;
};

}  // namespace dfs::archive
