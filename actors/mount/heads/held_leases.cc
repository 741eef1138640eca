#include "actors/mount/heads/held_leases.h"

#include <algorithm>

namespace dfs::mount {

namespace {

using std::chrono::milliseconds;

constexpr Duration kLongestRenewalWait = milliseconds(500);
constexpr Duration kIdleRenewalWait = milliseconds(2500);
constexpr Duration kIdleWriteLease = std::chrono::seconds(5);
constexpr Duration kIdleLocks = std::chrono::seconds(2);
constexpr size_t kLeasesKept = kMountLeasesMax / 4 * 3;
constexpr size_t kLeasesCrowded = kMountLeasesMax / 8 * 7;
constexpr size_t kLocksPerReturn = 4096;  // so that the request stays below its limit

}  // namespace

bool has_same_rights(const Requester& a, const Requester& b) {
  return a.uid == b.uid && a.gid == b.gid && a.groups == b.groups && a.admin == b.admin &&
         a.below == b.below && a.read_only == b.read_only && a.others == b.others;
}

std::optional<NameIn> HeldLease::name() const {
  if (way.empty()) return std::nullopt;
  return NameIn{way.back().directory, way.back().name};
}

LeaseKind HeldLeases::best_kind() const {
  if (!waits_for_news() || !trusts() || bus_.now() < barred_until_ ||
      held_.size() >= kMountLeasesMax) {
    return LeaseKind::none;
  }
  const bool writes = session_.settings().write_back && session_.has_allowances() &&
                      has_good_clock_ && !who_.read_only;
  return writes ? LeaseKind::write : LeaseKind::read;
}

HeldLease* HeldLeases::find(Ino ino) {
  const auto found = held_.find(ino);
  return found == held_.end() ? nullptr : &found->second;
}

HeldLease* HeldLeases::usable(Ino ino, LeaseKind kind) {
  HeldLease* const held = find(ino);
  if (held == nullptr || held->recalled || !trusts()) return nullptr;
  const bool serves =
      held->usable == kind || (held->usable == LeaseKind::write && kind == LeaseKind::read);
  if (serves) held->used = bus_.now();
  return serves ? held : nullptr;
}

std::pair<HeldLease*, const CachedName*> HeldLeases::below(Ino directory, const std::string* name) {
  for (auto& [ino, held] : held_) {
    const auto step = std::ranges::find(held.way, directory, &CachedName::directory);
    if (step == held.way.end() || (name != nullptr && step->name != *name)) continue;
    if (usable(ino, LeaseKind::read) != nullptr) return {&held, &*step};
  }
  return {};
}

bool HeldLeases::is_on_any_way(Ino directory) const {
  return held_.contains(directory) || std::ranges::any_of(held_, [&](const auto& each) {
           return std::ranges::contains(each.second.way, directory, &CachedName::directory);
         });
}

const DirectoryAbove* HeldLeases::above(Ino directory) const {
  const auto found = above_.find(directory);
  return found == above_.end() ? nullptr : &found->second;
}

void HeldLeases::exhaust(const ChangesCommitted& reply) {
  for (const Ino ino : reply.exhausted) {
    HeldLease* const held = find(ino);
    if (held == nullptr) continue;
    held->allowance.reset();
    held->exhausted_at = reply.receipt.index;
  }
}

void HeldLeases::take_terms(HeldLease& held, LeaseGrant& grant) {
  held.way_rights = std::move(grant.rights);
  if (grant.allowance.empty() || grant.lease.stamp < held.exhausted_at) return;
  held.allowance = std::move(grant.allowance.front());
}

void HeldLeases::note_above(const InodeInfo& info, LogIndex index, Instant read) {
  const auto found = above_.find(info.ino);
  if (found != above_.end() && index >= found->second.index) found->second = {info, index, read};
}

// A renewal may have told of a later state already. It decides then.
void HeldLeases::add(LeaseGrant grant, const LeaseHolder& asked_as) {
  const Lease& lease = grant.lease;
  const bool of_locks = lease.kind == LeaseKind::locks;
  if (asked_as.mount != session_.id() || (asked_as.epoch != epoch_ && !of_locks)) return;
  const bool is_overtaken = lease.stamp <= heard_;
  if (HeldLease* const held = find(lease.ino)) {
    const bool goes_on = held->lease.since == lease.since && held->lease.stamp <= lease.stamp;
    if (!goes_on || held->returning || held->usable == LeaseKind::none) return;
    held->lease = lease;
    held->usable = lease.kind;
    held->written = bus_.now();
    return take_terms(*held, grant);
  }
  if (is_overtaken && !of_locks) return;
  if (!of_locks) tree_.pin(lease.ino);
  held_[lease.ino] = {lease, std::move(grant.way), lease.kind, is_overtaken,
                      false, bus_.now(),           bus_.now()};
  take_terms(held_[lease.ino], grant);
  note(held_[lease.ino]);
}

void HeldLeases::note(HeldLease& held) {
  if (held.lease.kind == LeaseKind::locks)
    held.note = session_.notebook.write(LeaseNote{held.lease});
}

void HeldLeases::add_unusable(const Lease& lease) {
  if (!held_.contains(lease.ino)) note(held_[lease.ino] = {lease});
}

void HeldLeases::inherit(uint32_t restarts) {
  epoch_ = uint64_t{restarts} << 32;
  for (const auto& noted : session_.notebook.inherit<LeaseNote>()) add_unusable(noted.value.lease);
}

HeldLeases::Sent HeldLeases::prepare(RenewMount& request, bool is_idle) const {
  request.mount = session_.id();
  if (waits_for_news() && trusts() && trusted_until_ - bus_.now() > 2 * renewal_wait_) {
    // The answer must come before the trust ends.
    const Duration longest = trusted_until_ - bus_.now() - renewal_wait_;
    const Duration wait = is_idle ? std::min(kIdleRenewalWait, longest) : renewal_wait_;
    request.wait_ms = static_cast<uint32_t>(wait / milliseconds(1));
  }
  if (session_.settings().is_exact()) return {request.mount, bus_.now(), bus_.wall_ms()};
  for (const auto& [ino, held] : held_) {
    for (const CachedName& step : held.way) {
      const bool has_room = request.above.size() < kLeaseDepthMax;
      if (has_room && !std::ranges::contains(request.above, step.directory)) {
        request.above.push_back(step.directory);
      }
    }
  }
  return {request.mount, bus_.now(), bus_.wall_ms()};
}

void HeldLeases::hear(const RenewMountReply& reply, const Sent& sent) {
  if (!session_.lives(sent.mount)) return;
  level_ = reply.level;
  session_.note_level(level_);
  if (level_ < kLeasesLevel) return;
  if (heard_ != 0 && !has_same_rights(who_, reply.who)) doubt();
  who_ = reply.who;
  heard_ = reply.index;
  has_good_clock_ = std::abs(reply.time_ms - bus_.wall_ms()) < kWriterClockMs / 4;
  // The end of the session ends its leases too.
  const int64_t trust_ms = std::min<int64_t>(kLeaseTrustMs, reply.lease_ms / 8 * 7);
  // The leader's clock may run faster than this one.
  const int64_t waited_ms =
      std::min<int64_t>(reply.renewed_ms / 8 * 7, (bus_.now() - sent.at) / milliseconds(1));
  trusted_until_ = sent.at + milliseconds(waited_ms + trust_ms);
  trusted_until_ms_ = sent.wall_ms + waited_ms + trust_ms;
  renewal_wait_ = std::min<Duration>(kLongestRenewalWait, milliseconds(trust_ms / 4));

  std::map<Ino, DirectoryAbove> former = std::exchange(above_, {});
  for (const InodeInfo& info : reply.above) {
    above_[info.ino] = former[info.ino];
    note_above(info, reply.index, std::min(bus_.now(), sent.at + milliseconds(reply.waited_ms)));
  }

  std::map<Ino, const LeaseNews*> told;
  for (const LeaseNews& news : reply.leases) {
    told[news.lease.ino] = &news;
    add_unusable(news.lease);
  }
  std::vector<Return> returns;
  for (auto& [ino, held] : held_) {
    if (held.lease.stamp > reply.index) continue;
    const auto news = told.find(ino);
    if (news != told.end() && news->second->lease.since == held.lease.since) {
      hear_of(held, *news->second, returns);
    } else if (held.usable != LeaseKind::none) {
      bus_.log(Level::warn, "the heads broke a lease of this mount", {{"ino", ino}});
      barred_until_ = bus_.now() + milliseconds(kBarredMs);
      let_go(held, false);
      returns.push_back({ino});
    }
  }
  start_return(returns);
}

void HeldLeases::hear_of(HeldLease& held, const LeaseNews& news, std::vector<Return>& returns) {
  held.lease = news.lease;
  held.usable = std::min(held.usable, news.lease.kind);
  held.recalled = news.recalled;
  if (!news.recalled && held.usable != LeaseKind::none) return;
  returns.push_back({news.lease.ino, news.keeps_read && held.usable != LeaseKind::none});
}

void HeldLeases::let_go(HeldLease& held, bool keeps_memory) {
  const LeaseKind was = std::exchange(held.usable, LeaseKind::none);
  if (was == LeaseKind::none || was == LeaseKind::locks) return;
  queue_.precede_all();
  tree_.unpin(held.lease.ino, keeps_memory);
}

// A lease that is on its way back already gets its next turn at a later renewal or tick.
void HeldLeases::start_return(const std::vector<Return>& returns) {
  ReturnLeases request{session_.id()};
  ChangeQueue::Number after = 0;
  size_t locks = 0;
  for (const auto& [ino, keeps_read] : returns) {
    HeldLease& held = held_.at(ino);
    held.allowance.reset();
    held.refused_owners.clear();
    if (keeps_read) held.usable = LeaseKind::read;
    if (!keeps_read) let_go(held, true);
    if (held.returning || locks > kLocksPerReturn) continue;
    ReturnedLease returned{held.lease, keeps_read};
    if (held.lease.kind == LeaseKind::locks) {
      std::optional<std::vector<FileLock>> taken = locks_of(ino);
      if (!taken) continue;
      locks += taken->size();
      returned.locks = std::move(*taken);
    }
    if (held.lease.kind == LeaseKind::write) after = queue_.last();
    held.returning = true;
    request.leases.push_back(std::move(returned));
    if (request.leases.size() == kMountLeasesMax) locks = SIZE_MAX;
  }
  if (!request.leases.empty()) scope_.spawn(send_return(std::move(request), after));
}

// After a failure the heads still have the leases, and a later tick tries again.
Task<void> HeldLeases::send_return(ReturnLeases request, ChangeQueue::Number after) {
  const Result<void> sent = DFS_AWAIT(queue_.reach(after));
  Result<MountChanged> reply = sent ? Result<MountChanged>(MountChanged()) : sent.error();
  if (sent) reply = DFS_AWAIT(session_.ask_until_answered(request));
  if (reply.code() == Code::fenced) (void)DFS_AWAIT(session_.replace(request.mount));
  if (!reply && reply.code() != Code::fenced) DFS_AWAIT(sleep(bus_, kLongestRenewalWait));
  for (const ReturnedLease& returned : request.leases) {
    HeldLease* const held = find(returned.lease.ino);
    if (held == nullptr || held->lease.since != returned.lease.since) continue;
    held->returning = false;
    if (reply && !returned.keeps_read) held_.erase(returned.lease.ino);
  }
  last_return_ = !sent || reply.code() == Code::login_needed ? reply.error() : Result<void>();
  ++returns_;
  returned_.notify();
}

Task<Result<void>> HeldLeases::give_back(std::vector<Ino> inos) {
  const auto is_gone = [this](Ino ino) { return !held_.contains(ino); };
  const uint64_t returns_before = returns_;
  for (std::erase_if(inos, is_gone); !inos.empty(); std::erase_if(inos, is_gone)) {
    if (returns_ != returns_before && !last_return_) co_return last_return_;
    std::vector<Return> returns;
    for (const Ino ino : inos) returns.push_back({ino});
    start_return(returns);
    if (!std::ranges::all_of(inos, is_gone)) DFS_AWAIT(returned_.wait());
  }
  co_return Result<void>();
}

Task<void> HeldLeases::settle_locks(Ino file) {
  if (usable(file, LeaseKind::locks) != nullptr) co_return;
  for (bool is_gone = false; !is_gone;) {
    const Result<void> returned = DFS_AWAIT(give_back({file}));
    is_gone = returned.ok();
  }
}

// It may run while a flow is destroyed. So it starts nothing, and the next tick returns the leases.
void HeldLeases::doubt() {
  ++epoch_;
  for (auto& [ino, held] : held_) {
    if (held.lease.kind != LeaseKind::locks) let_go(held, false);
  }
  above_.clear();
}

void HeldLeases::session_ended() {
  doubt();
  held_.clear();
  trusted_until_ = barred_until_ = {};
  queue_.session_ended();
}

void HeldLeases::add_least_used(std::vector<Return>& returns) const {
  std::vector<std::pair<Instant, Ino>> by_use;
  for (const auto& [ino, held] : held_) {
    if (held.usable != LeaseKind::none) by_use.emplace_back(held.used, ino);
  }
  if (by_use.size() < kLeasesCrowded) return;
  std::ranges::sort(by_use);
  by_use.resize(by_use.size() - kLeasesKept);
  for (const auto& [used, ino] : by_use) returns.push_back({ino});
}

void HeldLeases::tick() {
  const Instant now = bus_.now();
  std::vector<Return> returns;
  add_least_used(returns);
  for (const auto& [ino, held] : held_) {
    if (held.returning || std::ranges::contains(returns, ino, &Return::ino)) continue;
    if (held.usable == LeaseKind::none ||
        (held.usable == LeaseKind::locks && now - held.used >= kIdleLocks)) {
      returns.push_back({ino});
    } else if (held.usable == LeaseKind::write &&
               (now - held.written >= kIdleWriteLease || !has_good_clock_ || !held.allowance)) {
      returns.push_back({ino, true});
    }
  }
  start_return(returns);
  returned_.notify();  // for those who wait for a lease of a session that has ended
}

}  // namespace dfs::mount
