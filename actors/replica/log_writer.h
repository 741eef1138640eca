// Writes what the core wants on disk, one batch at a time.
#pragma once

#include <memory>
#include <optional>

#include "actors/replica/space.h"

namespace dfs {

class LogWriter {
 public:
  LogWriter(ReplicaTools& tools, const ReplicaSeat& seat, const Installation& installation,
            ReplicaSpace& space)
      : tools_(tools), seat_(seat), installation_(installation), space_(space) {}

  // Begins the next batch, if there is one and its time has come.
  void start_save();

  bool saving() const { return saving_; }            // also while the batch waits for space
  Duration save_time() const { return save_time_; }  // of all saves

 private:
  struct SaveJob;

  bool gathers();
  void write(std::shared_ptr<SaveJob> save);
  void wrote(std::shared_ptr<SaveJob> save);
  void out_of_space(const Error& why, SaveJob& save);

  ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  const Installation& installation_;
  ReplicaSpace& space_;
  bool saving_ = false;
  Instant save_begun_;
  Duration save_time_{0};
  std::optional<raft::Time> gathering_until_;
  bool gather_timer_ = false;
};

}  // namespace dfs
