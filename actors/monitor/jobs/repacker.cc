#include "actors/monitor/jobs/repacker.h"

#include <algorithm>

#include "actors/monitor/cluster/pool_room.h"
#include "actors/monitor/content/replacement.h"
#include "actors/monitor/rows/vault_rows.h"

namespace dfs {

namespace {

uint32_t most_directories(const Leadership& head) {
  uint32_t most = 1;
  for (const NodeView& node : head.cluster.map().nodes) {
    if (const Heartbeat* told = head.members.last(node.node))
      most = std::max(most, told->directories);
  }
  return most;
}

}  // namespace

JobPace Repacker::pace() const {
  JobPace pace = pace_of_packs(head_, std::chrono::seconds(5));
  pace.pause = JobPace().pause;  // a step may only skip the packs of other pools
  return pace;
}

JobState Repacker::state() const {
  const uint64_t marked = packing_now(head_).state.to_rewrite;
  return {marked > 0, "packs to rewrite: " + std::to_string(marked)};
}

Task<Result<JobStep>> Repacker::step(JobLane lane, JobGate& gate) {
  const auto id = static_cast<PoolId>(lane);
  DFS_AWAIT_VALUE(JobStep done, rewrite(id, gate));
  if (done.more || !done.outcome) co_return done;
  co_return DFS_AWAIT(merge(id, gate, std::move(done)));
}

// A merge frees little. So it waits without a complaint while the pool lacks nodes or space. It
// also leaves the room to a restore that still fetches content.
Task<Result<JobStep>> Repacker::merge(PoolId id, JobGate& gate, JobStep done) {
  Rows rows(head_.table);
  DFS_CO_VALUE(const auto vault, vault_of(rows));
  if (vault && vault->away.objects > 0) co_return done;
  RewriteChoice choice{id, packs_due_ms(head_)};
  choice.compress = head_.cluster.pool(id).compress;
  DFS_CO_VALUE(const std::vector<ObjectId> due, due_tiny_packs(rows, choice));
  if (due.empty()) co_return done;
  const PoolView pool = head_.cluster.pool(id);
  const PoolRoom room(head_.cluster, head_.members, pool, false);
  const Result<uint64_t> largest =
      room.largest_block(copies_to_replace(head_.cluster, pool, Replacement::repack));
  if (!largest) co_return done;
  // A pack must fit into one directory. A refusal would make the node count as full for a minute.
  choice.room = *largest / most_directories(head_);
  DFS_CO_VALUE(const std::vector<OldPack> packs, packs_to_merge(rows, choice));
  if (packs.empty()) co_return done;
  const PackDraft draft{.pool = id};
  done.outcome = DFS_AWAIT(copier_.copy(packs, draft, &gate));
  const uint64_t before = done.deleted;
  count_ended(packs, done);
  done.more = done.deleted > before + 1;
  co_return done;
}

Task<Result<JobStep>> Repacker::rewrite(PoolId id, JobGate& gate) {
  ObjectId next = std::exchange(next_[id], 0);
  if (packing_now(head_).state.to_rewrite == 0) co_return JobStep();
  const PoolView pool = head_.cluster.pool(id);
  const PoolRoom room(head_.cluster, head_.members, pool, true);
  // More members may die soon, but a full node cannot wait for that.
  const int64_t due_ms = room.has_full_node() ? INT64_MAX : packs_due_ms(head_);
  const Result<uint64_t> largest =
      room.largest_block(copies_to_replace(head_.cluster, pool, Replacement::repack));
  Rows rows(head_.table);
  DFS_CO_VALUE(const Rewrites found,
               packs_to_rewrite(rows, next, {id, due_ms, largest ? *largest : 0}));
  if (found.too_large && !largest) co_return largest.error();
  JobStep done{found.more};
  if (found.too_large) {
    done.outcome =
        Error{Code::no_space, "the pool " + pool.name +
                                  " lacks space for a new pack; remove large files, or add disks"};
  }
  if (!found.packs.empty()) {
    const PackDraft draft{.pool = id, .frees = true};
    const bool is_tight = room.has_full_node() && found.packs.size() > 1;
    Result<void> copied = DFS_AWAIT(copier_.copy(found.packs, draft, &gate));
    // A node tells the sum of its directories, but a pack must fit into one of them.
    if (!copied && is_tight) {
      copied = {};
      for (size_t i = 0; copied && i < found.packs.size(); ++i) {
        copied = DFS_AWAIT(copier_.copy({found.packs[i]}, draft, &gate));
      }
    }
    if (!copied) done.outcome = copied;
    count_ended(found.packs, done);
  }
  if (done.more) next_[id] = next;
  co_return done;
}

void Repacker::count_ended(const std::vector<OldPack>& packs, JobStep& step) const {
  Rows rows(head_.table);
  for (const OldPack& pack : packs) {
    const auto row = rows.get<PackRow>(keys::pack(pack.id));
    if (!row || *row) continue;
    ++step.deleted;
    step.deleted_bytes += pack.bytes;
  }
}

}  // namespace dfs
