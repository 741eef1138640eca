// The WebDAV locks of this gateway. Each is also a lock of the cluster, which the gateway keeps
// alive until the timeout. So it holds against dfsctl, the console and other gateways too.
//
// In the cluster, all these locks of one user have one owner. So a change may pass several of them,
// and this table decides who has shown the tokens.
//
// A lock of the cluster is on a path without symbolic links. The table also knows the lock by the
// number of its file, and by the address that the client has locked.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "actors/gateway/dav/resource.h"

namespace dfs::gateway::dav {

struct ActiveLock {
  std::shared_ptr<Session> session;
  std::string root;   // as the client has named it
  std::string path;   // without symbolic links
  bool deep = false;  // Depth: infinity
  bool shared = false;
  std::string owner_xml = {};  // what the client says of itself
  Instant ends = {};
  std::string token = {};
  Ino ino = 0;                             // 0: the file is being made
  LockId number = 0;                       // in the cluster; 0: it is being asked for
  std::unique_ptr<LockOwner> holder = {};  // after `session`, whose client it uses
  FairShares::Seat seat = {};
};
using LockHandle = std::shared_ptr<ActiveLock>;

// What a change touches besides the entry at its path.
struct Reach {
  bool below = false;   // all below it
  bool parent = false;  // the names of its directory
};

class LockTable {
 public:
  static constexpr size_t kLocksMax = 10'000;

  explicit LockTable(Bus& bus, size_t locks_max = kLocksMax);
  ~LockTable() { bus_.cancel(timer_); }
  LockTable(const LockTable&) = delete;
  LockTable& operator=(const LockTable&) = delete;

  // Gives `lock` its token. `locked` if another lock is in the way, here or in the cluster.
  Task<Result<void>> take(LockHandle lock, Resource resource);
  // For a lock that was taken before its file was made.
  void bind(const LockHandle& lock, Ino ino);
  Task<void> release(LockHandle lock);
  // Ends the locks at these paths and below them; with `only_below`, those at the paths stay.
  Task<void> release_within(Identity gone, bool only_below = false);

  std::vector<LockHandle> covering(const Identity& identity) const;
  // `locked` unless the user has shown a token for each locked resource that the change touches.
  Result<void> check(const Identity& changed, Reach reach, uint32_t uid,
                     const std::set<std::string>& tokens) const;
  // For changes of this user: they pass the user's own locks and wait for no others.
  LockOptions options_for(uint32_t uid) const;

 private:
  bool is_active(const ActiveLock& lock) const;
  // Each lock with the path under which it was found.
  std::vector<std::pair<std::string, LockHandle>> within(const Identity& identity) const;
  void remember(const LockHandle& lock);
  void forget(const ActiveLock& lock);
  void sweep();

  Bus& bus_;
  const size_t locks_max_;
  FairShares shares_;                               // by user
  const std::string name_;                          // of this gateway, in the names of owners
  std::multimap<std::string, LockHandle> by_path_;  // by `path`, and by `root` if that differs
  std::multimap<Ino, LockHandle> by_ino_;           // each lock once
  Bus::TimerId timer_ = 0;
};

}  // namespace dfs::gateway::dav
