// The requests of mounts that ask for a lease. The leader takes the wish out where it has just
// recalled one, because only its memory knows that.
#include "actors/monitor/monitor_state.h"
#include "actors/monitor/mounts/lease_changes.h"
#include "actors/monitor/mounts/mount_sessions.h"
#include "actors/monitor/mounts/operations.h"

namespace dfs {

void Monitor::State::on(const Envelope& envelope, const RenewMount& request) {
  reign->mounts.renew(envelope, request, asker);
}

// If the nodes take no pack, the heads keep the bytes of a queue. So they need the room for it.
Result<void> Monitor::State::check_room_for_queue(Ino directory) {
  constexpr uint64_t kRoomOnHeadsMin = 8 * kQueueRoomBytes;
  constexpr int64_t kAskForRoomAgainMs = 5000;
  const HeadList heads = replica.status();
  const bool is_short = heads.table_bytes != 0 && heads.room_bytes < kRoomOnHeadsMin;
  if (!is_short && check_room_for(At{directory})) return {};
  return no_lease("the heads have no room for queued changes", kAskForRoomAgainMs);
}

bool Monitor::State::has_allowance(MountId mount) {
  Rows rows(table);
  return std::ranges::any_of(machine.leases().of_mount(mount), &TreeLease::has_allowance) &&
         session_of(rows, mount, asker).ok();
}

// Most refusals cost no log entry. The operation finds all other errors.
void Monitor::State::on(const Envelope& envelope, const TakeLease& request) {
  constexpr int64_t kOthersLeaseMs = 5000;
  Rows rows(table);
  const Result<std::vector<CachedName>> way = way_to(rows, request.ino);
  if (!way) return refuse(envelope, way.error());
  const Duration blocked = reign->recalls.blocked_for(request.ino, *way, request.kind);
  if (blocked > Duration::zero()) {
    return refuse(envelope,
                  no_lease("other clients work there", blocked / std::chrono::milliseconds(1) + 1));
  }
  if (machine.leases().excludes(request.as.holder.mount, request.kind, request.ino, *way)) {
    return refuse(envelope, no_lease("another mount has a lease there", kOthersLeaseMs));
  }
  const Result<void> room = request.queues ? check_room_for_queue(request.ino) : Result<void>();
  room ? change(envelope) : refuse(envelope, room.error());
}

void Monitor::State::on(const Envelope& envelope, const MakeInode& request) {
  if (request.lease == LeaseKind::none) return change(envelope);
  Rows rows(table);
  Result<std::vector<CachedName>> way = way_to(rows, request.at.in);
  if (way) way->push_back({request.at.in});
  MakeInode granted = request;
  if (!way || reign->recalls.blocked_for(0, *way, request.lease) > Duration::zero()) {
    granted.lease = LeaseKind::none;
  } else if (request.lease == LeaseKind::write && !check_room_for_queue(request.at.in)) {
    granted.lease = LeaseKind::read;
  }
  if (granted.lease == request.lease) return change(envelope);
  change_with(envelope, Type::MakeInode, encode(granted));
}

void Monitor::State::on(const Envelope& envelope, const SetFileLock& request) {
  if (!request.claims ||
      reign->recalls.blocked_for(request.ino, {}, LeaseKind::locks) == Duration::zero()) {
    return change(envelope);
  }
  SetFileLock plain = request;
  plain.claims = false;
  change_with(envelope, Type::SetFileLock, encode(plain));
}

Result<LeaseList> Monitor::State::list_leases(Rows& rows, const ListLeases& request,
                                              const Requester& who) const {
  return dfs::list_leases(rows, machine.leases(), request, who);
}

}  // namespace dfs
