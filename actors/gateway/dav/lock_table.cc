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

Error locked_by(const ActiveLock& lock) {
  const std::string& user = lock.session->user;
  return Error{Code::locked, lock.path + " is locked" + (user.empty() ? "" : " by " + user) +
                                 "; wait until the other program closes it"};
}

}  // namespace

LockTable::LockTable(Bus& bus) : bus_(bus), name_("webdav/" + to_hex(secure_random(8))) {
  sweep();
}

LockOptions LockTable::options_for(const std::string& user) const {
  return {true, Duration::zero(), name_ + "/" + user, {}};
}

bool LockTable::is_active(const ActiveLock& lock) const {
  return bus_.now() < lock.ends && !lock.holder->lost();
}

std::vector<LockHandle> LockTable::covering(const std::string& path) const {
  std::vector<LockHandle> found;
  for (std::string at = path; !locks_.empty(); at = parent_path(at)) {
    for (auto [each, end] = locks_.equal_range(at); each != end; ++each) {
      if (is_active(*each->second) && (at == path || each->second->deep))
        found.push_back(each->second);
    }
    if (at == "/") break;
  }
  return found;
}

std::vector<LockHandle> LockTable::within(const std::string& path) const {
  std::vector<LockHandle> found;
  for (auto each = locks_.lower_bound(path); each != locks_.end() && each->first.starts_with(path);
       ++each) {
    if (is_within(each->first, path) && is_active(*each->second)) found.push_back(each->second);
  }
  return found;
}

Result<void> LockTable::check(const std::string& path, Reach reach, const std::string& user,
                              const std::set<std::string>& tokens) const {
  std::set<std::string> touched{path};
  if (reach.parent) touched.insert(parent_path(path));
  if (reach.below) {
    for (const LockHandle& lock : within(path)) touched.insert(lock->path);
  }
  const auto is_shown = [&](const LockHandle& lock) {
    return lock->session->user == user && tokens.contains(lock->token);
  };
  for (const std::string& each : touched) {
    // Several locks on one resource are shared ones. One of their tokens is enough.
    const std::vector<LockHandle> locks = covering(each);
    if (!locks.empty() && std::none_of(locks.begin(), locks.end(), is_shown)) {
      return locked_by(*locks.front());
    }
  }
  return {};
}

Task<Result<void>> LockTable::take(LockHandle lock, bool is_directory) {
  if (locks_.size() >= kLocksMax) co_return Error{Code::busy, "this gateway has 10,000 locks"};
  std::vector<LockHandle> others = covering(lock->path);
  if (lock->deep) std::ranges::copy(within(lock->path), std::back_inserter(others));
  for (const LockHandle& other : others) {
    if (!lock->shared || !other->shared) co_return locked_by(*other);
  }
  lock->token = fresh_token();
  lock->holder = std::make_unique<LockOwner>(lock->session->client.locks(),
                                             options_for(lock->session->user).owner);
  // The table has the lock while the cluster is asked. It goes if that fails, or the client leaves.
  struct Reservation {
    LockTable& table;
    const ActiveLock& lock;
    ~Reservation() {
      if (lock.number == 0) table.forget(lock);
    }
  } reservation{*this, *lock};
  locks_.emplace(lock->path, lock);
  LockWish wish{{lock->path, lock->deep && is_directory},
                lock->shared ? LockMode::shared : LockMode::exclusive,
                Duration::zero(),
                "WebDAV",
                {}};
  DFS_AWAIT_VALUE(const LockReply granted, lock->holder->acquire(wish));
  lock->number = granted.lock;
  co_return Result<void>();
}

void LockTable::forget(const ActiveLock& lock) {
  for (auto [each, end] = locks_.equal_range(lock.path); each != end; ++each) {
    if (each->second.get() != &lock) continue;
    locks_.erase(each);
    return;
  }
}

// If the cluster does not hear of the release, the lock ends with its lease.
Task<void> LockTable::release(LockHandle lock) {
  forget(*lock);
  if (lock->number != 0) (void)DFS_AWAIT(lock->holder->release(lock->number));
}

Task<void> LockTable::release_within(std::string path) {
  const std::vector<LockHandle> locks = within(path);
  for (const LockHandle& lock : locks) DFS_AWAIT(release(lock));
}

void LockTable::sweep() {
  std::erase_if(locks_, [this](const auto& entry) { return !is_active(*entry.second); });
  timer_ = bus_.after(kSweepPeriod, [this] { sweep(); });
}

}  // namespace dfs::gateway::dav
