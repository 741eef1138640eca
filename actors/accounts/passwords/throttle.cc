#include "actors/accounts/passwords/throttle.h"

#include <algorithm>
#include <utility>

#include "broker/backoff.h"

namespace dfs::lock {

Duration Throttle::wait(const std::string& key, Instant now) {
  const auto found = entries_.find(key);
  if (found == entries_.end()) return Duration::zero();
  if (now - found->second.last >= kForget) {
    entries_.erase(found);
    return Duration::zero();
  }
  return std::max(found->second.next - now, Duration::zero());
}

void Throttle::attempt(const std::string& key, Instant now) {
  auto found = entries_.find(key);
  if (found == entries_.end()) {
    if (entries_.size() >= kKeysMax) entries_.erase(entries_.oldest());
    found = entries_.add(key, Entry{0, now, now, now});
  }
  entries_.touch(found);
  Entry& entry = found->second;
  entry.before = std::exchange(entry.last, now);
  if (++entry.attempts < kFree) return;
  Backoff waits(kFirstWait, wait_max_);
  waits.skip(std::min<uint32_t>(entry.attempts - kFree, 20));
  entry.next = now + waits.next();
}

void Throttle::succeeded(const std::string& key) {
  entries_.forget(key);
}

void Throttle::give_back(const std::string& key, Instant began) {
  const auto found = entries_.find(key);
  if (found == entries_.end()) return;
  Entry& entry = found->second;
  if (--entry.attempts == 0) return entries_.erase(found);
  // When it began nothing was to be waited for. Another one that began later has its own wait.
  if (entry.last != began) return;
  entry.last = entry.before;
  entry.next = began;
}

}  // namespace dfs::lock
