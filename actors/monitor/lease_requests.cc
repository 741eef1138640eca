#include "actors/monitor/lease_requests.h"

#include "actors/monitor/mounts/lease_changes.h"
#include "actors/monitor/mounts/mount_sessions.h"
#include "actors/monitor/mounts/operations.h"

namespace dfs {

void LeaseRequests::on(const Envelope& envelope, const RenewMount& request) {
  reign_->mounts.renew(envelope, request, authority_.asker());
}

// If the nodes take no pack, the heads keep the bytes of a queue. So they need the room for it.
Result<void> LeaseRequests::check_room_for_queue(Ino directory) {
  constexpr uint64_t kRoomOnHeadsMin = 8 * kQueueRoomBytes;
  constexpr int64_t kAskForRoomAgainMs = 5000;
  const HeadList heads = head_.replica.status();
  const bool is_short = heads.table_bytes != 0 && heads.room_bytes < kRoomOnHeadsMin;
  if (!is_short && commits_.check_room_for(At{directory})) return {};
  return no_lease("the heads have no room for queued changes", kAskForRoomAgainMs);
}

// Most refusals cost no log entry. The operation finds all other errors.
void LeaseRequests::on(const Envelope& envelope, const TakeLease& request) {
  constexpr int64_t kOthersLeaseMs = 5000;
  Rows rows(head_.table);
  const Result<std::vector<CachedName>> way = way_to(rows, request.ino);
  if (!way) return head_.service.refuse(envelope, way.error());
  const Duration blocked = reign_->recalls.blocked_for(request.ino, *way, request.kind);
  if (blocked > Duration::zero()) {
    return head_.service.refuse(
        envelope, no_lease("other clients work there", blocked / std::chrono::milliseconds(1) + 1));
  }
  if (leases_.excludes(request.as.holder.mount, request.kind, request.ino, *way)) {
    return head_.service.refuse(envelope,
                                no_lease("another mount has a lease there", kOthersLeaseMs));
  }
  const Result<void> room = request.queues ? check_room_for_queue(request.ino) : Result<void>();
  room ? head_.service.change(envelope) : head_.service.refuse(envelope, room.error());
}

void LeaseRequests::on(const Envelope& envelope, const MakeInode& request) {
  if (request.lease == LeaseKind::none) return head_.service.change(envelope);
  Rows rows(head_.table);
  Result<std::vector<CachedName>> way = way_to(rows, request.at.in);
  if (way) way->push_back({request.at.in});
  MakeInode granted = request;
  if (!way || reign_->recalls.blocked_for(0, *way, request.lease) > Duration::zero()) {
    granted.lease = LeaseKind::none;
  } else if (request.lease == LeaseKind::write && !check_room_for_queue(request.at.in)) {
    granted.lease = LeaseKind::read;
  }
  if (granted.lease == request.lease) return head_.service.change(envelope);
  head_.service.change_with(envelope, Type::MakeInode, encode(granted));
}

void LeaseRequests::on(const Envelope& envelope, const SetFileLock& request) {
  if (!request.claims ||
      reign_->recalls.blocked_for(request.ino, {}, LeaseKind::locks) == Duration::zero()) {
    return head_.service.change(envelope);
  }
  SetFileLock plain = request;
  plain.claims = false;
  head_.service.change_with(envelope, Type::SetFileLock, encode(plain));
}

Result<LeaseList> LeaseRequests::list_leases(Rows& rows, const ListLeases& request,
                                             const Requester& who) const {
  return dfs::list_leases(rows, leases_, request, who);
}

}  // namespace dfs
