#include "actors/monitor/jobs/spreader.h"

#include <vector>

namespace dfs {

namespace {

// Empty if the object has died.
std::vector<GroupId> present_groups(Table& table, ObjectId id) {
  auto row = Rows(table).get<ObjectRow>(keys::object(id));
  if (!row || !*row || (*row)->state != ObjectState::live) return {};
  return std::move((*row)->groups);
}

}  // namespace

Spreader::Shape Spreader::shape() const {
  return {head_.cluster.map().nodes.size(), head_.cluster.map().groups.size()};
}

bool Spreader::has_work() const {
  if (walk_) return true;
  return growth_.may_spread() && growth_.crowding().has_excess &&
         (head_.bus.now() >= rests_until_ || shape() != shape_);
}

Task<Result<JobStep>> Spreader::step(JobGate& gate) {
  if (!growth_.may_spread()) {
    walk_.reset();
    co_return JobStep();
  }
  if (!walk_) {
    walk_.emplace(growth_.crowding().full);
    has_moved_ = false;
    if (std::exchange(shape_, shape()) != shape()) rests_.reset();
  }
  Rows rows(head_.table);
  DFS_CO_VALUE(MoveBatch batch, walk_->next_batch(rows, head_.cluster));
  JobStep done;
  if (!batch.items.empty()) done = DFS_AWAIT(carry(std::move(batch), &gate));
  has_moved_ = has_moved_ || done.deleted > 0;
  done.more = !walk_->has_ended();
  if (!done.more) end_pass();
  co_return done;
}

// The table tells what has moved. The failure of an object that has died means nothing.
Task<JobStep> Spreader::carry(MoveBatch batch, JobGate* gate) {
  std::vector<std::vector<GroupId>> before;
  for (const MoveBatch::Item& item : batch.items) {
    before.push_back(present_groups(head_.table, item.move.object));
  }
  const Carrier::Gate before_bytes = std::bind_front(pass_job_gate, gate);
  const Result<void> carried = DFS_AWAIT(carrier_.carry(batch, before_bytes));
  JobStep done;
  for (size_t i = 0; i < batch.items.size(); ++i) {
    const std::vector<GroupId> now = present_groups(head_.table, batch.items[i].move.object);
    if (now == before[i]) {
      done.outcome = carried;
    } else if (!now.empty()) {
      ++done.deleted;
      done.deleted_bytes += batch.items[i].bytes;
    }
  }
  co_return done;
}

void Spreader::end_pass() {
  walk_.reset();
  if (has_moved_) rests_.reset();
  rests_until_ = head_.bus.now() + rests_.next();
}

}  // namespace dfs
