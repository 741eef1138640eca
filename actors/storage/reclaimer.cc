#include "actors/storage/reclaimer.h"

#include <algorithm>

namespace dfs::storage {

namespace {

constexpr Duration kSoonMost = std::chrono::seconds(4);  // after a change of the map
// For each node of the cluster. So the leader gets 20 pages a second if all nodes hurry.
constexpr Duration kHurriedPause = std::chrono::milliseconds(50);
// A later pass or the round finds what is beyond these limits.
constexpr size_t kLeftoversMax = 65'536;
constexpr uint32_t kLeftoverTries = 8;  // with a pause of 1 s, 2 s, 4 s, …

}  // namespace

Reclaimer::Reclaimer(Bus& bus, Volumes& store, Membership& membership, DeletionProver& prover,
                     Pacer& pacer, ReclaimSettings settings, Notify notify)
    : bus_(bus),
      store_(store),
      membership_(membership),
      prover_(prover),
      pacer_(pacer),
      settings_(settings),
      notify_(std::move(notify)),
      began_ms_(bus.wall_ms()),
      unjudged_(young_ms()) {}

Reclaimer::~Reclaimer() {
  bus_.cancel(timer_);
}

void Reclaimer::begin() {
  if (std::exchange(begun_, true)) return hurry();
  next_changes_ = next_round_ = bus_.now() + settings_.period / 2 + jitter(settings_.period / 2);
  schedule();
}

void Reclaimer::map_changed() {
  note_left_groups();
  const std::vector<GroupId> held = store_.groups();
  const bool moved = std::any_of(held.begin(), held.end(),
                                 [&](GroupId group) { return !membership_.holds(group); });
  if (moved) look_soon();
}

// A node that was `leaving` has been a source for the members. One that was away has not.
void Reclaimer::note_left_groups() {
  for (const GroupId group : store_.groups()) {
    const GroupView* const view = membership_.group(group);
    if (view == nullptr) continue;
    if (membership_.holds(group)) stranded_.held(group);
    if (view->has_member(membership_.identity().node)) {
      handed_over_.erase(group);
    } else if (handed_over_.insert(group).second && !membership_.holds(group)) {
      stranded_.suspect(group, store_.digest(group).blocks);
    }
  }
}

void Reclaimer::look_soon() {
  const Duration most = std::min(kSoonMost, settings_.period);
  next_moved_ = std::min(next_moved_, bus_.now() + most / 4 + jitter(most));
  schedule();
}

void Reclaimer::stop() {
  begun_ = false;
  bus_.cancel(timer_);
  scope_.clear();
  removing_.clear();
  leftovers_.clear();
  running_ = frees_leftovers_ = false;
}

Duration Reclaimer::jitter(Duration most) {
  return Duration(static_cast<int64_t>(bus_.random() % (most.count() + 1)));
}

void Reclaimer::schedule() {
  bus_.cancel(timer_);
  if (!begun_ || running_) return;
  const Instant next = std::min({next_changes_, next_moved_, next_round_});
  timer_ = bus_.after(next - bus_.now(), [this] { start(); });
}

void Reclaimer::start() {
  running_ = true;
  if (next_round_ < std::min(next_changes_, next_moved_)) return scope_.spawn(step_of_round());
  if (next_changes_ < next_moved_) return scope_.spawn(pass(Scope::changes));
  next_moved_ = Instant::max();
  scope_.spawn(pass(Scope::moved));
}

Task<void> Reclaimer::pass(Scope scope) {
  left_over_ = false;
  stranded_.begin_pass();
  bytes_seen_ = 0;
  bytes_total_ = 0;
  std::map<GroupId, Digest> held;
  for (const GroupId group : store_.groups()) {
    const Digest digest = store_.digest(group);
    bytes_total_ += digest.bytes;
    if (membership_.holds(group)) held[group] = digest;
  }
  if (scope == Scope::changes) unjudged_.begin_pass(std::move(held), young_ms());
  const Result<void> gone = DFS_AWAIT(go_through(scope));
  const Duration retry = std::min(settings_.period, kRetry);
  if (gone) {
    bytes_seen_ = bytes_total_;
    // Only the pass over moved groups sees their young blocks.
    scope == Scope::changes ? unjudged_.end_pass() : stranded_.end_pass();
  } else {
    bus_.log(Level::info, "reclaim was interrupted", {{"error", gone.error().describe()}});
  }
  if (scope == Scope::changes) {
    next_changes_ = bus_.now() + (gone ? settings_.period : retry) + jitter(retry / 4);
  }
  if (left_over_ || !gone) next_moved_ = std::min(next_moved_, bus_.now() + retry);
  // The members fetch what they lack, so the count is soon out of date.
  const uint64_t stranded = stranded_.count();
  const bool changed = std::exchange(stranded_before_, stranded) != stranded;
  if (stranded != 0 && (changed || scope == Scope::changes)) look_soon();
  running_ = false;
  schedule();
}

void Reclaimer::hurry() {
  round_.hurry();
  next_round_ = std::min(next_round_, bus_.now() + hurried_pause());
  schedule();
}

Duration Reclaimer::hurried_pause() const {
  const auto nodes = static_cast<int64_t>(membership_.map().nodes.size());
  return std::min(settings_.period, kHurriedPause * std::max<int64_t>(nodes, 1));
}

// Where one page has garbage, the next one probably has some too.
Task<void> Reclaimer::step_of_round() {
  const Result<size_t> removed = DFS_AWAIT(look_at_page());
  Duration pause = settings_.period;
  if (!removed) {
    bus_.log(Level::info, "reclaim was interrupted", {{"error", removed.error().describe()}});
    pause = std::min(pause, kRetry);
  } else if (*removed > 0 || round_.hurries()) {
    pause = hurried_pause();
  }
  next_round_ = bus_.now() + pause;
  running_ = false;
  schedule();
}

// The passes ask about young blocks, and about groups that this node has left.
Task<Result<size_t>> Reclaimer::look_at_page() {
  DFS_CO_VALUE(const ListBlocksReply page, store_.list(round_.next_page(kBatch)));
  std::vector<BlockView> blocks = page.blocks;
  std::erase_if(blocks, [this](const BlockView& block) {
    return created_ms(block) >= young_ms() || !membership_.holds(block.group);
  });
  DFS_AWAIT_VALUE(const size_t removed, look_at(std::move(blocks)));
  round_.passed(page);
  co_return removed;
}

Task<Result<DeletionProver::Judged>> Reclaimer::judge(std::vector<BlockView> blocks) {
  Result<DeletionProver::Judged> judged = DFS_AWAIT(prover_.judge(std::move(blocks)));
  if (!judged) co_return judged;
  const std::optional<uint64_t> before = std::exchange(news_stamp_, judged->news_stamp);
  if (before && before != news_stamp_) hurry();
  co_return judged;
}

void Reclaimer::on(const Envelope& request, const FreeBlocks& wanted) {
  if (!begun_) {
    (void)bus_.reply(
        reply_to(request, Error{Code::unavailable, "this node is starting", {}, 1000}));
    return;
  }
  scope_.spawn(free(origin_of(request), wanted.objects));
}

Task<void> Reclaimer::free(Envelope asked, std::vector<DeadObject> objects) {
  const uint64_t before = removed_;
  const Result<void> freed = DFS_AWAIT(look_at_objects(std::move(objects), &Reclaimer::free_dead));
  if (freed) {
    (void)bus_.reply(reply_to(asked, FreeBlocksReply{removed_ - before}));
  } else {
    (void)bus_.reply(reply_to(asked, freed.error()));
  }
}

// What one group has of one object lies together: nothing else is read. `look` gets at most kBatch
// blocks at once.
Task<Result<void>> Reclaimer::look_at_objects(std::vector<DeadObject> objects, Look look) {
  std::vector<BlockView> blocks;
  for (const DeadObject& dead : objects) {
    for (const GroupId group : dead.groups) {
      ListBlocks request;
      request.object = dead.object;
      request.group = group;
      for (bool more = dead.object != 0; more;) {
        request.limit = kBatch - static_cast<uint32_t>(blocks.size());
        DFS_CO_VALUE(const ListBlocksReply page, store_.list(request));
        more = page.more && !page.blocks.empty();
        if (more) {
          request.after_object = page.blocks.back().object;
          request.after_index = page.blocks.back().index;
          request.after_group = page.blocks.back().group;
        }
        blocks.insert(blocks.end(), page.blocks.begin(), page.blocks.end());
        if (blocks.size() == kBatch) DFS_AWAIT_OK((this->*look)(std::exchange(blocks, {})));
      }
    }
  }
  if (!blocks.empty()) DFS_AWAIT_OK((this->*look)(std::move(blocks)));
  co_return Result<void>();
}

Task<Result<void>> Reclaimer::free_dead(std::vector<BlockView> blocks) {
  DFS_AWAIT_VALUE(DeletionProver::Judged judged, judge(std::move(blocks)));
  DFS_AWAIT_OK(remove(std::move(judged.dead)));
  queue_leftovers(judged);
  co_return Result<void>();
}

void Reclaimer::remove_foreign(std::vector<DeadObject> objects,
                               std::function<void(Result<void>)> done) {
  scope_.spawn(free_foreign(std::move(objects), std::move(done)));
}

Task<void> Reclaimer::free_foreign(std::vector<DeadObject> objects,
                                   std::function<void(Result<void>)> done) {
  done(DFS_AWAIT(look_at_objects(std::move(objects), &Reclaimer::remove_as_foreign)));
}

Task<Result<void>> Reclaimer::remove_as_foreign(std::vector<BlockView> blocks) {
  return remove(DeletionProver::foreign(blocks));
}

void Reclaimer::queue_leftovers(const DeletionProver::Judged& judged) {
  std::map<ObjectId, std::set<GroupId>> places;
  const auto add = [&places](const std::vector<BlockView>& blocks) {
    for (const BlockView& block : blocks) places[block.object].insert(block.group);
  };
  for (const auto& [home, blocks] : judged.moved) add(blocks);
  for (const auto& [home, blocks] : judged.strays) add(blocks);
  for (const auto& [object, groups] : places) {
    if (leftovers_.size() == kLeftoversMax) break;
    leftovers_.push_back({{object, {groups.begin(), groups.end()}}});
  }
  if (!leftovers_.empty() && !std::exchange(frees_leftovers_, true)) scope_.spawn(free_leftovers());
}

// An object whose home cannot vouch for it now delays no other.
Task<void> Reclaimer::free_leftovers() {
  while (!leftovers_.empty()) {
    const auto next = std::ranges::find_if(
        leftovers_, [now = bus_.now()](const Leftover& each) { return each.due <= now; });
    if (next == leftovers_.end()) {
      DFS_AWAIT(sleep(bus_, kBusyPause));
      continue;
    }
    Leftover leftover = std::move(*next);
    leftovers_.erase(next);
    const Result<void> freed =
        DFS_AWAIT(look_at_objects({leftover.blocks}, &Reclaimer::free_moved));
    if (freed) continue;
    if (leftover.tries == kLeftoverTries) {
      for (const GroupId group : leftover.blocks.groups) {
        unjudged_.doubt(group, leftover.blocks.object);
      }
      continue;
    }
    leftover.due = bus_.now() + std::chrono::seconds(1 << leftover.tries++);
    leftovers_.push_back(std::move(leftover));
  }
  frees_leftovers_ = false;
}

Task<Result<void>> Reclaimer::free_moved(std::vector<BlockView> blocks) {
  DFS_AWAIT_VALUE(DeletionProver::Judged judged, judge(std::move(blocks)));
  DFS_AWAIT_OK(remove(std::move(judged.dead)));
  const bool all_moved = DFS_AWAIT(remove_moved(judged));
  const bool all_strays = DFS_AWAIT(remove_strays(judged));
  if (all_moved && all_strays) co_return Result<void>();
  co_return Error{Code::busy, "the home of an object does not vouch for all its blocks"};
}

// False if some stay.
Task<bool> Reclaimer::remove_moved(const DeletionProver::Judged& judged) {
  bool all = true;
  for (const auto& moved : judged.moved) {
    for (std::vector<BlockView>& piece : DeletionProver::pieces(moved.second)) {
      const size_t asked = piece.size();
      Result<DeletionProver::Proven> proven =
          DFS_AWAIT(prover_.moved(moved.first, std::move(piece)));
      const auto holds = [&](const BlockKey& key) { return judged.still_holds(key); };
      const bool stands = proven && std::ranges::all_of(proven->keys, holds);
      all = all && stands && proven->keys.size() == asked;
      if (!stands) break;
      DFS_AWAIT(try_remove(std::move(proven)));
    }
  }
  co_return all;
}

// False if some stay.
Task<bool> Reclaimer::remove_strays(const DeletionProver::Judged& judged) {
  bool all = true;
  for (const auto& strays : judged.strays) {
    for (std::vector<BlockView>& piece : DeletionProver::pieces(strays.second)) {
      const size_t asked = piece.size();
      Result<DeletionProver::Proven> proven =
          DFS_AWAIT(prover_.stray(strays.first, std::move(piece)));
      const auto holds = [&](const BlockKey& key) { return judged.still_holds(key); };
      const bool stands = proven && std::ranges::all_of(proven->keys, holds);
      all = all && stands && proven->keys.size() == asked;
      if (stands) DFS_AWAIT(try_remove(std::move(proven)));
    }
  }
  co_return all;
}

Task<Result<void>> Reclaimer::go_through(Scope scope) {
  ListBlocks request;
  request.limit = kBatch;
  std::vector<BlockView> due;
  while (true) {
    DFS_CO_VALUE(const ListBlocksReply page, store_.list(request));
    for (const BlockView& block : page.blocks) {
      bytes_seen_ += block.length;
      if (is_due(scope, block)) due.push_back(block);
      if (due.size() == kBatch) DFS_AWAIT_OK(look_at(std::exchange(due, {})));
    }
    if (!page.more || page.blocks.empty()) break;
    const BlockView& last = page.blocks.back();
    const bool to_next_group = skips(scope, last.group);
    request.after_group = last.group;
    request.after_object = to_next_group ? UINT64_MAX : last.object;
    request.after_index = to_next_group ? UINT32_MAX - 1 : last.index;
    DFS_AWAIT(sleep(bus_, kPause));
  }
  DFS_AWAIT_OK(look_at(std::move(due)));
  co_return Result<void>();
}

bool Reclaimer::skips(Scope scope, GroupId group) const {
  return membership_.holds(group) && (scope == Scope::moved || unjudged_.may_skip(group));
}

// What a member has, and has just read, is not missed here, however young it is.
bool Reclaimer::is_due(Scope scope, BlockView block) {
  if (skips(scope, block.group)) return false;
  if (scope == Scope::moved) return true;
  block.created_ms = created_ms(block);
  const bool is_unjudged = unjudged_.is_due(block);
  return is_unjudged || (!membership_.holds(block.group) && block.created_ms < young_ms());
}

// A block whose age nobody noted is as old as this process.
int64_t Reclaimer::created_ms(const BlockView& block) const {
  return block.created_ms != 0 ? block.created_ms : began_ms_;
}

int64_t Reclaimer::young_ms() const {
  return bus_.wall_ms() - settings_.grace / std::chrono::milliseconds(1) + 1;
}

// Returns how many blocks were garbage, and have gone.
Task<Result<size_t>> Reclaimer::look_at(std::vector<BlockView> blocks) {
  if (blocks.empty()) co_return size_t{0};
  const Instant turn = asked_ + (pacer_.busy() ? kBusyPause : kPause);
  if (bus_.now() < turn) DFS_AWAIT(sleep(bus_, turn - bus_.now()));
  DFS_AWAIT_VALUE(DeletionProver::Judged judged, judge(blocks));
  asked_ = bus_.now();
  size_t certain = judged.dead.keys.size() + judged.live.size();
  for (const auto& [home, strays] : judged.strays) certain += strays.size();
  for (const auto& [home, moved] : judged.moved) certain += moved.size();
  DFS_AWAIT_OK(remove(std::move(judged.dead)));
  const bool all_moved_went = DFS_AWAIT(remove_moved(judged));
  if (certain < blocks.size() || !all_moved_went) left_over_ = true;
  (void)DFS_AWAIT(remove_strays(judged));
  DFS_AWAIT(remove_surplus(judged.live));
  co_return doubt_what_stays(blocks, judged.live);
}

// Of the blocks that are not live. Returns how many of them have gone.
size_t Reclaimer::doubt_what_stays(const std::vector<BlockView>& blocks,
                                   const std::vector<BlockView>& live) {
  std::set<BlockKey> needed;
  for (const BlockView& block : live) needed.insert({block.object, block.index, block.group});
  size_t gone = 0;
  for (const BlockView& block : blocks) {
    const BlockKey key{block.object, block.index, block.group};
    if (needed.contains(key)) continue;
    if (const auto row = store_.find(key); row && !row->has_value()) {
      ++gone;
    } else {
      unjudged_.doubt(block.group, block.object);
    }
  }
  return gone;
}

Task<void> Reclaimer::remove_surplus(const std::vector<BlockView>& live) {
  std::map<GroupId, std::vector<BlockView>> moved;
  for (const BlockView& block : live) {
    const bool known = membership_.group(block.group) != nullptr;
    if (known && !membership_.holds(block.group)) moved[block.group].push_back(block);
  }
  for (auto& copies : moved) {
    const GroupId group = copies.first;
    for (std::vector<BlockView>& piece : DeletionProver::pieces(copies.second)) {
      const size_t asked = piece.size();
      Result<DeletionProver::Proven> proven = DFS_AWAIT(prover_.surplus(group, std::move(piece)));
      if (!proven || proven->keys.size() < asked) left_over_ = true;
      const bool refused = !proven;
      stranded_.asked(group, refused ? std::nullopt : proven->nowhere);
      DFS_AWAIT(try_remove(std::move(proven)));
      if (!refused) continue;
      // A fill may wait for a block whose last good copy is here.
      DFS_AWAIT(prover_.offer(group, copies.second));
      break;  // what was wrong with the group is wrong for the rest too
    }
  }
}

// What could not be proven stays; a later pass asks again.
Task<void> Reclaimer::try_remove(Result<DeletionProver::Proven> proven) {
  if (!proven) {
    bus_.log(Level::debug, "copies are kept", {{"why", proven.error().describe()}});
    co_return;
  }
  const Result<void> removed = DFS_AWAIT(remove(std::move(*proven)));
  if (!removed) {
    bus_.log(Level::warn, "copies not removed", {{"error", removed.error().describe()}});
  }
}

// Comes without a pause after the proof was given.
Task<Result<void>> Reclaimer::remove(DeletionProver::Proven proven) {
  if (proven.keys.empty()) co_return Result<void>();
  for (const BlockKey& key : proven.keys) removing_.insert(key.group);
  Completion<Result<void>> completion;
  store_.remove(proven.keys, proven.proof, completion.fire());
  const Result<void> removed = co_await completion;
  for (const BlockKey& key : proven.keys) {
    const auto found = removing_.find(key.group);
    if (found != removing_.end()) removing_.erase(found);
  }
  if (!removed) co_return removed;
  removed_ += proven.keys.size();
  notify_("blocks-reclaimed", {{"why", proven.proof.why()},
                               {"blocks", std::to_string(proven.keys.size())},
                               {"bytes", std::to_string(proven.bytes)}});
  co_return Result<void>();
}

NodeJob Reclaimer::job() const {
  NodeJob job;
  job.kind = "reclaim";
  job.state = running_ ? "running" : "waiting";
  job.done = bytes_seen_;
  job.total = bytes_total_;
  job.found = removed_;
  const Instant next = std::min({next_changes_, next_moved_, next_round_});
  if (!running_ && begun_ && next != Instant::max()) {
    job.until_ms =
        bus_.wall_ms() + std::max<int64_t>((next - bus_.now()) / std::chrono::milliseconds(1), 0);
  }
  return job;
}

}  // namespace dfs::storage
