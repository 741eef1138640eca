#include "actors/monitor/jobs/leader_jobs.h"

#include <algorithm>

namespace dfs {

namespace {

constexpr uint32_t kWritersPauseMs = 50;

bool has_event(const std::vector<Event>& events, std::string_view topic) {
  return std::ranges::contains(events, topic, &Event::topic);
}

bool may_remove_tree(Type type, const std::vector<Event>& events) {
  return type != Type::RemoveName && type != Type::DeleteKey && type != Type::CommitChanges &&
         has_event(events, "removed");
}

}  // namespace

LeaderJobs::LeaderJobs(const World& world)
    : runner_(world.head),
      upkeep_(world.head, runner_, world.uploads, world.mounts),
      lifecycles_(world.head),
      scheduler_(world.head),
      yield_(world.head, world.space),
      copier_(world.head, world.store, world.grants, world.pool_keys, world.uploads),
      packer_(world.head, copier_, world.pool_keys),
      repacker_(world.head, copier_),
      carrier_(world.head, world.store, world.grants, copier_,
               {world.head, world.store, world.grants, world.pool_keys, world.uploads},
               world.space),
      mover_(world.head, world.growth, carrier_, world.fetch) {}

void LeaderJobs::begin_work(bool is_rehearsal) {
  upkeep_.begin_work();
  if (!is_rehearsal) {
    runner_.run(lifecycles_);
    runner_.run(scheduler_);
  }
  runner_.run(yield_);
  runner_.run(packer_);
  if (is_rehearsal) return;
  runner_.run(repacker_);
  runner_.run(mover_);
}

// The copies of a batch use the gate of their job, so they end first.
void LeaderJobs::stop() {
  carrier_.stop();
  runner_.stop();
}

void LeaderJobs::applied(const Command& command, const std::vector<Event>& events) {
  if (may_remove_tree(command.type, events)) runner_.wake(job::kPrune);
  if (command.type == ReleaseObjects::kType || mover_.last_mark() == command.index) {
    runner_.wake(job::kMove, Mover::kFollowing);
  }
  if (command.type == BeginNameIndex::kType) runner_.wake(job::kIndex);
  switch (command.type) {
    case Type::SetQuota:
      return runner_.wake(job::kQuotas);
    case Type::ForgetHistory:
      return runner_.wake(job::kForget);
    case Type::SetSnapshotSchedule:
      return runner_.wake(job::kSnapshot);
    case Type::FollowSchedule:
    case Type::DeleteSnapshot:
      yield_.snapshot_deleted();
      return runner_.wake(job::kHistory);
    case Type::OpenMount:
      return runner_.wake(job::kIndex);
    case Type::CloseMount:
    case Type::ExpireMount:
      return runner_.wake(job::kRelease);
    case Type::MovePath:
      return runner_.wake(job::kMove, command.index);
    case Type::SetMoveRule:
      return runner_.wake(job::kMove, Mover::kRules);
    case Type::RegainShape:
      return runner_.wake(job::kMove, Mover::kEvacuating);
    case Type::ControlTask:
    case Type::RegisterNode:
    case Type::SetNodeState:
      return runner_.look_again();
    default:
      break;
  }
}

Result<void> LeaderJobs::check_room_on_heads(const std::function<PoolId()>& pool) const {
  if (!packer_.is_crowded()) return {};
  const PoolId own = pool();
  if (packer_.has_room_for(own)) return {};
  const std::string trouble = runner_.trouble_of(job::kPack, own);
  return Error{Code::busy,
               "the heads hold too many small files that wait for a pack; see dfsctl tasks" +
                   (trouble.empty() ? "" : "; " + trouble),
               {},
               kWritersPauseMs};
}

bool LeaderJobs::make_room(uint64_t former_bytes) {
  if (!yield_.makes_room(former_bytes)) return false;
  runner_.wake(job::kRoom);
  return true;
}

}  // namespace dfs
