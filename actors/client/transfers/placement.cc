#include "actors/client/transfers/placement.h"

#include <algorithm>

#include "broker/backoff.h"

namespace dfs {

using std::chrono::milliseconds;

namespace {

constexpr Backoff kPlacementPauses(milliseconds(50), milliseconds(1000));
constexpr Duration kHeartbeats = milliseconds(1500);  // until nodes have told of their space

// Errors that may pass while nodes restart and the monitor notices.
bool may_pass(Code code) {
  return is_retryable(code) || code == Code::too_few_nodes;
}

// The storage nodes are full, and the cluster is freeing what was removed or replaced.
bool makes_room(const Error& error) {
  return error.code == Code::no_space && error.cause.contains("makes_room");
}

const char* what_is_wrong(const PlanFileReply& plan) {
  if (plan.object == 0) return "the plan names no object";
  if (plan.block_bytes < kBlockBytesMin || plan.block_bytes > kBlockBytesMax ||
      plan.block_bytes % kPartBytes != 0) {
    return "the plan's block size is not a multiple of 1 MiB up to 128 MiB";
  }
  if (plan.groups.empty() || plan.groups.size() > kLayoutGroupsMax) {
    return "the plan has no groups or more than 64";
  }
  return nullptr;
}

// The pool's minimum holds for every level: the monitor takes no fewer.
uint32_t copies_at(CopyLevel level, const PlanFileReply& plan) {
  const uint32_t least = std::max(plan.min_copies, 1u);
  switch (level) {
    case CopyLevel::standard:
    case CopyLevel::one:
      break;
    case CopyLevel::quorum:
      return std::max(least, plan.replicas / 2 + 1);
    case CopyLevel::all:
      return std::max(least, plan.replicas);
  }
  return least;
}

}  // namespace

PlanFile Placement::request_for_target() const {
  PlanFile request;
  request.path = path_;
  request.in = pack_ ? pack_->directory : in_;
  request.as = as_;
  request.parents = parents_;
  request.codes = request.frames = true;
  request.replaces = replaces_;
  request.frees = frees_;
  request.encrypts = encrypts_;
  request.pack = pack_.has_value();
  request.pool = pack_ ? pack_->pool : pool_;
  request.pool_key = pack_ ? pack_->pool_key : 0;
  if (move_) {
    request.path = "/";
    request.moves = true;
    request.object = move_->object;
    request.grant = move_->grant;
    request.pool = move_->pool;
  }
  return request;
}

// How many copies a level means is known with the plan. When that is more than what its groups can
// take, choose() asks for others.
Task<Result<void>> Placement::begin(uint64_t size, uint64_t block_bytes) {
  asked_size_ = size;
  PlanFile request = request_for_target();
  request.size = size;
  request.block_bytes = block_bytes;
  request.key = pack_ ? pack_->key : Blob{transfer_.bench.random_bytes(kKeyBytes)};
  request.under.heeded = transfer_.options.lock.take;
  request.under.owner = transfer_.options.lock.owner;
  SparePlan& spare = transfer_.bench.spare_plan;
  PlanFileReply fresh;
  // Only the packs of joined puts come one by one.
  const bool is_usual = (!pack_ || parents_) && request.pool.empty() && !replaces_ && !encrypts_;
  if (auto plan = is_usual ? spare.take(request) : std::nullopt) {
    fresh = std::move(*plan);
    fresh.locked = false;  // it was made for another path
  } else {
    DFS_AWAIT_VALUE(Answer<PlanFile> answer, ask_for_plan(request));
    fresh = std::move(answer.message);
  }
  if (encrypts_ && fresh.wrapped_key.bytes.empty()) {
    co_return Error{Code::unsupported,
                    "encryption in a plain pool needs a newer version on all heads"};
  }
  key_ = request.key;
  if (is_usual) spare.used(request, fresh, transfer_.bench.ask_deadline);
  if (const char* why = follow(std::move(fresh))) co_return Result<void>(Code::malformed, why);
  co_return Result<void>();
}

// Where there is no room and the cluster makes some, the transfer waits for it.
Task<Result<Answer<PlanFile>>> Placement::ask_for_plan(PlanFile request) {
  while (true) {
    Result<Answer<PlanFile>> answer = DFS_AWAIT(transfer_.ask_monitor(request));
    if (answer || replaces_ || !makes_room(answer.error())) co_return answer;
    if (transfer_.failed() || transfer_.out_of_time()) co_return answer;
    tell_of_wait(answer.error());
    const uint32_t pause_ms = std::clamp(answer.error().retry_after_ms, 100u, 2000u);
    DFS_AWAIT(sleep(transfer_.bench.bus, milliseconds(pause_ms)));
  }
}

Task<Result<void>> Placement::wait_for_room(Error why) {
  tell_of_wait(why);
  DFS_AWAIT(sleep(transfer_.bench.bus, kHeartbeats));
  co_return DFS_AWAIT(plan_again());
}

void Placement::tell_of_wait(const Error& why) {
  if (std::exchange(told_of_wait_, true)) return;
  transfer_.bench.bus.log(Level::warn, "waiting for room", {{"why", why.text}});
}

// Says what is wrong with the plan, or returns nullptr.
const char* Placement::follow(PlanFileReply plan) {
  plan_ = std::move(plan);
  min_copies_ = copies_at(transfer_.options.copies, plan_);
  for (const GroupRoute& route : plan_.groups) routes_[route.group] = route;
  return what_is_wrong(plan_);
}

bool Placement::take_up(PlanFileReply plan, uint64_t size, const std::vector<BlockDone>& blocks) {
  if (follow(std::move(plan)) != nullptr) return false;
  asked_size_ = size;
  for (const BlockDone& block : blocks) {
    if (block.group != home(block.index)) away_.insert(block.index);
  }
  return true;
}

Task<Result<BlockTarget>> Placement::choose(uint32_t index, std::set<GroupId> shunned) {
  Backoff backoff = kPlacementPauses;
  while (true) {
    if (auto target = pick_whole(index, shunned)) co_return std::move(*target);
    Result<void> asked;
    const bool awaits_plan = planning_ && !doubted_.empty();
    if (awaits_plan || planned_at_ != std::pair(transfer_.health.changes(), changes_)) {
      asked = DFS_AWAIT(plan_again());
      if (asked) continue;
    }
    doubted_.clear();  // the monitor has named no better group
    if (auto target = pick_whole(index, shunned)) co_return std::move(*target);
    // The old copies are safe, so a replacement does not wait for nodes.
    if (!asked && (replaces_ || !may_pass(asked.code()))) co_return asked.error();
    if (auto target = pick_what_is_left(index)) co_return std::move(*target);
    if (transfer_.out_of_time()) {
      std::string text = "no group of storage nodes can take block " + std::to_string(index) +
                         " of " + path_ + " with " + std::to_string(min_copies_) +
                         (min_copies_ == 1 ? " copy" : " copies");
      const std::string failed = transfer_.health.describe();
      if (!failed.empty()) text += "; failed nodes: " + failed;
      if (!asked) text += "; the monitor says: " + asked.error().text;
      // The wait for room may have used up the time.
      const Code code = asked && told_of_wait_ ? Code::no_space : Code::unavailable;
      co_return Error{code, text + "; see `cluster status`"};
    }
    DFS_AWAIT(sleep(transfer_.bench.bus, backoff.next()));
    // They may be back; whoever is not fails again quickly. A fresh plan tells about epochs too.
    transfer_.health.forgive_all();
    shunned.clear();
    ++changes_;
  }
}

void Placement::mark_stale(GroupId group) {
  const auto route = routes_.find(group);
  if (route == routes_.end()) return;
  Epoch& epoch = stale_[group];
  if (epoch >= route->second.epoch && epoch != 0) return;
  epoch = route->second.epoch;
  ++changes_;
}

void Placement::doubt_routes() {
  for (const auto& [group, unused] : routes_) doubted_.insert(group);
  ++changes_;
}

uint32_t Placement::copies_on(const std::vector<NodeId>& nodes) const {
  return plan_.redundancy().copies_on(nodes.size() -
                                      static_cast<size_t>(std::ranges::count(nodes, 0)));
}

std::vector<GroupId> Placement::home_groups() const {
  std::vector<GroupId> groups;
  for (const GroupRoute& route : plan_.groups) groups.push_back(route.group);
  return groups;
}

const GroupRoute* Placement::known(GroupId group) const {
  const auto route = routes_.find(group);
  if (route == routes_.end()) return nullptr;
  const auto stale = stale_.find(group);
  if (stale != stale_.end() && route->second.epoch <= stale->second) return nullptr;
  return &route->second;
}

std::vector<GroupMember> Placement::live_members(const GroupRoute& route) const {
  std::vector<GroupMember> live;
  for (const GroupMember& member : route.members) {
    const bool writable = member.up && !member.leaving;
    if (writable && !transfer_.health.failed(member.node)) live.push_back(member);
  }
  return live;
}

// Members that the monitor knows to be down do not count: it chose the group knowing that.
bool Placement::whole(const GroupRoute& route) const {
  const auto up = std::count_if(route.members.begin(), route.members.end(),
                                [](const GroupMember& m) { return m.up && !m.leaving; });
  const size_t live = live_members(route).size();
  return live == static_cast<size_t>(up) && live >= min_nodes();
}

BlockTarget Placement::target_of(const GroupRoute& route, uint32_t index) {
  if (route.group != home(index)) away_.insert(index);
  return {route.group, route.epoch, live_members(route), plan_.code};
}

std::optional<BlockTarget> Placement::pick_whole(uint32_t index, const std::set<GroupId>& shunned) {
  const GroupRoute* at_home = known(home(index));
  if (at_home != nullptr && whole(*at_home) && !shunned.contains(home(index))) {
    return target_of(*at_home, index);
  }
  if (!away_.contains(index) && away_.size() >= kOverridesMax) return std::nullopt;
  std::vector<const GroupRoute*> best;
  for (const auto& [group, unused] : routes_) {
    const GroupRoute* route = known(group);
    if (route == nullptr || !whole(*route)) continue;
    if (shunned.contains(group) || doubted_.contains(group)) continue;
    const size_t most = best.empty() ? 0 : live_members(*best.front()).size();
    const size_t live = live_members(*route).size();
    if (live < most) continue;
    if (live > most) best.clear();
    best.push_back(route);
  }
  if (best.empty()) return std::nullopt;
  return target_of(*best[index % best.size()], index);
}

std::optional<BlockTarget> Placement::pick_what_is_left(uint32_t index) {
  const GroupRoute* best = known(home(index));
  size_t most = best == nullptr ? 0 : live_members(*best).size();
  // Home first: it needs no override.
  if (most < min_nodes() && (away_.contains(index) || away_.size() < kOverridesMax)) {
    for (const auto& [group, unused] : routes_) {
      const GroupRoute* route = known(group);
      if (route == nullptr || live_members(*route).size() <= most) continue;
      best = route;
      most = live_members(*route).size();
    }
  }
  if (best == nullptr || most < min_nodes()) return std::nullopt;
  return target_of(*best, index);
}

Task<Result<void>> Placement::plan_again() {
  if (planning_) {
    while (planning_) DFS_AWAIT(planned_.wait());
    co_return Result<void>();  // the caller looks again
  }
  planning_ = true;
  transfer_.bench.spare_plan.drop();  // what is wrong with this plan is likely wrong with that one
  planned_at_ = {transfer_.health.changes(), changes_};
  PlanFile request = request_for_target();
  request.size = asked_size_;
  request.block_bytes = plan_.block_bytes;
  request.object = plan_.object;
  request.avoid = transfer_.health.failed_nodes();
  request.copies = copies_asked();
  request.grant = plan_.grant;
  Result<Answer<PlanFile>> answer = DFS_AWAIT(ask_for_plan(std::move(request)));
  planning_ = false;
  if (answer && answer->message.code != plan_.code) {
    answer = Error{Code::conflict, "the pool of " + path_ + " has changed meanwhile; put it again"};
  }
  if (answer) {
    plan_.grant = std::move(answer->message.grant);
    const bool nothing_since = planned_at_.second == changes_;
    for (GroupRoute& route : answer->message.groups) {
      const GroupId group = route.group;
      // Asked after the refusal, the monitor still says so: whatever was wrong, the epoch was not.
      if (nothing_since) stale_.erase(group);
      doubted_.erase(group);
      routes_[group] = std::move(route);
    }
  }
  planned_.notify();
  if (!answer) co_return answer.error();
  co_return Result<void>();
}

}  // namespace dfs
