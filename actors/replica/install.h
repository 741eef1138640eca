// Takes a snapshot that the leader offers. It replaces the table and the log of a member that is
// far behind, or only the table if that is damaged (README.md, "Snapshots" and "A damaged table").
#pragma once

#include <functional>
#include <utility>

#include "actors/replica/log_trimmer.h"
#include "actors/replica/log_writer.h"
#include "actors/replica/staleness.h"

namespace dfs {

class SnapshotInstaller {
 public:
  // All of it outlives the installer.
  struct World {
    AppliedState& applied;
    TableHealth& health;
    ReplicaSpace& space;
    const LogWriter& writer;
    LogTrimmer& trimmer;
    StalenessWatch& staleness;
    std::function<bool()> table_is_used;  // by work in the pool
    std::function<void()> table_replaced;
  };

  SnapshotInstaller(ReplicaTools& tools, const ReplicaSeat& seat, Installation& installation,
                    World world)
      : tools_(tools), seat_(seat), installation_(installation), world_(std::move(world)) {}

  // Begins to fetch the snapshot that the core wants, if any.
  void start_install();
  // For a damaged table. The core has seen the offer. It asks for an installation only if the log
  // lacks that entry.
  void consider_table(InstallSnapshot offer);
  // Installs what was fetched, if nobody else uses the table and the log.
  void install();
  // Gives up the snapshot, unless the pool is installing it already.
  void drop_fetch();

 private:
  void start_fetch(InstallSnapshot offer);
  void fetched(Result<void> outcome);
  void make_room_for(uint64_t snapshot_bytes);
  void replace_table();
  void mend();
  void installed(Result<void> outcome);
  void give_up_install(const Error& why);

  ReplicaTools& tools_;
  const ReplicaSeat& seat_;
  Installation& installation_;
  const World world_;
  raft::Time install_after_{};
};

}  // namespace dfs
