#include "actors/monitor/leader/mover.h"

#include <algorithm>

#include "actors/monitor/leader/proposal.h"

namespace dfs {

namespace {

constexpr Duration kMoverLooks = std::chrono::seconds(1);
constexpr Duration kMoverWaits = std::chrono::milliseconds(100);  // for a pause or a limit to end
constexpr Duration kFirstRulePass = std::chrono::minutes(1);
constexpr int kRulePassesPerDay = 24;
constexpr Duration kMoveRetryMin = std::chrono::seconds(2);
constexpr Duration kMoveRetryMax = std::chrono::hours(1);
constexpr size_t kTroubleBytesMax = 512;

// Where an object is after its batch.
enum class Arrival { arrived, died, stayed };

Result<Arrival> arrival_of(Rows& rows, const ObjectMove& move) {
  DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(move.object)));
  if (!row || row->state != ObjectState::live) return Arrival::died;
  DFS_VALUE(const auto pool, pool_of_object(rows, move.object, *row));
  return pool == move.pool ? Arrival::arrived : Arrival::stayed;
}

}  // namespace

Mover::Mover(const Leadership& head, PackStore& store, Grants& grants, Packer& packer,
             SpaceKeeper& space)
    : head_(head),
      carrier_(head, store, grants, packer, space, [this](uint64_t bytes) { return gate(bytes); }),
      timer_(head.bus) {}

void Mover::begin() {
  next_rules_ = head_.bus.now() + std::min(rule_period(), kFirstRulePass);
  look();
}

void Mover::stop() {
  timer_.cancel();
  scope_.clear();
  carrier_.stop();
}

// If the table cannot be read, there is nothing that the mover could do.
TaskRow Mover::settings() const {
  const auto row = Rows(head_.table).get<TaskRow>(keys::task(kMoveTask));
  return row ? row->value_or(TaskRow()) : TaskRow();
}

std::vector<MoveOrderRow> Mover::open_orders() const {
  Rows rows(head_.table);
  auto all = rows_with_prefix<MoveOrderRow>(rows, keys::kMoveOrders);
  if (!all) return {};
  std::erase_if(*all, [](const MoveOrderRow& row) { return row.order.state != MoveState::open; });
  return std::move(*all);
}

bool Mover::is_aborted(const Pass& pass) const {
  if (pass.order == 0) return false;
  const auto row = Rows(head_.table).get<MoveOrderRow>(keys::move_order(pass.order));
  return row && (!*row || (*row)->order.state != MoveState::open);
}

Duration Mover::rule_period() const {
  return head_.settings.lifecycle_day / kRulePassesPerDay;
}

std::optional<TaskView> Mover::task() const {
  const TaskRow row = settings();
  const std::vector<MoveOrderRow> orders = open_orders();
  const bool rules_work = rules_ && rules_->has_worked;
  TaskView view;
  view.id = view.kind = kMoveTask;
  view.state = row.paused ? TaskState::paused : running_ ? TaskState::running : TaskState::waiting;
  view.bytes_done = bytes_done_;
  view.limit = row.bytes_per_second;
  if (!orders.empty()) {
    const auto is_current = [&](auto& each) {
      return order_ && each.order.number == order_->order;
    };
    const auto current = std::ranges::find_if(orders, is_current);
    const MoveOrder& order = (current != orders.end() ? *current : orders.front()).order;
    view.text = order.path + (order.pool.empty() ? "" : " to pool " + order.pool);
    if (orders.size() > 1) view.text += ", and " + std::to_string(orders.size() - 1) + " more";
    if (!order.trouble.empty()) view.text += ": " + order.trouble;
  } else if (rules_work || !rule_trouble_.empty()) {
    view.text = "cold files, by rules" + (rule_trouble_.empty() ? "" : ": " + rule_trouble_);
  } else if (!row.paused) {
    return std::nullopt;
  }
  return view;
}

void Mover::look() {
  timer_.set(kMoverLooks, [this] { look(); });
  carrier_.free_old_blocks();
  if (running_ || !head_.works() || head_.replica.level() < kCodesLevel) return;
  scope_.spawn(run());
}

Task<void> Mover::run() {
  running_ = true;
  (void)DFS_AWAIT(carrier_.give_up_rest());  // the next look tries again
  while (head_.works() && !settings().paused) {
    if (order_ && is_aborted(*order_)) order_.reset();
    if (!order_) plan_order();
    if (!order_) plan_rules();
    if (!order_ && !rules_) {
      bytes_done_ = 0;
      break;
    }
    DFS_AWAIT(step(order_ ? &*order_ : &*rules_));
    DFS_AWAIT(sleep(head_.bus, Sweep::kPause));
  }
  running_ = false;
}

void Mover::plan_order() {
  const std::vector<MoveOrderRow> orders = open_orders();
  if (orders.empty()) retries_.clear();
  for (const MoveOrderRow& row : orders) {
    const auto retry = retries_.find(row.order.number);
    if (retry != retries_.end() && head_.bus.now() < retry->second.at) continue;
    order_.emplace(row.order.number).walks.emplace_back(row);
    return;
  }
}

// A change of the rules ends the pass, and begins the next one.
void Mover::plan_rules() {
  Rows rows(head_.table);
  const auto rules = rows_with_prefix<MoveRuleRow>(rows, keys::kMoveRules);
  if (!rules || head_.replica.doubts_time()) return;
  LogIndex seen = 0;
  for (const MoveRuleRow& row : *rules) seen += row.since;
  const bool have_changed = std::exchange(rules_seen_, seen) != seen;
  if (!have_changed && (rules_ || head_.bus.now() < next_rules_)) return;
  rules_.reset();
  if (head_.cluster.map().pools.size() < 2) return;
  rules_.emplace(0).transitions = ExpiryPass::for_transitions();
  for (const MoveRuleRow& row : *rules) {
    if (!row.rule.pool.empty()) rules_->walks.emplace_back(row, head_.replica.time_ms());
  }
}

Task<void> Mover::step(Pass* pass) {
  MoveBatch batch = pass->queue.take(pass->has_found_all());
  if (!batch.items.empty()) co_return DFS_AWAIT(carry(pass, std::move(batch)));
  if (pass->has_found_all()) co_return DFS_AWAIT(end(pass));
  const Result<void> found = find_more(*pass);
  if (!found) pass->trouble = found.error().text;
}

Result<void> Mover::find_more(Pass& pass) {
  Rows rows(head_.table);
  if (!pass.queue.has_files() && !pass.walks.empty()) {
    Result<std::vector<ColdFile>> page = pass.walks.back().next_page(rows);
    if (pass.walks.back().has_ended()) pass.walks.pop_back();
    if (!page) return page.error();
    pass.queue.add(std::move(*page));
  } else if (!pass.queue.has_files()) {
    const Duration day = head_.settings.lifecycle_day;
    const auto page = pass.transitions->next_page(
        rows, {head_.replica.steady_ms(day), day / std::chrono::milliseconds(1)});
    pass.queue.add(pass.transitions->take_cold_files());
    if (pass.transitions->has_ended()) pass.transitions.reset();
    if (!page) return page.error();
  }
  return pass.queue.examine(rows, head_.cluster);
}

// The table tells what has moved. The failure of an object that has died means nothing.
Task<void> Mover::carry(Pass* pass, MoveBatch batch) {
  pass->has_worked = true;
  const Result<void> carried = DFS_AWAIT(carrier_.carry(batch));
  Rows rows(head_.table);
  MoveOrder progress;
  for (const MoveBatch::Item& item : batch.items) {
    const Result<Arrival> arrival = arrival_of(rows, item.move);
    if (!arrival || *arrival == Arrival::stayed) {
      pass->trouble =
          carried ? "some content has changed its place meanwhile" : carried.error().text;
    } else if (*arrival == Arrival::arrived) {
      ++progress.objects;
      progress.bytes += item.bytes;
    }
  }
  DFS_AWAIT(note(pass, std::move(progress)));
}

// An order stays open until a pass leaves nothing out.
Task<void> Mover::end(Pass* pass) {
  if (!pass->trouble.empty()) {
    head_.bus.log(Level::warn, "some content has not moved yet", {{"why", pass->trouble}});
  }
  if (pass->order == 0) {
    rule_trouble_ = pass->trouble.substr(0, kTroubleBytesMax);
    next_rules_ = head_.bus.now() + rule_period();
    co_return rules_.reset();
  }
  MoveOrder progress;
  if (pass->trouble.empty()) progress.state = MoveState::done;
  DFS_AWAIT(note(pass, std::move(progress)));
  Retry& retry = retries_[pass->order];
  retry.pause = std::clamp(2 * retry.pause, kMoveRetryMin, kMoveRetryMax);
  retry.at = head_.bus.now() + retry.pause;
  order_.reset();
}

Task<void> Mover::note(const Pass* pass, MoveOrder progress) {
  if (pass->order == 0) co_return;
  NoteMove command{std::move(progress)};
  command.progress.number = pass->order;
  command.progress.refused = pass->queue.has_refused();
  command.progress.trouble = pass->trouble.substr(0, kTroubleBytesMax);
  const Result<void> noted = DFS_AWAIT(apply_command(head_, std::move(command)));
  if (!noted) head_.command_failed(NoteMove::kName, noted.error());
}

// An administrator may change the settings during the wait.
Task<Result<void>> Mover::gate(uint64_t bytes) {
  while (true) {
    if (order_ && is_aborted(*order_)) co_return Error{Code::conflict, "the move was aborted"};
    const TaskRow row = settings();
    const std::chrono::duration<double> since = head_.bus.now() - paid_at_;
    paid_at_ = head_.bus.now();
    const auto limit = static_cast<double>(row.bytes_per_second);
    owed_bytes_ =
        row.bytes_per_second == 0 ? 0 : std::max(0.0, owed_bytes_ - since.count() * limit);
    if (!row.paused && owed_bytes_ <= 0) break;
    const std::chrono::duration<double> left(row.paused ? 1 : std::min(1.0, owed_bytes_ / limit));
    const Duration wait = std::chrono::ceil<std::chrono::milliseconds>(left);
    DFS_AWAIT(sleep(head_.bus, std::min(wait, kMoverWaits)));
  }
  owed_bytes_ = static_cast<double>(bytes);
  bytes_done_ += bytes;
  co_return Result<void>();
}

}  // namespace dfs
