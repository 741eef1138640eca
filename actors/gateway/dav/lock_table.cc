#include "actors/gateway/dav/lock_table.h"

#include <algorithm>

#include "actors/gateway/common/paths.h"
#include "messages/encoding/hex.h"

namespace dfs::gateway::dav {

namespace {

constexpr Duration kSweepPeriod = std::chrono::milliseconds(500);

// A UUID of version 4.
std::string fresh_token() {
  std::string digits = to_hex(secure_random(16));
  digits[12] = '4';
  digits[16] = '8';
  for (const size_t at : {20, 16, 12, 8}) digits.insert(at, "-");
  return "opaquelocktoken:" + digits;
}

Error locked_by(const ActiveLock& lock, const std::string& path) {
  const std::string& user = lock.session->user;
  return Error{Code::locked, path + " is locked" + (user.empty() ? "" : " by " + user) +
                                 "; wait until the other program closes it"};
}

// Returns whether the map had it.
template <class Key>
bool erase_lock(std::multimap<Key, LockHandle>& map, const Key& key, const ActiveLock& lock) {
  for (auto [each, end] = map.equal_range(key); each != end; ++each) {
    if (each->second.get() != &lock) continue;
    map.erase(each);
    return true;
  }
  return false;
}

}  // namespace

LockTable::LockTable(Bus& bus, size_t locks_max)
    : bus_(bus), locks_max_(locks_max), name_("webdav/" + to_hex(secure_random(8))) {
  sweep();
}

LockOptions LockTable::options_for(uint32_t uid) const {
  return {true, Duration::zero(), name_ + "/" + std::to_string(uid), {}};
}

bool LockTable::is_active(const ActiveLock& lock) const {
  return bus_.now() < lock.ends && !lock.holder->lost() && !lock.session->has_expired();
}

std::vector<LockHandle> LockTable::covering(const Identity& identity) const {
  std::vector<LockHandle> found;
  if (by_ino_.empty()) return found;
  std::set<const ActiveLock*> seen;
  const auto add = [&](const LockHandle& lock) {
    if (is_active(*lock) && seen.insert(lock.get()).second) found.push_back(lock);
  };
  for (const std::string& path : identity.paths) {
    for (std::string at = path;; at = parent_path(at)) {
      for (auto [each, end] = by_path_.equal_range(at); each != end; ++each) {
        if (at == path || each->second->deep) add(each->second);
      }
      if (at == "/") break;
    }
  }
  if (identity.ino == 0) return found;
  for (auto [each, end] = by_ino_.equal_range(identity.ino); each != end; ++each) add(each->second);
  return found;
}

std::vector<std::pair<std::string, LockHandle>> LockTable::within(const Identity& identity) const {
  std::vector<std::pair<std::string, LockHandle>> found;
  for (const std::string& path : identity.paths) {
    for (auto each = by_path_.lower_bound(path);
         each != by_path_.end() && each->first.starts_with(path); ++each) {
      if (is_within(each->first, path) && is_active(*each->second)) found.emplace_back(*each);
    }
  }
  return found;
}

Result<void> LockTable::check(const Identity& changed, Reach reach, uint32_t uid,
                              const std::set<std::string>& tokens) const {
  std::map<std::string, Ino> touched;
  for (const std::string& path : changed.paths) {
    touched[path] = changed.ino;
    if (reach.parent) touched.emplace(parent_path(path), 0);
  }
  if (reach.below) {
    for (const auto& [path, lock] : within(changed)) touched.emplace(path, lock->ino);
  }
  const auto is_shown = [&](const LockHandle& lock) {
    return lock->session->uid == uid && tokens.contains(lock->token);
  };
  for (const auto& [path, ino] : touched) {
    // Several locks on one resource are shared ones. One of their tokens is enough.
    const std::vector<LockHandle> locks = covering({{path}, ino});
    if (!locks.empty() && std::none_of(locks.begin(), locks.end(), is_shown)) {
      return locked_by(*locks.front(), path);
    }
  }
  return {};
}

Task<Result<void>> LockTable::take(LockHandle lock, Resource resource) {
  lock->seat = shares_.take(lock->session->user, locks_max_);
  if (!lock->seat)
    co_return Error{Code::busy, "you have your share of the locks of this gateway; unlock some"};
  const Identity identity = resource.content();
  std::vector<std::pair<std::string, LockHandle>> others;
  if (lock->deep) others = within(identity);
  for (const LockHandle& other : covering(identity)) others.emplace_back(lock->root, other);
  for (const auto& [path, other] : others) {
    if (!lock->shared || !other->shared) co_return locked_by(*other, path);
  }
  lock->ino = identity.ino;
  lock->token = fresh_token();
  lock->holder = std::make_unique<LockOwner>(lock->session->client.locks(),
                                             options_for(lock->session->uid).owner);
  // The table has the lock while the cluster is asked. It goes if that fails, or the client leaves.
  struct Reservation {
    LockTable& table;
    const ActiveLock& lock;
    ~Reservation() {
      if (lock.number == 0) table.forget(lock);
    }
  } reservation{*this, *lock};
  remember(lock);
  LockWish wish{{lock->path, lock->deep && resource.is_collection()},
                lock->shared ? LockMode::shared : LockMode::exclusive,
                Duration::zero(),
                "WebDAV",
                {}};
  DFS_AWAIT_VALUE(const LockReply granted, lock->holder->acquire(wish));
  lock->number = granted.lock;
  co_return Result<void>();
}

void LockTable::bind(const LockHandle& lock, Ino ino) {
  if (!erase_lock(by_ino_, lock->ino, *lock)) return;
  lock->ino = ino;
  by_ino_.emplace(ino, lock);
}

void LockTable::remember(const LockHandle& lock) {
  by_path_.emplace(lock->path, lock);
  if (lock->root != lock->path) by_path_.emplace(lock->root, lock);
  by_ino_.emplace(lock->ino, lock);
}

void LockTable::forget(const ActiveLock& lock) {
  erase_lock(by_path_, lock.path, lock);
  erase_lock(by_path_, lock.root, lock);
  erase_lock(by_ino_, lock.ino, lock);
}

// If the cluster does not hear of the release, the lock ends with its lease.
Task<void> LockTable::release(LockHandle lock) {
  forget(*lock);
  if (lock->number != 0) (void)DFS_AWAIT(lock->holder->release(lock->number));
}

Task<void> LockTable::release_within(Identity gone, bool only_below) {
  std::set<LockHandle> locks;
  for (const auto& [path, lock] : within(gone)) {
    if (!only_below || !std::ranges::contains(gone.paths, path)) locks.insert(lock);
  }
  for (const LockHandle& lock : locks) DFS_AWAIT(release(lock));
}

void LockTable::sweep() {
  const auto has_ended = [this](const auto& entry) { return !is_active(*entry.second); };
  std::erase_if(by_path_, has_ended);
  std::erase_if(by_ino_, has_ended);
  timer_ = bus_.after(kSweepPeriod, [this] { sweep(); });
}

}  // namespace dfs::gateway::dav
