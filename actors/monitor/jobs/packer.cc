#include "actors/monitor/jobs/packer.h"

#include <algorithm>

#include "actors/monitor/jobs/sweep.h"
#include "messages/fair_share.h"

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
  const Packing now = small_load(head_).counts();
  const bool is_behind = now.waiting_bytes >= head_.settings.unpacked_bytes_max / 2;
  return {now.searching || is_behind, "small files on the heads: " + std::to_string(now.waiting),
          now.waiting_bytes};
}

bool Packer::is_crowded() const {
  const uint64_t all = small_load(head_).waiting_bytes();
  return !has_fair_share(all, all, head_.settings.unpacked_bytes_max);
}

bool Packer::has_room_for(PoolId pool) const {
  const SmallLoad now = small_load(head_);
  const uint64_t own = head_.cluster.map().pools.size() > 1 ? now.waiting_bytes_of(pool) : 0;
  return has_fair_share(own, now.waiting_bytes(), head_.settings.unpacked_bytes_max);
}

// From an eighth on of the room that the other pools leave.
bool Packer::hurries(const SmallLoad& load, PoolId pool) const {
  const uint64_t all = load.waiting_bytes();
  const uint64_t own = load.lacks_pools() ? all : load.waiting_bytes_of(pool);
  return 7 * own + all >= head_.settings.unpacked_bytes_max;
}

Task<Result<JobStep>> Packer::step(JobLane lane, JobGate& gate) {
  return lane == kSearchLane ? search() : pack(static_cast<PoolId>(lane), gate);
}

// The search must not make the writers wait.
Task<Result<JobStep>> Packer::search() {
  const SmallLoad now = small_load(head_);
  if (!now.is_searching() || now.waiting_bytes() >= head_.settings.unpacked_bytes_max / 4) {
    co_return JobStep();
  }
  DFS_AWAIT_VALUE(const JobStep batch, batch_of(head_, QueueSmallObjects()));
  if (batch.more) DFS_AWAIT(sleep(head_.bus, JobPace().pause));
  co_return JobStep{batch.more};
}

Task<Result<JobStep>> Packer::pack(PoolId pool, JobGate& gate) {
  Pass pass = std::exchange(passes_[pool], {});
  const SmallLoad load = small_load(head_);
  if (load.waiting_bytes() == 0) co_return JobStep();
  const int64_t due_ms = hurries(load, pool) ? INT64_MAX : packs_due_ms(head_);
  Rows rows(head_.table);
  const Unwrap unwrap = pool_keys_.unwrapper(rows);
  DFS_CO_VALUE(PackDraft draft, draft_of_waiting(rows, pool, pass.next, due_ms, unwrap));
  DFS_CO_VALUE(const uint64_t evicted,
               load.bytes_to_evict(rows, pool, head_.settings.unpacked_bytes_max / 8));
  DFS_CO_CHECK(add_residents(rows, draft, pass.next_resident, {due_ms, evicted}, unwrap));
  if (draft.moves.empty()) co_return JobStep();
  const JobStep done{++pass.packs < kPacksInOnePass, draft.moves.size(),
                     draft.bytes - draft.moves.size() * kTagBytes};
  (void)DFS_AWAIT(gate.pass(draft.bytes));
  DFS_AWAIT_OK(copier_.write(std::move(draft)));
  if (done.more) passes_[pool] = pass;
  co_return done;
}

}  // namespace dfs
