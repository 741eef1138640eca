#include "actors/monitor/jobs/mover.h"

#include <algorithm>

#include "actors/monitor/content/forwarders.h"
#include "actors/monitor/jobs/lifecycles.h"
#include "actors/monitor/jobs/proposal.h"

namespace dfs {

namespace {

constexpr Duration kMoveRetryMin = std::chrono::seconds(2);
constexpr Duration kMoveRetryMaxLeast = std::chrono::seconds(10);  // else the period of the rules
constexpr size_t kMoveTroubleBytesMax = 512;

// Where an object is after its batch.
enum class Arrival { arrived, died, stayed };

Result<Arrival> arrival_of(Rows& rows, const ClusterView& cluster, const MoveBatch::Item& item) {
  DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(item.named)));
  if (!row || row->state != ObjectState::live) return Arrival::died;
  DFS_VALUE(const NumberedObject object, follow_forwarder(rows, item.named));
  DFS_VALUE(const auto pool, pool_of_object(rows, object.id, object.row));
  DFS_VALUE(const bool lacks_format, needs_rewrite(rows, cluster, object.row, item.move.pool));
  return pool == item.move.pool && !lacks_format ? Arrival::arrived : Arrival::stayed;
}

// It changes when a pool gets another format.
uint64_t stamp_of_formats(const ClusterView& cluster) {
  uint64_t stamp = 0;
  for (const PoolView& pool : cluster.map().pools) {
    if (!pool.frames || !cluster.serves_frames()) continue;
    stamp = (stamp + 2 * uint64_t{pool.id} + (pool.compress ? 2 : 1)) * 0x9e3779b97f4a7c15ull;
  }
  return stamp;
}

}  // namespace

JobPace Mover::pace() const {
  const Duration period = rule_period(head_);
  return {.rest = head_.replica.doubts_time() ? std::min(period, kMoveRetryMin) : period,
          .retry = {kMoveRetryMin, std::max(period, kMoveRetryMaxLeast)}};
}

// If the table cannot be read, there is nothing that the mover could do.
std::vector<MoveOrderRow> Mover::open_orders() const {
  Rows rows(head_.table);
  auto all = rows_with_prefix<MoveOrderRow>(rows, keys::kMoveOrders);
  if (!all) return {};
  std::erase_if(*all, [](const MoveOrderRow& row) { return row.order.state != MoveState::open; });
  return std::move(*all);
}

std::optional<MoveOrderRow> Mover::open_order(JobLane lane) const {
  auto row = Rows(head_.table).get<MoveOrderRow>(keys::move_order(lane));
  if (!row || !*row || (*row)->order.state != MoveState::open) return std::nullopt;
  return std::move(*row);
}

std::vector<JobLane> Mover::lanes() const {
  std::vector<JobLane> lanes;
  for (const MoveOrderRow& row : open_orders()) lanes.push_back(row.order.number);
  lanes.push_back(kRules);
  if (evacuator_.has_work()) lanes.push_back(kEvacuating);
  if (spreader_.has_work()) lanes.push_back(kSpreading);
  return lanes;
}

JobState Mover::state() const {
  const std::vector<MoveOrderRow> orders = open_orders();
  if (orders.empty() && spreader_.is_moving()) return {true, "the content of crowded groups"};
  if (orders.empty() && evacuator_.has_work()) return {true, "restored content, to its own pools"};
  if (orders.empty()) {
    return {passes_.contains(kRules) && passes_.at(kRules).has_worked, "cold files, by rules"};
  }
  const auto is_last = [&](const MoveOrderRow& row) { return row.order.number == last_lane_; };
  const auto last = std::ranges::find_if(orders, is_last);
  const MoveOrder& order = (last != orders.end() ? *last : orders.front()).order;
  std::string text = order.path + (order.pool.empty() ? "" : " to pool " + order.pool);
  if (orders.size() > 1) text += ", and " + std::to_string(orders.size() - 1) + " more";
  return {true, std::move(text)};
}

Task<Result<JobStep>> Mover::step(JobLane lane, JobGate& gate) {
  DFS_AWAIT_OK(carrier_.give_up_rest());
  if (lane == kSpreading) co_return DFS_AWAIT(spreader_.step(gate));
  if (lane == kEvacuating) co_return DFS_AWAIT(evacuator_.step(gate));
  last_lane_ = lane;
  std::erase_if(passes_,
                [&](auto& each) { return each.first != kRules && !open_order(each.first); });
  DFS_CO_VALUE(Pass* const pass, lane == kRules ? pass_of_rules() : pass_of_order(lane));
  if (pass == nullptr) co_return JobStep();
  MoveBatch batch = pass->queue.take(pass->has_found_all());
  if (!batch.items.empty()) co_return DFS_AWAIT(carry(pass, std::move(batch), &gate));
  if (!pass->has_found_all()) {
    const Result<void> found = find_more(*pass);
    if (!found) pass->trouble = found.error().text;
    co_return JobStep{.more = true, .outcome = found};
  }
  // An order stays open until a pass leaves nothing out.
  MoveOrder progress;
  if (pass->trouble.empty()) progress.state = MoveState::done;
  if (lane == kRules && pass->trouble.empty() && !pass->queue.has_refused()) {
    settled_ = std::move(pass->seen);
  }
  const Result<void> noted = DFS_AWAIT(note(pass, std::move(progress)));
  passes_.erase(lane);
  co_return JobStep{.outcome = noted};
}

// Null if the order has ended.
Mover::Pass* Mover::pass_of_order(JobLane lane) {
  const std::optional<MoveOrderRow> order = open_order(lane);
  if (!order) return nullptr;
  const auto [pass, is_new] = passes_.try_emplace(lane, lane);
  if (is_new) pass->second.walks.emplace_back(*order);
  return &pass->second;
}

// Null if no rule can act now. A change of rules or formats ends the pass, and begins the next one.
Result<Mover::Pass*> Mover::pass_of_rules() {
  Rows rows(head_.table);
  DFS_VALUE(const auto rules, rows_with_prefix<MoveRuleRow>(rows, keys::kMoveRules));
  LogIndex seen = stamp_of_formats(head_.cluster);
  for (const MoveRuleRow& row : rules) seen += row.since;
  const bool has_target = head_.cluster.map().pools.size() > 1 || !rules.empty();
  const bool can_act =
      !head_.replica.doubts_time() && has_target && head_.replica.level() >= kCodesLevel;
  if (std::exchange(rules_seen_, seen) != seen || !can_act) {
    passes_.erase(kRules);
    settled_ = {};
  }
  if (!can_act) return static_cast<Pass*>(nullptr);
  const auto [found, is_new] = passes_.try_emplace(kRules, kRules);
  Pass& pass = found->second;
  if (!is_new) return &pass;
  const LifecycleClock clock = lifecycle_clock(head_);
  if (clock.now_ms >= settled_.trusted_until_ms) {
    settled_ = {.trusted_until_ms = clock.now_ms + kRuleTrustDays * clock.day_ms};
  }
  pass.seen.trusted_until_ms = settled_.trusted_until_ms;
  pass.transitions = ExpiryPass::for_transitions(settled_.buckets);
  for (const MoveRuleRow& row : rules) {
    if (row.rule.pool.empty()) continue;
    const auto last = settled_.walks.find(row.ino);
    pass.walks.emplace_back(
        row, head_.replica.time_ms(),
        last != settled_.walks.end() ? std::optional(last->second) : std::nullopt);
  }
  return &pass;
}

Result<void> Mover::find_more(Pass& pass) {
  Rows rows(head_.table);
  if (!pass.queue.has_files() && !pass.walks.empty()) {
    MoveWalk& walk = pass.walks.back();
    Result<std::vector<ColdFile>> page = walk.next_page(rows);
    if (walk.has_ended()) {
      pass.seen.walks[walk.root()] = walk.walked();
      pass.walks.pop_back();
    }
    if (!page) return page.error();
    pass.queue.add(std::move(*page));
  } else if (!pass.queue.has_files()) {
    const auto page = pass.transitions->next_page(rows, lifecycle_clock(head_));
    pass.queue.add(pass.transitions->take_cold_files());
    if (pass.transitions->has_ended()) {
      pass.seen.buckets = pass.transitions->take_quiet_buckets();
      pass.transitions.reset();
    }
    if (!page) return page.error();
  }
  return pass.queue.examine(rows, head_.cluster);
}

// The table tells what has moved. The failure of an object that has died means nothing.
Task<JobStep> Mover::carry(Pass* pass, MoveBatch batch, JobGate* gate) {
  pass->has_worked = true;
  const Carrier::Gate before_bytes = std::bind_front(&Mover::pass_gate, this, pass->lane, gate);
  const Result<void> carried = DFS_AWAIT(carrier_.carry(batch, before_bytes));
  if (pass->lane != kRules && !open_order(pass->lane)) co_return JobStep();
  Rows rows(head_.table);
  JobStep done{true};
  for (const MoveBatch::Item& item : batch.items) {
    const Result<Arrival> arrival = arrival_of(rows, head_.cluster, item);
    if (!arrival || *arrival == Arrival::stayed) {
      done.outcome =
          carried ? Error{Code::conflict,
                          "some content has changed its place meanwhile, or is still in the vault"}
                  : carried.error();
    } else if (*arrival == Arrival::arrived) {
      ++done.deleted;
      done.deleted_bytes += item.bytes;
    }
  }
  const bool is_news = done.deleted > 0 || pass->trouble.empty();
  if (!done.outcome) pass->trouble = done.outcome.error().text;
  if (!is_news) co_return done;
  MoveOrder progress;
  progress.objects = done.deleted;
  progress.bytes = done.deleted_bytes;
  const Result<void> noted = DFS_AWAIT(note(pass, std::move(progress)));
  if (!noted) done.outcome = noted;
  co_return done;
}

Task<Result<void>> Mover::pass_gate(JobLane lane, JobGate* gate, uint64_t bytes) {
  const std::function<bool()> is_aborted = [this, lane] {
    return lane != kRules && !open_order(lane);
  };
  const bool goes_on = DFS_AWAIT(gate->pass(bytes, is_aborted));
  if (goes_on) co_return Result<void>();
  co_return Error{Code::conflict, "the move was aborted"};
}

Task<Result<void>> Mover::note(const Pass* pass, MoveOrder progress) {
  if (pass->lane == kRules) co_return Result<void>();
  NoteMove command{std::move(progress)};
  command.progress.number = pass->lane;
  command.progress.refused = pass->queue.has_refused();
  command.progress.trouble = pass->trouble.substr(0, kMoveTroubleBytesMax);
  co_return DFS_AWAIT(apply_command(head_, std::move(command)));
}

}  // namespace dfs
