// The requests of mounts that ask for a lease. The leader takes the wish out where it has just
// recalled one, because only its memory knows that.
#include "actors/monitor/monitor_state.h"
#include "actors/monitor/mounts/lease_changes.h"
#include "actors/monitor/mounts/operations.h"

namespace dfs {

void Monitor::State::on(const Envelope& envelope, const RenewMount& request) {
  reign->mounts.renew(envelope, request, asker);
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
  change(envelope);
}

void Monitor::State::on(const Envelope& envelope, const MakeInode& request) {
  if (request.lease == LeaseKind::none) return change(envelope);
  Rows rows(table);
  Result<std::vector<CachedName>> way = way_to(rows, request.at.in);
  if (way) way->push_back({request.at.in});
  if (way && reign->recalls.blocked_for(0, *way, request.lease) == Duration::zero()) {
    return change(envelope);
  }
  MakeInode plain = request;
  plain.lease = LeaseKind::none;
  change_with(envelope, Type::MakeInode, encode(plain));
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
