#include "actors/client/transfers/spare_plan.h"

#include <algorithm>

namespace dfs {

namespace {

// Nodes that failed meanwhile are soon planned around.
constexpr Duration kLife = std::chrono::seconds(2);

std::string_view directory_of(std::string_view path) {
  return path.substr(0, path.rfind('/') + 1);
}

bool of_one_block(const PlanFile& file, const PlanFileReply& plan) {
  return file.size <= plan.block_bytes;
}

}  // namespace

bool SparePlan::in_a_row(const PlanFile& file) const {
  return file.in == 0 && last_.in == 0 && bus_.now() < last_until_ &&
         file.block_bytes == last_.block_bytes && file.pack == last_.pack &&
         directory_of(file.path) == directory_of(last_.path);
}

std::optional<PlanFileReply> SparePlan::take(PlanFile& wanted) {
  const bool good =
      plan_ && bus_.now() < until_ && in_a_row(wanted) && of_one_block(wanted, *plan_);
  const bool has_its_key = !wanted.pack || wanted.key.bytes == key_.bytes;
  if (key_is_out_ && !(good && has_its_key)) plan_.reset();
  if (!good || !has_its_key) return std::nullopt;
  wanted.key = std::exchange(key_, {});
  return std::exchange(plan_, std::nullopt);
}

std::string SparePlan::key_for_pack() {
  const bool has_key = plan_ && last_.pack && !std::exchange(key_is_out_, true);
  return has_key ? key_.bytes : random_(kKeyBytes);
}

void SparePlan::used(const PlanFile& file, const PlanFileReply& plan, Duration deadline) {
  const bool next = in_a_row(file) && of_one_block(file, plan);
  if (!next) drop();
  last_ = file;
  last_.key = {};
  last_until_ = bus_.now() + kLife;
  if (!next || plan_ || asking_) return;
  asking_ = true;
  scope_.spawn(ask(file, deadline, round_));
}

void SparePlan::drop() {
  plan_.reset();
  ++round_;
}

// The file's own name serves: only its directory matters to the plan.
Task<void> SparePlan::ask(PlanFile next, Duration deadline, uint64_t round) {
  CallOptions options;
  options.deadline = deadline;
  options.trace = bus_.random();
  const Instant asked = bus_.now();
  next.key.bytes = random_(kKeyBytes);
  Blob key = next.key;
  Result<Answer<PlanFile>> answer =
      DFS_AWAIT(calls_.ask<PlanFile>("monitor", std::move(next), std::move(options)));
  asking_ = false;
  if (!answer || round != round_) co_return;
  plan_ = std::move(answer->message);
  key_ = std::move(key);
  key_is_out_ = false;
  // Most of its lease is for the upload itself.
  const Duration lease = std::chrono::milliseconds(plan_->lease_ms);
  until_ = asked + (lease > Duration::zero() ? std::min<Duration>(kLife, lease / 8) : kLife);
}

}  // namespace dfs
