// Repairs: members that lack blocks are filled, most endangered groups first.
#include <algorithm>

#include "actors/monitor/leader/repairs.h"

namespace dfs {

namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Duration kPoll = milliseconds(300);  // a node answers earlier when the fill has ended
constexpr Duration kFillAnswer = seconds(3);
constexpr uint32_t kFailuresMax = 3;
constexpr Duration kAfterFailure = seconds(3);
constexpr Duration kAfterNothing = seconds(30);  // it did what it could, and that does not count
constexpr uint64_t kRoomStep = 200;              // such a part of a node is worth another try

// The holders of the own slot, then those of the others.
std::vector<FillSource> all_sources(const FillGroup& request) {
  std::vector<FillSource> all = request.sources;
  all.insert(all.end(), request.siblings.begin(), request.siblings.end());
  return all;
}

bool same_places(const FillGroup& one, const FillGroup& other) {
  return std::ranges::equal(
      all_sources(one), all_sources(other), [](const FillSource& a, const FillSource& b) {
        return a.node == b.node && a.endpoint == b.endpoint && a.slot == b.slot;
      });
}

std::vector<NodeId> nodes_of(const std::vector<FillSource>& sources) {
  std::vector<NodeId> nodes;
  for (const FillSource& source : sources) nodes.push_back(source.node);
  return nodes;
}

bool any_complete(const std::vector<FillSource>& sources) {
  return std::any_of(sources.begin(), sources.end(),
                     [](const FillSource& source) { return source.complete; });
}

// A fill reads the siblings only if no holder of its own slot has everything.
std::vector<FillSource> likely_sources(const FillGroup& request) {
  return any_complete(request.sources) ? request.sources : all_sources(request);
}

// Those that are still complete.
std::vector<FillWitness> trusted(const ClusterView& cluster, std::vector<FillWitness> witnesses) {
  std::erase_if(witnesses, [&](const FillWitness& witness) {
    const GroupView* const slot = cluster.group(witness.group);
    return slot == nullptr || slot->lacks(witness.source.node);
  });
  return witnesses;
}

// Whether a live member has begun anew to lack blocks, as after a start with other disks.
bool has_news_since(const ClusterView& cluster, const GroupView& group, LogIndex index) {
  return std::ranges::any_of(cluster.band_of(group), [&](const GroupView& slot) {
    return std::ranges::any_of(slot.lacking, [&](const Lack& lack) {
      return lack.since > index && slot.has_member(lack.node) && cluster.is_up(lack.node);
    });
  });
}

// The audit excuses each block from before a restore of the heads. But a missing disk may have it.
bool may_excuse_too_much(Table& table, const Members& members, std::vector<NodeId> holders,
                         NodeId node) {
  const auto content = Rows(table).get<ContentRow>(keys::content());
  if (content && content->value_or(ContentRow()).unknown_below == 0) return false;
  holders.push_back(node);
  return std::ranges::any_of(holders, [&](NodeId holder) {
    return members.last(holder) != nullptr && members.last(holder)->directories_failed > 0;
  });
}

}  // namespace

void Repairs::tend_fills() {
  drop_stale_fills();
  begin_fills();
  const Instant now = world_.bus.now();
  std::vector<Key> due;
  for (const auto& [key, fill] : fills_) {
    if (!fill.asking && !fill.finishing && now >= fill.again) due.push_back(key);
  }
  for (const Key& key : due) scope_.spawn(ask(key));
}

// What is not wanted any more is not asked about any more; the node gives it up then, and keeps
// what it has copied.
void Repairs::drop_stale_fills() {
  // The heartbeat at the time of a failure is older than the blocks that took the room.
  for (auto& [key, parked] : parked_) {
    if (parked.lacks_room)
      parked.free_bytes = std::min(parked.free_bytes, space_for(key).free_bytes());
  }
  for (auto it = fills_.begin(); it != fills_.end();) {
    const bool stays = it->second.finishing || refresh(it->first, it->second);
    it = stays ? std::next(it) : fills_.erase(it);
  }
  std::erase_if(parked_, [this](const auto& entry) {
    const GroupView* const group = world_.cluster.group(entry.first.first);
    const NodeId node = entry.first.second;
    return group == nullptr || !group->lacks(node) || !group->has_member(node);
  });
}

// Brings the request up to date with the map; false when there is nothing to fill, or nobody to
// fill it from. A request that changed is a new one: what it promises counts from now.
bool Repairs::refresh(const Key& key, Fill& fill) {
  const GroupView* const group = world_.cluster.group(key.first);
  if (group == nullptr || !group->has_member(key.second) || !group->lacks(key.second)) return false;
  if (!world_.cluster.is_up(key.second)) return false;
  fill.least_free_bytes = std::min(fill.least_free_bytes, space_for(key).free_bytes());
  fill.task = task_of(*group);
  if (paused(fill.task)) return false;
  FillGroup fresh = sources_for(*group, key.second);
  if (!is_worth_a_try(*group, fresh)) return false;
  FillGroup& request = fill.request;
  // One of those who had everything when it began must still be believed to.
  const bool as_good = fill.witnesses.empty() || !trusted(world_.cluster, fill.witnesses).empty();
  const bool kept = request.epoch == group->epoch && same_places(request, fresh) && as_good;
  if (kept && request.as_of != 0) return true;
  request = std::move(fresh);
  request.group = key.first;
  request.epoch = group->epoch;
  request.as_of = world_.applied();
  fill.witnesses =
      witnesses_among(likely_sources(request), group->band(), world_.table, world_.members);
  fill.last = FillGroupReply();
  return true;
}

// A request with the other live holders of the band, and nothing else.
FillGroup Repairs::sources_for(const GroupView& group, NodeId node) const {
  FillGroup request;
  for (const GroupView& slot : world_.cluster.band_of(group)) {
    const bool own = slot.slot == group.slot;
    const auto add = [&](NodeId holder) {
      const NodeView* const view = world_.cluster.node(holder);
      if ((own && holder == node) || view == nullptr || view->state != NodeState::up) return;
      (own ? request.sources : request.siblings)
          .push_back({holder, view->endpoint, !slot.lacks(holder), slot.slot});
    };
    for (const NodeId member : slot.members) add(member);
    for (const NodeId leaving : slot.leaving) add(leaving);
  }
  return request;
}

bool Repairs::has_all_others(const GroupView& group, const FillGroup& request) const {
  size_t holders = 0;
  for (const GroupView& slot : world_.cluster.band_of(group)) {
    holders += slot.members.size() + slot.leaving.size();
  }
  return request.sources.size() + request.siblings.size() + 1 == holders;
}

// Too few siblings restore nothing. Then the fill waits, unless no other holder can come back.
bool Repairs::is_worth_a_try(const GroupView& group, const FillGroup& request) const {
  if (!request.sources.empty() || request.siblings.empty()) return !request.sources.empty();
  std::set<uint32_t> slots;
  for (const FillSource& sibling : request.siblings) slots.insert(sibling.slot);
  return slots.size() >= world_.cluster.pool_of(group).code.data || has_all_others(group, request);
}

uint64_t Repairs::blocks_bad_of(const std::vector<NodeId>& nodes) const {
  uint64_t blocks = 0;
  for (const NodeId node : nodes) {
    if (const Heartbeat* const last = world_.members.last(node)) blocks += last->blocks_bad;
  }
  return blocks;
}

bool Repairs::may_wait(const Key& key, const FillGroup& request) const {
  const auto parked = parked_.find(key);
  if (parked == parked_.end() || world_.bus.now() >= parked->second.until) return false;
  // The block that stopped the fill may be mended, or its file deleted.
  if (blocks_bad_of(parked->second.sources) < parked->second.blocks_bad) return false;
  if (const std::optional<BlockName>& missing = parked->second.missing) {
    const GroupView& group = *world_.cluster.group(key.first);
    if (!audit_.is_needed(*missing) || has_news_since(world_.cluster, group, parked->second.as_of))
      return false;
  }
  if (parked->second.lacks_room) {
    const ClassSpace space = space_for(key);
    if (space.free_bytes() > parked->second.free_bytes + space.total_bytes / kRoomStep)
      return false;
  }
  return parked->second.sources == nodes_of(all_sources(request)) &&
         parked->second.epoch == world_.cluster.group(key.first)->epoch;
}

// Those that can begin, most endangered group first.
std::vector<Repairs::Wanted> Repairs::fills_wanted() const {
  std::vector<Wanted> wanted;
  for (const GroupView& group : world_.cluster.map().groups) {
    for (const Lack& lack : group.lacking) {
      const Key key{group.group, lack.node};
      if (!group.has_member(lack.node) || !world_.cluster.is_up(lack.node)) continue;
      if (fills_.contains(key) || paused(task_of(group))) continue;
      const FillGroup request = sources_for(group, lack.node);
      if (may_wait(key, request)) continue;
      wanted.push_back({complete_live(world_.cluster, group), key});
    }
  }
  std::sort(wanted.begin(), wanted.end());
  return wanted;
}

void Repairs::begin_fills() {
  const size_t most = std::max<uint32_t>(1, world_.settings.fills_per_node);
  std::map<NodeId, size_t> filled;   // fills of each node
  std::map<NodeId, size_t> reading;  // fills that read from each node
  const auto count = [&](const Key& key, const FillGroup& request) {
    ++filled[key.second];
    for (const FillSource& source : likely_sources(request)) ++reading[source.node];
  };
  for (const auto& [key, fill] : fills_) {
    if (!fill.audited) count(key, fill.request);
  }
  for (const Wanted& wanted : fills_wanted()) {
    const GroupView& group = *world_.cluster.group(wanted.key.first);
    FillGroup request = sources_for(group, wanted.key.second);
    if (!is_worth_a_try(group, request)) {
      // Nobody can give it anything. But it may have all blocks.
      Fill& fill = fills_[wanted.key];
      fill.task = task_of(group);
      fill.request = std::move(request);
      fill.request.epoch = group.epoch;
      fill.request.as_of = world_.applied();
      audit(wanted.key, fill);
      continue;
    }
    if (filled[wanted.key.second] >= most) continue;
    const std::vector<FillSource> sources = likely_sources(request);
    const bool busy = std::any_of(sources.begin(), sources.end(), [&](const FillSource& source) {
      return reading[source.node] >= 2 * most;
    });
    if (busy) continue;
    Fill fill;
    fill.number = ++last_fill_;
    if (!refresh(wanted.key, fill)) continue;
    count(wanted.key, fill.request);
    fills_.emplace(wanted.key, std::move(fill));
  }
  report_filled();
}

// Asks for as long as the fill goes on; a failure waits for the next tick.
Task<void> Repairs::ask(Key key) {
  const uint64_t number = fills_.at(key).number;
  while (true) {
    Fill& asked = fills_.at(key);
    const NodeView* const node = world_.cluster.node(key.second);
    asked.asking = true;
    asked.again = world_.bus.now() + kPoll;
    asked.request.bytes_per_second = limit(asked.task);
    asked.request.wait_ms = static_cast<uint32_t>(kPoll / milliseconds(1));
    CallOptions options;
    options.deadline = kFillAnswer;
    const Result<Answer<FillGroup>> answer =
        DFS_AWAIT(world_.calls.call(node->endpoint, "storage/" + std::to_string(key.second),
                                    asked.request, std::move(options)));
    auto found = fills_.find(key);
    if (found == fills_.end() || found->second.number != number) co_return;
    found->second.asking = false;
    take_answer(key, found->second, answer);
    found = fills_.find(key);
    if (found == fills_.end() || found->second.number != number) co_return;
    Fill& fill = found->second;
    const bool due = answer && !fill.finishing && world_.bus.now() >= fill.again;
    if (!due) co_return;
    if (!refresh(key, fill)) {
      fills_.erase(found);
      co_return;
    }
  }
}

void Repairs::take_answer(const Key& key, Fill& fill, const Result<Answer<FillGroup>>& answer) {
  if (!answer) {
    fill.again = world_.bus.now() + kPoll;
    if (++fill.failures < kFailuresMax) return;
    world_.bus.log(Level::warn, "a node does not fill a group",
                   {{"node", key.second}, {"group", key.first}, {"error", answer.error().text}});
    return park(key, kAfterFailure, answer.error().text);
  }
  fill.failures = 0;
  const FillGroupReply& reply = answer->message;
  // The node may still be at what another leader asked for; it begins anew when that is done.
  if (reply.as_of != fill.request.as_of || reply.epoch != fill.request.epoch) return;
  take_progress(fill, reply);
  if (reply.state == FillState::done) {
    fill.finishing = true;
    return scope_.spawn(take_done(key));
  }
  if (reply.state != FillState::failed) return;
  world_.bus.log(Level::warn, "a fill failed",
                 {{"node", key.second}, {"group", key.first}, {"why", reply.why}});
  park(key, kAfterFailure, reply.why);
}

void Repairs::take_progress(Fill& fill, const FillGroupReply& reply) {
  Progress& progress = progress_[fill.task];
  const uint64_t bytes = reply.bytes_done - std::min(reply.bytes_done, fill.last.bytes_done);
  progress.bytes += bytes;
  progress.blocks += reply.blocks_done - std::min(reply.blocks_done, fill.last.blocks_done);
  if (bytes > 0) progress.recent.emplace_back(world_.bus.now(), bytes);
  fill.last = reply;
}

Task<void> Repairs::take_done(Key key) {
  Fill& fill = fills_.at(key);  // it stays while it is finishing
  bool has_all = false;
  if (fill.last.blocks_unreadable == 0)
    has_all = DFS_AWAIT(is_any_unharmed(world_.calls, trusted(world_.cluster, fill.witnesses)));
  has_all ? finish(key, fill, false) : audit(key, fill);
}

void Repairs::audit(const Key& key, Fill& fill) {
  fill.finishing = fill.audited = true;
  audit_.begin(key.first, key.second, std::bind_front(&Repairs::take_audit, this));
}

void Repairs::take_audit(const AuditResult& result) {
  using Finding = AuditResult::Finding;
  const Key key{result.group, result.node};
  Fill& fill = fills_.at(key);
  if (result.finding == Finding::failed) return park(key, kAfterFailure, result.why);
  if (result.finding == Finding::missing) {
    world_.bus.log(Level::warn, "a group lacks a block",
                   {{"node", key.second}, {"group", key.first}, {"why", result.why}});
    park(key, kAfterFailure, result.why);
    parked_.at(key).missing = result.block;
    return;
  }
  if (result.finding == Finding::excused &&
      may_excuse_too_much(world_.table, world_.members, nodes_of(all_sources(fill.request)),
                          key.second)) {
    return park(key, kAfterFailure, "a disk that has failed or is missing may have some blocks");
  }
  const GroupView* const group = world_.cluster.group(key.first);
  const bool is_proven =
      result.finding == Finding::whole && world_.cluster.level() >= kFencingLevel;
  // A block that no source could give may be on a holder that was not asked.
  if (is_proven || (group != nullptr && has_all_others(*group, fill.request)))
    return finish(key, fill, is_proven);
  park(key, kAfterNothing, std::string(fill.last.why));
}

void Repairs::finish(const Key& key, Fill& fill, bool is_proven) {
  const FillGroupReply& reply = fill.last;
  if (reply.blocks_unreadable > 0) {
    world_.bus.log(Level::error, "no holder of a group has a good copy of some blocks",
                   {{"node", key.second},
                    {"group", key.first},
                    {"blocks", reply.blocks_unreadable},
                    {"why", reply.why}});
  }
  fill.finishing = true;
  GroupFilled filled{key.first, key.second, fill.request.as_of, nodes_of(fill.request.sources),
                     reply.blocks_unreadable};
  if (is_proven) filled.sources.push_back(key.second);
  for (const FillSource& sibling : fill.request.siblings) {
    filled.siblings.push_back({sibling.slot, sibling.node});
  }
  filled_.push_back(std::move(filled));
  report_filled();
}

void Repairs::park(const Key& key, Duration pause, const std::string& why) {
  const auto found = fills_.find(key);
  std::vector<NodeId> sources = nodes_of(all_sources(found->second.request));
  const Epoch epoch = found->second.request.epoch;
  const LogIndex as_of = found->second.request.as_of;
  // A fill reports its failure when all its copies have ended. The node may have room by then.
  const uint64_t free_bytes = std::min(found->second.least_free_bytes, space_for(key).free_bytes());
  fills_.erase(found);
  Parked& parked = parked_[key];
  const bool lacks_room = why.starts_with(name_of(Code::no_space));  // as Error::describe() has it
  // New room ends a pause early, so those pauses grow fast. Another failure must not inherit them.
  if (parked.sources != sources || parked.epoch != epoch || (parked.lacks_room && !lacks_room))
    parked.pauses.reset();
  pause = parked.pauses.next_at_least(pause);
  const uint64_t blocks_bad = blocks_bad_of(sources);
  parked = {world_.bus.now() + pause, parked.pauses, std::move(sources), epoch, blocks_bad, why};
  parked.as_of = as_of;
  parked.lacks_room = lacks_room;
  parked.free_bytes = free_bytes;
}

ClassSpace Repairs::space_for(const Key& key) const {
  const GroupView* const group = world_.cluster.group(key.first);
  if (group == nullptr) return {};
  const ClassView disks(world_.cluster, world_.members, world_.cluster.pool_of(*group).disk_class);
  return disks.space(key.second).value_or(ClassSpace());
}

// The fills that wait for room now.
std::set<Repairs::Key> Repairs::short_of_room() const {
  std::set<Key> keys;
  for (const auto& [key, parked] : parked_) {
    const GroupView* const group = world_.cluster.group(key.first);
    if (!parked.lacks_room || group == nullptr || fills_.contains(key)) continue;
    if (group->has_member(key.second) && group->lacks(key.second)) keys.insert(key);
  }
  return keys;
}

// What one of the task's fills waits for, if one does.
std::string Repairs::why_parked(const std::string& task) const {
  for (const auto& [key, parked] : parked_) {
    const GroupView* const group = world_.cluster.group(key.first);
    if (parked.why.empty() || group == nullptr || task_of(*group) != task) continue;
    return "group " + std::to_string(key.first) + " on storage/" + std::to_string(key.second) +
           " waits and is tried again: " + parked.why;
  }
  return {};
}

// Those that come while a command is on its way go with the next one.
void Repairs::report_filled() {
  if (filled_.empty() || !proposed_.insert("filled").second) return;
  SetFilled command;
  const size_t count = std::min(filled_.size(), kBatchMax);
  const auto end = filled_.begin() + static_cast<long>(count);
  command.filled.assign(filled_.begin(), end);
  filled_.erase(filled_.begin(), end);
  std::vector<Key> keys;
  for (const GroupFilled& filled : command.filled) keys.emplace_back(filled.group, filled.node);
  propose(command, [this, keys = std::move(keys)](const Result<Outcome>& outcome) {
    proposed_.erase("filled");
    // Whoever lacks something still, or anew, is filled again.
    for (const Key& key : keys) fills_.erase(key);
    // A log that takes nothing now says so at once, and would again: the next tick tries.
    if (!outcome) return;
    report_filled();
    // The next ones follow at once: a node that waits for the next tick is idle.
    move_groups();
    tend_fills();
  });
}

}  // namespace dfs
