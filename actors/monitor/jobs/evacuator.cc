#include "actors/monitor/jobs/evacuator.h"

#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/rows/object_kinds.h"
#include "messages/cluster/maintenance.h"

namespace dfs {

namespace {
constexpr size_t kEvacuatorPageRows = 2048;
}  // namespace

std::vector<std::string> Evacuator::stand_ins_in_use() const {
  Rows rows(head_.table);
  const Result<ShapesRow> shapes = shapes_of(rows);
  std::vector<std::string> names;
  if (!shapes) return names;
  for (const StandIn& each : shapes->stand_ins) {
    const PoolView& pool = head_.cluster.pool(each.pool);
    if (!pool.retired) names.push_back(pool.name);
  }
  return names;
}

Result<MoveBatch> Evacuator::next_batch() {
  Rows rows(head_.table);
  DFS_VALUE(const ShapesRow shapes, shapes_of(rows));
  MoveBatch batch;
  uint64_t bytes = 0;
  size_t seen = 0;
  const ObjectId from = std::exchange(next_, kSmallObjectBit);
  DFS_CHECK(rows.scan(keys::object(from), keys::object(kSmallObjectBit), [&](auto key, auto value) {
    const ObjectId id = read_u64(key, 1);
    if (++seen > kEvacuatorPageRows || batch.items.size() == MoveQueue::kBatchObjectsMax ||
        bytes >= MoveQueue::kBatchBytesMax) {
      next_ = id;
      return false;
    }
    const Result<ObjectRow> row = decode<ObjectRow>(value);
    if (!row || row->state != ObjectState::live || row->absence != Absence::none) return true;
    for (const GroupId named : row->layout(id).named_groups()) {
      const GroupView* const group = head_.cluster.group(named);
      if (group == nullptr || shapes.meant(group->pool) == group->pool) continue;
      batch.items.push_back({{id, shapes.meant(group->pool)}, row->size});
      bytes += row->size;
      break;
    }
    return true;
  }));
  return batch;
}

// If an object has stayed, the search for users of the pool fails, and the next pass begins.
Task<Result<JobStep>> Evacuator::step(JobGate& gate) {
  if (next_ < kSmallObjectBit) {
    DFS_CO_VALUE(const MoveBatch batch, next_batch());
    JobStep done{true};
    if (batch.items.empty()) co_return done;
    done.outcome = DFS_AWAIT(carrier_.carry(batch, std::bind_front(pass_job_gate, &gate)));
    if (done.outcome) done.deleted = batch.items.size();
    co_return done;
  }
  const std::vector<std::string> pools = stand_ins_in_use();
  if (pools.empty()) {
    next_ = 0;
    co_return JobStep();
  }
  const bool begins = std::exchange(retires_, pools.front()) != pools.front();
  const RetirePool search{retires_, begins};
  const Result<void> searched = DFS_AWAIT(apply_command(head_, search));
  if (!searched || !has_work()) {
    next_ = 0;
    retires_.clear();
  }
  co_return JobStep{.more = next_ != 0, .outcome = searched};
}

}  // namespace dfs
