#include "actors/monitor/leader/freeing.h"

#include <algorithm>
#include <limits>

#include "actors/monitor/rows/rows.h"

namespace dfs {

namespace {

constexpr Duration kLook = std::chrono::seconds(1);
constexpr Duration kLookOn = std::chrono::milliseconds(20);  // while there is more
constexpr int64_t kBeforeMs = 60'000;  // the last leader may not have told of so much
// More may die in the same millisecond, with a lower number; a moment later all are there.
constexpr int64_t kSettledMs = 500;
constexpr size_t kDeadAtOnce = 1000;
constexpr size_t kQueuedMax = 100'000;  // for one node
constexpr Duration kAnswer = std::chrono::seconds(60);
constexpr Duration kPause = std::chrono::seconds(5);
constexpr int kTries = 3;
constexpr Duration kHeartbeats = std::chrono::seconds(3);  // until a node has told of its room

}  // namespace

Freeing::~Freeing() {
  bus_.cancel(timer_);
}

void Freeing::begin() {
  after_ = keys::died(std::max<int64_t>(time_ms_() - kBeforeMs, 0));
  look();
}

bool Freeing::makes_room() const {
  if (!told_.empty() || (freed_ && bus_.now() - *freed_ < kHeartbeats)) return true;
  bool any = false;  // that died since the last look
  const Result<void> scanned =
      table_.scan(after_ + '\0', keys::died(std::numeric_limits<int64_t>::max()), [&](auto, auto) {
        any = true;
        return false;
      });
  return scanned && any;
}

void Freeing::look() {
  // After time went back, what dies is earlier than what was queued.
  const std::string far = keys::died(time_ms_() + kBeforeMs);
  if (after_ > far) after_ = keys::died(std::max<int64_t>(time_ms_() - kBeforeMs, 0));
  const Result<bool> more = queue_dead(std::max<int64_t>(time_ms_() - kSettledMs, 0));
  if (!more) bus_.log(Level::warn, "dead objects", {{"error", more.error().describe()}});
  timer_ = bus_.after(more && *more ? kLookOn : kLook, [this] { look(); });
  // For a node that is down, tell() erases the queue before spawn() returns.
  std::vector<NodeId> due;
  for (const auto& [node, objects] : queues_) {
    if (!objects.empty() && told_.insert(node).second) due.push_back(node);
  }
  for (const NodeId node : due) scope_.spawn(tell(node));
}

// Whether there are more.
Result<bool> Freeing::queue_dead(int64_t until_ms) {
  std::vector<ObjectId> dead;
  const std::string until = keys::died(until_ms);
  if (after_ >= until) return false;
  DFS_CHECK(table_.scan(after_ + '\0', until, [&](auto key, auto) {
    after_ = key;
    dead.push_back(read_u64(key, key.size() - sizeof(ObjectId)));
    return dead.size() < kDeadAtOnce;
  }));
  Rows rows(table_);
  for (const ObjectId object : dead) {
    const auto row = rows.get<ObjectRow>(keys::object(object));
    if (!row) return row.error();
    if (!*row || (*row)->state != ObjectState::dead) continue;
    queue(object, (*row)->layout(object).all_groups());
  }
  return dead.size() == kDeadAtOnce;
}

void Freeing::queue(ObjectId object, const std::vector<GroupId>& groups) {
  std::map<NodeId, std::vector<GroupId>> holders;
  for (const GroupId id : groups) {
    const GroupView* const group = cluster_.group(id);
    if (group == nullptr) continue;
    for (const NodeId member : group->members) holders[member].push_back(id);
    for (const NodeId leaving : group->leaving) holders[leaving].push_back(id);
  }
  for (auto& [node, held] : holders) {
    if (!cluster_.is_up(node)) continue;
    auto& queue = queues_[node];
    if (queue.size() < kQueuedMax) {
      queue.push_back({object, std::move(held)});
    } else {
      ++drops_[node];
    }
  }
}

Task<void> Freeing::tell(NodeId id) {
  int tries = 0;
  while (!queues_[id].empty() && tries < kTries) {
    const NodeView* const node = cluster_.node(id);
    if (node == nullptr || node->state != NodeState::up) break;
    FreeBlocks request;
    const auto& queue = queues_[id];
    const size_t count = std::min(queue.size(), kDeadObjectsMax);
    request.objects.assign(queue.begin(), queue.begin() + static_cast<long>(count));
    CallOptions options;
    options.deadline = kAnswer;
    const Result<Answer<FreeBlocks>> answer = DFS_AWAIT(calls_.call(
        node->endpoint, "storage/" + std::to_string(id), std::move(request), std::move(options)));
    if (answer) {
      if (answer->message.blocks > 0) freed_ = bus_.now();
      auto& done = queues_[id];
      done.erase(done.begin(), done.begin() + static_cast<long>(count));
      tries = 0;
      continue;
    }
    ++tries;
    DFS_AWAIT(sleep(bus_, kPause));
  }
  if (!queues_[id].empty()) ++drops_[id];
  queues_.erase(id);
  told_.erase(id);
}

}  // namespace dfs
