// The leases of this mount (messages/doors/leases.h): whether it may rely on them, and how it gives
// them back.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "actors/mount/heads/change_queue.h"
#include "actors/mount/heads/tree_cache.h"

namespace dfs::mount {

struct HeldLease {
  std::optional<NameIn> name() const;  // the root has none

  Lease lease;  // as the heads have it
  std::vector<CachedName> way = {};
  LeaseKind usable = LeaseKind::none;  // none: the mount has let go of it
  bool recalled = false;
  bool returning = false;
  Instant used = {};
  Instant written = {};
  std::vector<Requester> admitted = {};  // the heads have let them pass the way
  std::optional<Allowance> allowance = {};
  LogIndex exhausted_at = 0;               // an earlier grant gives no allowance
  std::set<uint32_t> refused_owners = {};  // the heads have no room for them
  std::vector<WayRights> way_rights = {};
  Note note = {};  // of a lease on locks
};

// A directory on the way to a lease. Other clients change its times, so renewals bring them.
struct DirectoryAbove {
  InodeInfo info;
  LogIndex index = 0;
  Instant read;
};

class HeldLeases {
 public:
  // When a renewal left. Only the wall clock counts the time of a suspend.
  struct Sent {
    MountId mount = 0;
    Instant at;
    int64_t wall_ms = 0;
  };

  HeldLeases(Bus& bus, MountSession& session, TreeCache& tree, ChangeQueue& queue)
      : bus_(bus), session_(session), tree_(tree), queue_(queue) {}

  bool trusts() const { return bus_.now() < trusted_until_ && bus_.wall_ms() < trusted_until_ms_; }
  LeaseHolder holder() const { return {session_.id(), epoch_}; }
  const Requester& who() const { return who_; }
  // The best lease on a directory that the mount should ask for.
  LeaseKind best_kind() const;

  const std::map<Ino, HeldLease>& all() const { return held_; }
  HeldLease* find(Ino ino);
  // Null unless the mount may rely on it now. A write lease also serves as a read lease.
  HeldLease* usable(Ino ino, LeaseKind kind);
  // A usable lease that has this directory on its way, and the place there.
  std::pair<HeldLease*, const CachedName*> below(Ino directory, const std::string* name);
  bool is_on_any_way(Ino directory) const;
  const DirectoryAbove* above(Ino directory) const;
  void note_above(const InodeInfo& info, LogIndex index, Instant read);
  // The heads have no room for another queue under these leases.
  void exhaust(const ChangesCommitted& reply);

  // `asked_as` is the holder that the request named.
  void add(LeaseGrant grant, const LeaseHolder& asked_as);

  // The renewal of an idle mount waits longer at the leader.
  Sent prepare(RenewMount& request, bool is_idle) const;
  void hear(const RenewMountReply& reply, const Sent& sent);
  bool waits_for_news() const { return level_ >= kLeasesLevel && session_.settings().leases; }

  // Returns these leases, and waits for the heads. It fails as ChangeQueue::reach() does.
  Task<Result<void>> give_back(std::vector<Ino> inos);
  // Waits until the lease on the locks of the file is usable or gone.
  Task<void> settle_locks(Ino file);
  // The mount cannot tell what became of one of its changes. So its memory may be wrong.
  void doubt();
  // A successor returns all leases. Its epochs come after those of its predecessors.
  void inherit(uint32_t restarts);
  // The mount has it without using it, because its grant got lost or was late.
  void add_unusable(const Lease& lease);
  void session_ended();
  void tick();
  void stop() { trusted_until_ = {}; }

  // The locks that programs hold on a file; nothing while a request about them is under way.
  std::function<std::optional<std::vector<FileLock>>(Ino)> locks_of;

 private:
  struct Return {
    Ino ino = 0;
    bool keeps_read = false;
  };
  void hear_of(HeldLease& held, const LeaseNews& news, std::vector<Return>& returns);
  void note(HeldLease& held);
  static void take_terms(HeldLease& held, LeaseGrant& grant);
  void let_go(HeldLease& held, bool keeps_memory);
  void start_return(const std::vector<Return>& returns);
  Task<void> send_return(ReturnLeases request, ChangeQueue::Number after);
  void add_least_used(std::vector<Return>& returns) const;

  Bus& bus_;
  MountSession& session_;
  TreeCache& tree_;
  ChangeQueue& queue_;
  std::map<Ino, HeldLease> held_;
  std::map<Ino, DirectoryAbove> above_;
  Requester who_;
  uint64_t epoch_ = 1;
  uint32_t level_ = 0;
  LogIndex heard_ = 0;  // the index of the last renewal
  Duration renewal_wait_{};
  Instant trusted_until_;
  int64_t trusted_until_ms_ = 0;
  bool has_good_clock_ = false;
  Instant barred_until_;
  Result<void> last_return_;
  uint64_t returns_ = 0;
  Signal returned_;
  TaskScope scope_;  // last: its flows use the above
};

bool has_same_rights(const Requester& a, const Requester& b);

}  // namespace dfs::mount
