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
constexpr size_t kMarksOfPassMax = 1024;
constexpr size_t kWalksOfStepMax = 16;
constexpr const char* kSharedContentStays =
    "some files stay, because other names or files need their content in a safer pool";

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

// Another lane may have made an object safer while it waited. Then nobody has looked for its
// sharers.
Result<void> drop_overtaken(Rows& rows, MoveBatch& batch) {
  DFS_VALUE(const SafePools pools, SafePools::load(rows));
  std::vector<MoveBatch::Item> left;
  for (const MoveBatch::Item& item : batch.items) {
    DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(item.move.object)));
    if (!row) continue;
    DFS_VALUE(const auto now, pool_of_object(rows, item.move.object, *row));
    const PoolId pool = now.value_or(item.from);
    if (pool == item.from || pools.numbered(item.move.pool).is_as_safe_as(pools.numbered(pool))) {
      left.push_back(item);
    }
  }
  batch.items = std::move(left);
  return {};
}

// The object or the pack with these bytes, if only the vault has it. Else 0.
Result<ObjectId> holder_in_vault(Rows& rows, ObjectId named) {
  DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(named)));
  if (!row || row->state != ObjectState::live) return ObjectId{0};
  DFS_VALUE(const NumberedObject holder,
            follow_forwarder(rows, row->pack != 0 ? row->pack : named));
  return holder.row.absence == Absence::in_vault ? holder.id : 0;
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

bool Mover::has_ended(JobLane lane) const {
  return lane != kRules && lane != kFollowing && !open_order(lane);
}

bool Mover::has_rows(const char* prefix) const {
  const auto found = Rows(head_.table).first_keys(prefix, 1);
  return found && !found->empty();
}

bool Mover::has_needless_holds() const {
  const auto needs_them = [this](const auto& each) {
    return each.second.queue.needs_holds() && !has_ended(each.first);
  };
  return std::ranges::none_of(passes_, needs_them) && has_rows(keys::kHeldObjects);
}

LogIndex Mover::last_mark() const {
  const auto row = Rows(head_.table).get<FollowRow>(keys::kLastFollow);
  return row && *row ? (*row)->since : 0;
}

std::vector<JobLane> Mover::lanes() const {
  std::vector<JobLane> lanes;
  if (has_needless_holds()) lanes.push_back(kReleasing);
  if (has_rows(keys::kFollows)) lanes.push_back(kFollowing);
  for (const MoveOrderRow& row : open_orders()) lanes.push_back(row.order.number);
  lanes.push_back(kRules);
  if (evacuator_.has_work()) lanes.push_back(kEvacuating);
  if (spreader_.has_work()) lanes.push_back(kSpreading);
  return lanes;
}

JobState Mover::state() const {
  const std::vector<MoveOrderRow> orders = open_orders();
  if (has_rows(keys::kFollows) && (orders.empty() || last_lane_ == kFollowing)) {
    return {true, "files that follow their directories into safer pools"};
  }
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
  if (lane == kReleasing) {
    DFS_AWAIT_OK(apply_command(head_, ReleaseObjects()));
    co_return JobStep{.more = has_rows(keys::kHeldObjects)};
  }
  last_lane_ = lane;
  std::erase_if(passes_, [&](auto& each) { return has_ended(each.first); });
  DFS_CO_VALUE(Pass* const pass, pass_of(lane));
  if (pass == nullptr) co_return JobStep();
  MoveBatch batch = pass->queue.take(pass->has_found_all());
  if (!batch.items.empty()) co_return DFS_AWAIT(carry(pass, std::move(batch), &gate));
  if (std::optional<FileMove> file = pass->queue.take_file()) {
    co_return DFS_AWAIT(carry_file(pass, std::move(*file), &gate));
  }
  if (pass->queue.must_search(pass->has_found_all())) co_return DFS_AWAIT(search_sharers(pass));
  if (!pass->has_found_all()) {
    const Result<void> found = find_more(*pass);
    if (!found) pass->trouble = found.error().text;
    co_return JobStep{.more = true, .outcome = found};
  }
  if (lane == kFollowing) co_return DFS_AWAIT(end_marks(pass));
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

Result<Mover::Pass*> Mover::pass_of(JobLane lane) {
  if (lane == kFollowing) return pass_of_marks();
  if (lane == kRules) return pass_of_rules();
  return pass_of_order(lane);
}

// The next marks. Those that stay after a failure do not keep the later ones waiting.
Result<Mover::Pass*> Mover::pass_of_marks() {
  if (const auto found = passes_.find(kFollowing); found != passes_.end()) return &found->second;
  if (next_mark_ == 0) marks_seen_ = last_mark();
  std::vector<std::pair<Ino, FollowRow>> marks;
  Result<void> decoded;
  const auto add = [&](std::string_view key, std::string_view value) {
    const Result<FollowRow> row = decode<FollowRow>(value);
    if (row) marks.emplace_back(read_u64(key, key.size() - sizeof(Ino)), *row);
    if (!row) decoded = row.error();
    return marks.size() < kMarksOfPassMax;
  };
  DFS_CHECK(Rows(head_.table).scan(keys::follow(next_mark_), after_prefix(keys::kFollows), add));
  DFS_CHECK(decoded);
  next_mark_ = marks.size() == kMarksOfPassMax ? marks.back().first + 1 : 0;
  Pass& pass = passes_.try_emplace(kFollowing, kFollowing).first->second;
  for (const auto& [ino, row] : marks) {
    pass.walks.emplace_back(ino, row);
    pass.marks.push_back({ino, row.since});
  }
  return &pass;
}

// The marks stay until a pass leaves nothing out.
Task<JobStep> Mover::end_marks(Pass* pass) {
  JobStep done;
  if (pass->queue.has_kept_shared()) {
    done.outcome = Error{Code::conflict, kSharedContentStays};
  } else if (pass->queue.has_met_hold()) {
    done.outcome = Error{Code::busy, "some files wait until another move has ended"};
  } else if (pass->trouble.empty()) {
    EndFollowing command{std::move(pass->marks)};
    done.outcome = DFS_AWAIT(apply_command(head_, std::move(command)));
  }
  passes_.erase(kFollowing);
  done.more = next_mark_ != 0 || last_mark() != marks_seen_;
  co_return done;
}

// A pass that has failed here begins anew, because it may lack holds.
Task<Result<JobStep>> Mover::search_sharers(Pass* pass) {
  pass->has_worked = true;
  HoldObjects hold{pass->queue.take_objects_to_hold()};
  Result<void> done;
  if (hold.objects.empty()) {
    Rows rows(head_.table);
    done = pass->queue.search(rows);
  } else if (head_.replica.level() >= kSafeDefaultsLevel) {
    done = DFS_AWAIT(apply_command(head_, std::move(hold)));
  }
  if (done) co_return JobStep{true};
  passes_.erase(JobLane{pass->lane});
  co_return done.error();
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
    for (size_t ended = 0; ended < kWalksOfStepMax && !pass.walks.empty(); ++ended) {
      MoveWalk& walk = pass.walks.back();
      Result<std::vector<ColdFile>> page = walk.next_page(rows);
      const bool goes_on = !walk.has_ended();
      if (!goes_on) {
        pass.seen.walks[walk.root()] = walk.walked();
        pass.walks.pop_back();
      }
      if (!page) return page.error();
      pass.queue.add(std::move(*page));
      if (goes_on) break;
    }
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

// The pause and the limit of this job count, and not those of the job "fetch".
Task<Result<void>> Mover::bring_home(Pass* pass, std::vector<ObjectId> objects, JobGate* gate) {
  const std::function<bool()> is_aborted = [this, lane = pass->lane] { return has_ended(lane); };
  Result<void> outcome;
  for (const ObjectId named : objects) {
    Rows rows(head_.table);
    DFS_CO_VALUE(const ObjectId id, holder_in_vault(rows, named));
    if (id == 0 || is_aborted()) continue;
    if (pass->bucket_failure) co_return *pass->bucket_failure;
    const Result<void> brought = DFS_AWAIT(fetch_(id, gate, is_aborted));
    if (brought) continue;
    outcome =
        Error{brought.code(), "some content does not come from the vault: " + brought.error().text};
    if (brought.code() == Code::unavailable) pass->bucket_failure = outcome.error();
  }
  co_return outcome;
}

// The table tells what has moved. The failure of an object that has died means nothing.
Task<JobStep> Mover::carry(Pass* pass, MoveBatch batch, JobGate* gate) {
  pass->has_worked = true;
  const Carrier::Gate before_bytes = std::bind_front(&Mover::pass_gate, this, pass->lane, gate);
  std::vector<ObjectId> objects;
  for (const MoveBatch::Item& item : batch.items) objects.push_back(item.move.object);
  const Result<void> brought = DFS_AWAIT(bring_home(pass, std::move(objects), gate));
  MoveBatch safe = batch;
  Rows before(head_.table);
  Result<void> carried = drop_overtaken(before, safe);
  if (carried && !safe.items.empty()) {
    carried = DFS_AWAIT(carrier_.carry(std::move(safe), before_bytes));
  }
  if (!brought) carried = brought;
  if (has_ended(pass->lane)) co_return JobStep();
  Rows rows(head_.table);
  JobStep done{true};
  for (const MoveBatch::Item& item : batch.items) {
    const Result<Arrival> arrival = arrival_of(rows, head_.cluster, item);
    if (!arrival || *arrival == Arrival::stayed) {
      done.outcome = carried ? Error{Code::conflict, "some content has changed its place meanwhile"}
                             : carried.error();
    } else if (*arrival == Arrival::arrived) {
      ++done.deleted;
      done.deleted_bytes += item.bytes;
    }
  }
  co_return DFS_AWAIT(count_step(pass, std::move(done)));
}

Task<JobStep> Mover::carry_file(Pass* pass, FileMove move, JobGate* gate) {
  pass->has_worked = true;
  const Carrier::Gate before_bytes = std::bind_front(&Mover::pass_gate, this, pass->lane, gate);
  Result<uint64_t> bytes =
      Error{Code::unavailable, "shared content moves after the upgrade of all heads"};
  if (head_.replica.level() >= kSafeDefaultsLevel) {
    std::vector<ObjectId> objects(move.objects.begin(), move.objects.end());
    const Result<void> brought = DFS_AWAIT(bring_home(pass, std::move(objects), gate));
    if (brought) {
      bytes = DFS_AWAIT(carrier_.carry(std::move(move), before_bytes));
    } else {
      bytes = brought.error();
    }
  }
  if (has_ended(pass->lane)) co_return JobStep();
  JobStep done{true};
  if (!bytes) done.outcome = bytes.error();
  if (bytes && *bytes > 0) done = {true, 1, *bytes};
  co_return DFS_AWAIT(count_step(pass, std::move(done)));
}

Task<JobStep> Mover::count_step(Pass* pass, JobStep done) {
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
  const std::function<bool()> is_aborted = [this, lane] { return has_ended(lane); };
  const bool goes_on = DFS_AWAIT(gate->pass(bytes, is_aborted));
  if (goes_on) co_return Result<void>();
  co_return Error{Code::conflict, "the move was aborted"};
}

Task<Result<void>> Mover::note(const Pass* pass, MoveOrder progress) {
  if (pass->lane == kRules || pass->lane == kFollowing) co_return Result<void>();
  NoteMove command{std::move(progress)};
  command.progress.number = pass->lane;
  command.progress.refused = pass->queue.has_refused();
  command.progress.trouble = pass->trouble.substr(0, kMoveTroubleBytesMax);
  if (command.progress.state == MoveState::done && pass->queue.has_kept_shared()) {
    command.progress.refused = true;
    command.progress.trouble = kSharedContentStays;
  }
  co_return DFS_AWAIT(apply_command(head_, std::move(command)));
}

}  // namespace dfs
