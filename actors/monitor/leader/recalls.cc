#include "actors/monitor/leader/recalls.h"

#include <algorithm>

#include "actors/monitor/rows/commands.h"

namespace dfs {

namespace {

constexpr Duration kRecall = std::chrono::milliseconds(kRecallMs);
constexpr Duration kRecallTick = std::chrono::milliseconds(100);
constexpr Duration kStoodStill = std::chrono::milliseconds(500);  // between two ticks
// Longer than any pause of a client that repeats its request. So new leases cannot starve it.
constexpr Duration kGrantPause = std::chrono::seconds(1);
constexpr size_t kBlocksMax = 65'536;

}  // namespace

Result<void> Recalls::judge(const GuardedRows& rows, bool heeds) {
  const std::vector<LeaseConflict> conflicts = rows.guard.conflicts();
  if (conflicts.empty()) return {};
  ways_.forget();  // the next question must not begin behind the top of the lease
  if (!heeds) return {};
  recall(conflicts);
  return lease_in_the_way();
}

// A mark ends when the holder has changed or returned its lease.
Recalls::Mark* Recalls::mark_of(const TreeLease& lease) {
  const auto found = marks_.find({lease.mount, lease.ino});
  return found != marks_.end() && found->second.stamp == lease.stamp ? &found->second : nullptr;
}

void Recalls::recall(const std::vector<LeaseConflict>& conflicts) {
  if (!head_.works()) return;
  const Instant now = head_.bus.now();
  std::set<MountId> holders;
  for (const LeaseConflict& conflict : conflicts) {
    const TreeLease& lease = *leases_.find(conflict.mount, conflict.ino);
    if (pauses_.size() < kBlocksMax) pauses_[conflict.top] = now + kGrantPause;
    Mark* mark = mark_of(lease);
    if (mark != nullptr && (conflict.keeps_read || !mark->keeps_read)) continue;
    if (mark == nullptr) {
      mark = &(marks_[{lease.mount, lease.ino}] = {lease.stamp, now + kRecall});
      ++counts_.recalls;
    }
    mark->keeps_read = conflict.keeps_read;
    mark->told = false;
    if (!conflict.is_own) block(lease, !conflict.keeps_read);
    holders.insert(lease.mount);
  }
  if (!timer_.is_set()) {
    ticked_ = now;
    timer_.set(kRecallTick, [this] { tick(); });
  }
  for (const MountId mount : holders) has_news_(mount);
}

// The block doubles if the inode causes another one soon after its end.
void Recalls::block(const TreeLease& lease, bool reads_too) {
  if (blocks_.size() >= kBlocksMax) blocks_.clear();
  const Instant now = head_.bus.now();
  Block& own = blocks_[lease.ino];
  if (now >= own.writes) {
    const bool repeats = own.length > Duration::zero() && now < own.writes + own.length;
    if (!repeats) own.lengths.reset();
    own.length = own.lengths.next();
  }
  const Instant until = now + std::max(own.length, kFirstBlock);
  const auto extend = [&](Block& block) {
    block.writes = std::max(block.writes, until);
    if (reads_too) block.reads = std::max(block.reads, until);
  };
  extend(own);
  for (const CachedName& step : lease.way) extend(blocks_[step.directory]);
}

Duration Recalls::blocked_for(Ino ino, const std::vector<CachedName>& way, LeaseKind kind) const {
  const Instant now = head_.bus.now();
  Instant until = now;
  if (const auto block = blocks_.find(ino); block != blocks_.end()) {
    until = std::max(until, kind == LeaseKind::read ? block->second.reads : block->second.writes);
  }
  const auto heed_pause = [&](Ino top) {
    const auto pause = pauses_.find(top);
    if (pause != pauses_.end()) until = std::max(until, pause->second);
  };
  heed_pause(ino);
  for (const CachedName& step : way) heed_pause(step.directory);
  return until - now;
}

bool Recalls::has_untold(MountId mount) {
  return std::ranges::any_of(leases_.of_mount(mount), [this](const TreeLease* lease) {
    const Mark* const mark = mark_of(*lease);
    return mark != nullptr && !mark->told;
  });
}

std::vector<LeaseNews> Recalls::tell(MountId mount) {
  std::vector<LeaseNews> news;
  for (const TreeLease* lease : leases_.of_mount(mount)) {
    Mark* const mark = mark_of(*lease);
    news.push_back({lease->lease(), mark != nullptr, mark != nullptr && mark->keeps_read});
    if (mark != nullptr) mark->told = true;
  }
  return news;
}

// While the leader stands still, no holder can answer. So that time does not count.
void Recalls::tick() {
  const Instant now = head_.bus.now();
  const Duration gap = now - std::exchange(ticked_, now);
  std::erase_if(marks_, [this](const auto& each) {
    const TreeLease* const lease = leases_.find(each.first.first, each.first.second);
    return lease == nullptr || lease->stamp != each.second.stamp;
  });
  if (marks_.empty()) return;
  timer_.set(kRecallTick, [this] { tick(); });
  std::set<MountId> late;
  for (auto& [key, mark] : marks_) {
    if (gap > kStoodStill) mark.due += gap;
    if (now >= mark.due) late.insert(key.first);
  }
  for (const MountId mount : late) break_leases(mount);
}

// A silent mount trusts none of its leases any more. It loses all, so it delays others only once.
void Recalls::break_leases(MountId mount) {
  if (!head_.works() || !breaking_.insert(mount).second) return;
  const Instant now = head_.bus.now();
  const auto heard = heard_.find(mount);
  const bool is_silent = heard == heard_.end() || now - heard->second >= kRecall;
  BreakLeases command{mount};
  for (const TreeLease* lease : leases_.of_mount(mount)) {
    const Mark* const mark = mark_of(*lease);
    if (!is_silent && (mark == nullptr || now < mark->due)) continue;
    marks_[{mount, lease->ino}] = {lease->stamp, now, false};
    command.leases.push_back(lease->lease());
  }
  head_.bus.log(Level::warn, "a mount has not returned its leases in time",
                {{"mount", mount}, {"leases", command.leases.size()}});
  const auto done = [this, mount, count = command.leases.size()](const Result<Outcome>& outcome) {
    breaking_.erase(mount);
    if (!outcome) return head_.command_failed("BreakLeases", outcome.error());
    counts_.breaks += count;
  };
  head_.service.propose(command, done);
}

void Recalls::tidy() {
  const Instant now = head_.bus.now();
  std::erase_if(heard_, [&](const auto& each) { return now - each.second >= kRecall; });
  std::erase_if(pauses_, [&](const auto& each) { return now >= each.second; });
  std::erase_if(blocks_,
                [&](const auto& each) { return now >= each.second.writes + each.second.length; });
}

}  // namespace dfs
