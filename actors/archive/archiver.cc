#include "actors/archive/archiver.h"

#include <algorithm>

#include "actors/archive/keepers.h"

namespace dfs::archive {

namespace {

constexpr Duration kTick = std::chrono::milliseconds(500);
constexpr Duration kAwaitedTick = std::chrono::milliseconds(100);
constexpr Duration kWaitMax = std::chrono::seconds(5);  // a node waits 10 s for its answer
constexpr size_t kWaitingMax = 4096;
// Another node takes the place of one that fails for so long, and keeps it for the second time.
constexpr Duration kFailingMax = std::chrono::seconds(20);
constexpr Duration kAvoided = std::chrono::hours(1);

Error not_archived() {
  return {Code::busy, "the archive does not have this change yet; ask again later", {}, 1000};
}

}  // namespace

Archiver::Archiver(const Tools& tools, const Settings& settings, Replica& replica, Calls& calls,
                   const ClusterMap& map, std::function<HeadsMark()> mark)
    : bus_(tools.bus),
      calls_(calls),
      map_(map),
      duty_{tools, settings, replica, std::move(mark), [this] { release(); }},
      current_at_(bus_.now()) {
  timer_ = bus_.after(Duration::zero(), [this] { tick(); });
}

Archiver::~Archiver() {
  bus_.cancel(timer_);
  duty_.replica.keep_log_after(LogReader::archive, std::nullopt);
}

void Archiver::tick() {
  appoint();
  duty_.look_again.notify();
  release();
  std::optional<LogIndex> needed;
  for (const auto& [node, keeper] : keepers_) {
    needed = std::min(needed.value_or(UINT64_MAX), keeper.needs_log_after());
  }
  duty_.replica.keep_log_after(LogReader::archive, needed);
  timer_ = bus_.after(waiting_.empty() ? kTick : kAwaitedTick, [this] { tick(); });
}

const NodeView* Archiver::view_of(NodeId node) const {
  const auto found = std::ranges::find(map_.nodes, node, &NodeView::node);
  return found == map_.nodes.end() ? nullptr : &*found;
}

// Only a node that is up has a Keeper.
void Archiver::appoint() {
  const Instant now = bus_.now();
  if (map_.nodes.empty()) current_at_ = now;
  for (const auto& [node, keeper] : keepers_) {
    const bool fails = keeper.fails_since() && now - *keeper.fails_since() > kFailingMax;
    if (fails) avoided_until_[node] = now + kAvoided;
  }
  std::erase_if(avoided_until_, [&](const auto& each) { return each.second <= now; });
  std::set<NodeId> failing;
  for (const auto& [node, until] : avoided_until_) failing.insert(node);
  const std::vector<NodeId> chosen = choose_keepers(map_, failing);
  wanted_ = chosen.size();
  std::erase_if(keepers_, [&](const auto& each) {
    const NodeView* const view = view_of(each.first);
    return !std::ranges::contains(chosen, each.first) || view->state != NodeState::up ||
           view->endpoint != each.second.node().endpoint();
  });
  size_t working = 0;
  for (const NodeId node : chosen) {
    const NodeView& view = *view_of(node);
    if (view.state != NodeState::up) continue;
    note_holder(node);
    const NodeArchive archive(calls_, node, view.endpoint);
    working += keepers_.try_emplace(node, duty_, archive).first->second.works() ? 1 : 0;
  }
  // A former copy goes only when all present ones are whole.
  if (working < chosen.size() || working == 0) return clearing_.clear();
  for (auto holder = holders_.begin(); holder != holders_.end() && clearing_.size() == 0;) {
    const NodeView* const view = view_of(*holder);
    if (view == nullptr || view->state != NodeState::up || keepers_.contains(*holder)) {
      ++holder;
      continue;
    }
    holder = holders_.erase(holder);
    clearing_.spawn(clear_former(NodeArchive(calls_, view->node, view->endpoint)));
  }
}

// If this fails, the node reports its files to the next leader.
Task<void> Archiver::clear_former(NodeArchive node) {
  const Result<Catalog> catalog = DFS_AWAIT(node.list());
  if (!catalog || keepers_.contains(node.node())) co_return;
  (void)DFS_AWAIT(node.drop(duty_.mark(), catalog->all()));
}

void Archiver::when_archived(std::function<void(Result<void>)> go) {
  if (waiting_.size() >= kWaitingMax) return go(not_archived());
  duty_.awaited = duty_.replica.applied();
  waiting_.push_back({duty_.awaited, bus_.now() + kWaitMax, std::move(go)});
  release();
  if (waiting_.size() != 1) return;
  bus_.cancel(timer_);
  timer_ = bus_.after(Duration::zero(), [this] { tick(); });
}

Result<void> Archiver::check_can_spare(NodeId node) {
  appoint();
  bool may_catch_up = false;
  for (const auto& [other, keeper] : keepers_) {
    if (other == node) continue;
    if (keeper.works() && keeper.index() >= released_) return {};
    const Instant fails_since = keeper.fails_since().value_or(bus_.now());
    may_catch_up = may_catch_up || bus_.now() - fails_since <= duty_.settings.patience;
  }
  if (!may_catch_up) return {};
  const std::string name = "storage/" + std::to_string(node);
  return Error{Code::busy,
               name + " cannot be removed yet: no other node has a current archive of the heads; " +
                   "try again in a minute",
               {},
               500};
}

bool Archiver::has_everywhere(LogIndex index) const {
  bool any = false;
  for (const auto& [node, keeper] : keepers_) {
    if (keeper.works() && keeper.index() < index) return false;
    any = any || keeper.works();
  }
  return any;
}

void Archiver::release() {
  for (const auto& [node, keeper] : keepers_) {
    current_at_ = std::max(current_at_, keeper.current_at());
  }
  while (!waiting_.empty()) {
    const bool may = has_everywhere(waiting_.front().index) || age() > duty_.settings.patience;
    if (!may && bus_.now() < waiting_.front().until) return;
    const Waiter waiter = std::move(waiting_.front());
    waiting_.pop_front();
    if (may) released_ = waiter.index;
    waiter.go(may ? Result<void>() : not_archived());
  }
}

Duration Archiver::age() const {
  const bool has_all = std::ranges::any_of(keepers_, [this](const auto& each) {
    return each.second.works() && each.second.index() == duty_.replica.applied();
  });
  return has_all ? Duration::zero() : bus_.now() - current_at_;
}

ArchiveStatus Archiver::status() const {
  ArchiveStatus status{.kept = true, .copies_wanted = static_cast<uint32_t>(wanted_)};
  status.age_ms = static_cast<uint64_t>(age() / std::chrono::milliseconds(1));
  for (const auto& [node, keeper] : keepers_) {
    if (keeper.works()) status.nodes.push_back(node);
    status.index = std::max(status.index, keeper.index());
    status.bytes += keeper.bytes();
  }
  return status;
}

std::string Archiver::ailment() const {
  if (age() <= duty_.settings.patience) return {};
  std::string text =
      "the archive of the heads is " + std::to_string(age() / std::chrono::seconds(1)) + " s old";
  for (const auto& [node, keeper] : keepers_) {
    if (keeper.failure().empty()) continue;
    return text + " (" + keeper.node().address() + ": " + keeper.failure() + ")";
  }
  return text;
}

std::vector<NodeArchive> Archiver::copies() const {
  std::vector<NodeArchive> copies;
  for (const auto& [node, keeper] : keepers_) copies.push_back(keeper.node());
  return copies;
}

LogIndex Archiver::index_of(NodeId node) const {
  const auto keeper = keepers_.find(node);
  return keeper == keepers_.end() ? 0 : keeper->second.index();
}

void Archiver::distrust(NodeId node) {
  if (const auto keeper = keepers_.find(node); keeper != keepers_.end()) keeper->second.distrust();
}

}  // namespace dfs::archive
