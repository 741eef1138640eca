#include "actors/mount/heads/lease_wishes.h"

#include <algorithm>
#include <span>

namespace dfs::mount {

namespace {

constexpr Duration kRecent = std::chrono::seconds(5);
constexpr size_t kRecentMax = 256;
constexpr size_t kRefusedMax = 1024;
constexpr size_t kChainStepsMax = 256;
constexpr Duration kRefusalLasts = std::chrono::seconds(5);  // unless the heads name a time
constexpr Duration kTakeDeadline = std::chrono::seconds(2);

}  // namespace

// Empty if the kernel's names do not lead to the top.
LeaseWishes::Chain LeaseWishes::chain_to(Ino ino, bool is_directory) const {
  const Ino top = memory_.session.opened().root.ino;
  Chain chain;
  if (is_directory || ino == top) chain.push_back(ino);
  while (ino != top) {
    const std::optional<NameIn> name = memory_.name_of(ino);
    if (!name || chain.size() == kChainStepsMax) return {};
    chain.push_back(ino = name->directory);
  }
  std::ranges::reverse(chain);
  return chain;
}

// An allowance ends at a directory with another pool. That directory needs its own write lease.
size_t LeaseWishes::first_useful(const Chain& chain, LeaseKind kind) const {
  for (size_t depth = chain.size(); kind == LeaseKind::write && depth-- > 0;) {
    const CachedInode* const known = memory_.tree.find(chain[depth]);
    if (known != nullptr && !known->info.pool.empty()) return depth;
  }
  return 0;
}

bool LeaseWishes::is_covered(const Chain& chain, LeaseKind kind) const {
  const auto useful = std::span(chain).subspan(first_useful(chain, kind));
  return std::ranges::any_of(useful, [&](Ino directory) {
    const HeldLease* const held = memory_.leases.find(directory);
    return held != nullptr && held->usable >= kind;
  });
}

LeaseKind LeaseWishes::kind_for_child(Ino directory) const {
  const LeaseKind kind = memory_.leases.best_kind();
  if (kind == LeaseKind::none || is_covered(chain_to(directory, true), kind))
    return LeaseKind::none;
  return kind;
}

void LeaseWishes::note(Ino ino, bool is_directory, const Caller& as, Repeat repeat) {
  const LeaseKind best = memory_.leases.best_kind();
  if (best == LeaseKind::none) return;
  const LeaseKind kind = repeat ? LeaseKind::read : best;
  Chain chain = chain_to(ino, is_directory);
  if (chain.empty() || is_covered(chain, kind)) return;
  const Instant now = memory_.bus.now();
  while (!recent_.empty() && (now - recent_.front().at > kRecent || recent_.size() >= kRecentMax)) {
    recent_.pop_front();
  }
  recent_.push_back({now, chain, std::move(repeat)});
  requests_ = std::min(requests_ + 1, recent_.size());
  changes_ = std::min(changes_ + (kind == LeaseKind::write ? 1 : 0), recent_.size());
  const bool is_due =
      kind == LeaseKind::write ? changes_ >= kChangesForWriteLease : requests_ >= kRequestsForLease;
  if (!is_due || taking_) return;
  (kind == LeaseKind::write ? changes_ : requests_) = 0;
  std::optional<TakeLease> request = choose(chain, kind, as);
  if (!request && kind == LeaseKind::write && !is_covered(chain, LeaseKind::read)) {
    request = choose(chain, LeaseKind::read, as);
  }
  if (request) scope_.spawn(take(std::move(*request)));
}

std::optional<TakeLease> LeaseWishes::choose(const Chain& chain, LeaseKind kind, Caller as) {
  size_t shared = chain.size();
  for (const Asked& asked : recent_) {
    const auto fork = std::ranges::mismatch(chain, asked.chain).in1;
    shared = std::min(shared, static_cast<size_t>(fork - chain.begin()));
  }
  // A read lease above shows where the programs work.
  const auto is_held = [this](Ino ino) { return memory_.leases.usable(ino, LeaseKind::read); };
  const auto held = static_cast<size_t>(std::ranges::find_if(chain, is_held) - chain.begin());
  const Instant now = memory_.bus.now();
  std::erase_if(refused_, [&](const auto& each) { return now >= each.second; });
  const size_t first = std::max(std::min(shared - 1, held), first_useful(chain, kind));
  for (size_t depth = first; depth < chain.size(); ++depth) {
    const HeldLease* const own = memory_.leases.find(chain[depth]);
    const bool is_leaving =
        own && (own->returning || own->recalled || own->usable == LeaseKind::none);
    if (is_leaving || refused_.contains({chain[depth], kind})) continue;
    const Result<Requester> who = acting(memory_.leases.who(), as);
    return TakeLease{chain[depth],
                     {as.named, as.uid, as.gid, std::move(as.groups)},
                     kind,
                     kind == LeaseKind::write,
                     who ? who->uid : kNobodyUid};
  }
  return std::nullopt;
}

// The heads must have the directory, so the queue goes first.
Task<void> LeaseWishes::take(TakeLease request) {
  taking_ = true;
  DFS_AWAIT(memory_.queue.await(memory_.queue.last()));
  request.as.holder = memory_.leases.holder();
  Result<LeaseGranted> reply = DFS_AWAIT(memory_.session.ask(request, kTakeDeadline));
  taking_ = false;
  if (!reply) {
    const Duration told = std::chrono::milliseconds(reply.error().retry_after_ms);
    if (refused_.size() >= kRefusedMax) refused_.clear();
    refused_[{request.ino, request.kind}] =
        memory_.bus.now() + (reply.code() == Code::conflict ? told : kRefusalLasts);
    co_return;
  }
  memory_.leases.add(std::move(reply->grant), request.as.holder);
  std::vector<Repeat> repeats;
  for (Asked& asked : recent_) {
    if (asked.repeat && std::ranges::contains(asked.chain, request.ino)) {
      repeats.push_back(std::exchange(asked.repeat, nullptr));
    }
  }
  for (const Repeat& repeat : repeats) DFS_AWAIT(repeat());
}

}  // namespace dfs::mount
