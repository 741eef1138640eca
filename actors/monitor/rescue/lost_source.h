// A lost table, loaded, and the way to the blocks that it names.
#pragma once

#include <memory>
#include <set>

#include "actors/archive/pool.h"
#include "actors/archive/scratch_replay.h"
#include "actors/client/pack_store.h"
#include "actors/monitor/leader/leadership.h"
#include "actors/monitor/secrets/grants.h"
#include "actors/monitor/tree/tree.h"
#include "actors/replica/lost_tables.h"
#include "messages/cluster/rescue.h"

namespace dfs::rescue {

// All of it outlives a rescue.
struct RescueWorld {
  const Leadership& head;
  Disk& disk;
  PackStore& nodes;
  archive::Machinery machinery;
};

// Asks the leader of the living cluster.
template <Request R>
Task<Result<typename R::Reply>> ask_cluster(const Leadership& head, R request) {
  DFS_AWAIT_VALUE(Answer<R> answer, head.calls.ask("monitor", request));
  co_return std::move(answer.message);
}

class LostSource {
 public:
  struct Facts {
    AppliedRow applied;
    std::vector<Milestone> milestones;
    ClusterRow row;
    ClusterView cluster;
    uint64_t tickets = 0;  // the version of the ticket keys
  };

  explicit LostSource(const RescueWorld& world) : world_(world) {}

  // `corrupt`: no further try will do.
  Task<Result<void>> open(LostTable lost);
  bool is_open() const { return facts_ != nullptr; }
  const Facts& facts() const { return *facts_; }

  // Runs `work(table)` on the pool. It returns a Result, and must own what it uses.
  template <class Work>
  auto with_table(Work work) const {
    return archive::on_pool(world_.head.bus,
                            [replay = scratch_->replay(), work = std::move(work)]() mutable {
                              return work(replay->table());
                            });
  }

  // Where a group has such a holder, the others are not asked. They may have other bytes under the
  // same number.
  void trust(std::set<NodeId> nodes) { trusted_ = std::move(nodes); }
  // The content of a file; the bytes of an object as they are stored.
  Task<Result<std::string>> read_content(Found file, FileRange range);
  Task<Result<std::string>> read_stored(ObjectId object, FileRange range);
  Task<Result<void>> tell_node(NodeView node, LeaveTimeline request);

 private:
  Task<Result<void>> read_slices(SliceList list, FileRange range, std::string* bytes);
  Task<Result<std::vector<Blob>>> grants_for(std::vector<ObjectId> objects);
  void notice(Code outcome);

  const RescueWorld& world_;
  std::unique_ptr<archive::ScratchReplay> scratch_;
  std::shared_ptr<const Facts> facts_;
  std::optional<Grants> own_grants_;
  bool signs_itself_ = false;  // a node knows the key of one timeline only
  std::set<NodeId> trusted_;
};

}  // namespace dfs::rescue
