#include "actors/storage/reclaimer.h"

#include <algorithm>

namespace dfs::storage {

namespace {

constexpr Duration kSoonMost = std::chrono::seconds(4);  // after a change of the map
// A later pass over all blocks finds what is beyond these limits.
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
      began_ms_(bus.wall_ms()) {}

Reclaimer::~Reclaimer() {
  bus_.cancel(timer_);
}

void Reclaimer::begin() {
  if (std::exchange(begun_, true)) return;
  next_all_ = bus_.now() + settings_.period / 2 + jitter(settings_.period / 2);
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
  const Instant next = std::min(next_all_, next_moved_);
  timer_ = bus_.after(next - bus_.now(), [this] { start(); });
}

void Reclaimer::start() {
  const Instant now = bus_.now();
  const bool all = next_all_ <= now;
  if (all) next_all_ = Instant::max();
  next_moved_ = Instant::max();
  running_ = true;
  scope_.spawn(pass(all ? Scope::all : Scope::moved));
}

Task<void> Reclaimer::pass(Scope scope) {
  left_over_ = false;
  stranded_.begin_pass();
  bytes_seen_ = 0;
  bytes_total_ = 0;
  for (const GroupId group : store_.groups()) bytes_total_ += store_.digest(group).bytes;
  const Result<void> gone = DFS_AWAIT(go_through(scope));
  const Duration retry = std::min(settings_.period, kRetry);
  if (!gone) {
    bus_.log(Level::info, "reclaim was interrupted", {{"error", gone.error().describe()}});
  }
  if (scope == Scope::all) {
    next_all_ = bus_.now() + (gone ? settings_.period : retry) + jitter(retry / 4);
  }
  if (left_over_ || !gone) next_moved_ = std::min(next_moved_, bus_.now() + retry);
  // A pass over all blocks leaves out the young ones.
  if (gone && scope == Scope::moved) stranded_.end_pass();
  // The members fetch what they lack, so the count is soon out of date.
  const uint64_t stranded = stranded_.count();
  const bool changed = std::exchange(stranded_before_, stranded) != stranded;
  if (stranded != 0 && (changed || scope == Scope::all)) look_soon();
  running_ = false;
  schedule();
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
  DFS_AWAIT_VALUE(DeletionProver::Judged judged, prover_.judge(std::move(blocks)));
  DFS_AWAIT_OK(remove(std::move(judged.dead)));
  queue_leftovers(judged);
  co_return Result<void>();
}

void Reclaimer::queue_leftovers(const DeletionProver::Judged& judged) {
  std::map<ObjectId, std::set<GroupId>> places;
  for (const auto& [home, blocks] : judged.moved) {
    for (const BlockView& block : blocks) places[block.object].insert(block.group);
  }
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
    if (freed || leftover.tries == kLeftoverTries) continue;
    leftover.due = bus_.now() + std::chrono::seconds(1 << leftover.tries++);
    leftovers_.push_back(std::move(leftover));
  }
  frees_leftovers_ = false;
}

Task<Result<void>> Reclaimer::free_moved(std::vector<BlockView> blocks) {
  DFS_AWAIT_VALUE(DeletionProver::Judged judged, prover_.judge(std::move(blocks)));
  DFS_AWAIT_OK(remove(std::move(judged.dead)));
  const bool all = DFS_AWAIT(remove_moved(judged));
  if (all) co_return Result<void>();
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

Task<Result<void>> Reclaimer::go_through(Scope scope) {
  ListBlocks request;
  request.limit = kBatch;
  while (true) {
    const Result<ListBlocksReply> page = store_.list(request);
    if (!page) co_return page.error();
    if (page->blocks.empty()) co_return Result<void>();
    std::vector<BlockView> old;
    for (const BlockView& block : page->blocks) {
      bytes_seen_ += block.length;
      if (scope == Scope::moved && membership_.holds(block.group)) continue;
      // What a member has, and has just read, is not missed here, however young it is.
      // A damaged copy serves nobody, and it stops each fill of its group while it is here.
      if (scope == Scope::moved || block.bad || is_old(block)) old.push_back(block);
    }
    const BlockView& last = page->blocks.back();
    request.after_group = last.group;
    request.after_object = last.object;
    request.after_index = last.index;
    if (scope == Scope::moved && membership_.holds(last.group)) {
      request.after_object = UINT64_MAX;  // on to the next group
      request.after_index = UINT32_MAX - 1;
    }
    const bool more = page->more;
    const bool asked = !old.empty();
    if (asked) DFS_AWAIT_OK(look_at(std::move(old)));
    if (!more) co_return Result<void>();
    DFS_AWAIT(sleep(bus_, asked && pacer_.busy() ? kBusyPause : kPause));
  }
}

// A block whose age nobody noted is as old as this process.
bool Reclaimer::is_old(const BlockView& block) const {
  const int64_t created_ms = block.created_ms != 0 ? block.created_ms : began_ms_;
  return bus_.wall_ms() - created_ms >= settings_.grace / std::chrono::milliseconds(1);
}

Task<Result<void>> Reclaimer::look_at(std::vector<BlockView> blocks) {
  const size_t count = blocks.size();
  DFS_AWAIT_VALUE(DeletionProver::Judged judged, prover_.judge(std::move(blocks)));
  size_t certain = judged.dead.keys.size() + judged.live.size();
  for (const auto& [home, strays] : judged.strays) certain += strays.size();
  for (const auto& [home, moved] : judged.moved) certain += moved.size();
  DFS_AWAIT_OK(remove(std::move(judged.dead)));
  const bool all_moved_went = DFS_AWAIT(remove_moved(judged));
  if (certain < count || !all_moved_went) left_over_ = true;
  for (auto& strays : judged.strays) {
    const GroupId home = strays.first;
    for (std::vector<BlockView>& piece : DeletionProver::pieces(std::move(strays.second))) {
      Result<DeletionProver::Proven> proven = DFS_AWAIT(prover_.stray(home, std::move(piece)));
      const auto holds = [&](const BlockKey& key) { return judged.still_holds(key); };
      if (proven && !std::ranges::all_of(proven->keys, holds)) continue;
      DFS_AWAIT(try_remove(std::move(proven)));
    }
  }
  std::map<GroupId, std::vector<BlockView>> moved;
  for (const BlockView& block : judged.live) {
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
  co_return Result<void>();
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
  const Instant next = std::min(next_all_, next_moved_);
  if (!running_ && begun_ && next != Instant::max()) {
    job.until_ms =
        bus_.wall_ms() + std::max<int64_t>((next - bus_.now()) / std::chrono::milliseconds(1), 0);
  }
  return job;
}

}  // namespace dfs::storage
