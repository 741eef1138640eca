#include "actors/monitor/jobs/packer.h"

#include <algorithm>

#include "actors/monitor/jobs/sweep.h"
#include "actors/monitor/rows/fair_share.h"

namespace dfs {

namespace {

constexpr JobLane kSearchLane = UINT64_MAX;  // finds the small objects from before StartPacking
constexpr size_t kPacksInOnePass = 256;      // then a busy pool gives way to the others

}  // namespace

JobPace Packer::pace() const {
  return pace_of_packs(head_, std::chrono::seconds(1));
}

std::vector<JobLane> Packer::lanes() const {
  std::vector<JobLane> lanes = pool_lanes(head_.cluster);
  lanes.push_back(kSearchLane);
  return lanes;
}

JobState Packer::state() const {
  const Packing now = packing_now(head_).state;
  const bool is_behind = now.waiting_bytes >= head_.settings.unpacked_bytes_max / 2;
  return {now.searching || is_behind, "small files on the heads: " + std::to_string(now.waiting),
          now.waiting_bytes};
}

bool Packer::is_crowded() const {
  const uint64_t all = packing_now(head_).state.waiting_bytes;
  return !has_fair_share(all, all, head_.settings.unpacked_bytes_max);
}

bool Packer::has_room_for(PoolId pool) const {
  const PackingRow now = packing_now(head_);
  const uint64_t own = head_.cluster.map().pools.size() > 1 ? now.backlog_of(pool) : 0;
  return has_fair_share(own, now.state.waiting_bytes, head_.settings.unpacked_bytes_max);
}

// From an eighth on of the room that the other pools leave.
bool Packer::hurries(const PackingRow& packing, PoolId pool) const {
  const uint64_t all = packing.state.waiting_bytes;
  const uint64_t own = packing.backlogs.empty() ? all : packing.backlog_of(pool);
  return 7 * own + all >= head_.settings.unpacked_bytes_max;
}

Task<Result<JobStep>> Packer::step(JobLane lane, JobGate& gate) {
  return lane == kSearchLane ? search() : pack(static_cast<PoolId>(lane), gate);
}

// The search must not make the writers wait.
Task<Result<JobStep>> Packer::search() {
  const Packing now = packing_now(head_).state;
  if (!now.searching || now.waiting_bytes >= head_.settings.unpacked_bytes_max / 4) {
    co_return JobStep();
  }
  DFS_AWAIT_VALUE(const JobStep batch, batch_of(head_, QueueSmallObjects()));
  if (batch.more) DFS_AWAIT(sleep(head_.bus, JobPace().pause));
  co_return JobStep{batch.more};
}

Task<Result<JobStep>> Packer::pack(PoolId pool, JobGate& gate) {
  Pass pass = std::exchange(passes_[pool], {});
  const PackingRow packing = packing_now(head_);
  if (packing.state.waiting == 0) co_return JobStep();
  const int64_t due_ms = hurries(packing, pool) ? INT64_MAX : packs_due_ms(head_);
  Rows rows(head_.table);
  DFS_CO_VALUE(PackDraft draft,
               draft_of_waiting(rows, pool, pass.next, due_ms, pool_keys_.unwrapper(rows)));
  if (draft.moves.empty()) co_return JobStep();
  const JobStep done{++pass.packs < kPacksInOnePass, draft.moves.size(),
                     draft.bytes - draft.moves.size() * kTagBytes};
  (void)DFS_AWAIT(gate.pass(draft.bytes));
  DFS_AWAIT_OK(copier_.write(std::move(draft)));
  if (done.more) passes_[pool] = pass;
  co_return done;
}

}  // namespace dfs
