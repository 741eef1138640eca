#include "actors/monitor/leader/mount_leases.h"

#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/rows/commands.h"

namespace dfs {

void MountLeases::stop() {
  timer_.cancel();
  sweep_.stop();
}

Result<RenewMountReply> MountLeases::renew(Rows& rows, const RenewMount& request,
                                           const Requester& who) {
  DFS_VALUE(RenewMountReply reply, news_for(rows, request, who));
  leases_.renew(request.mount);
  reply.lease_ms = static_cast<uint32_t>(head_.settings.mount_lease / std::chrono::milliseconds(1));
  return reply;
}

void MountLeases::applied(const Command& command) {
  if (command.type == Type::OpenMount) leases_.renew(command.index);
  if (command.type == Type::OpenMount || command.type == Type::CloseMount) sweep();
}

void MountLeases::tick() {
  timer_.set(head_.settings.mount_lease / kLeaseTicks, [this] { tick(); });
  leases_.tick();
  sweep();
  if (!leases_.complete()) return;
  const auto sessions = Rows(head_.table).first_keys(std::string(1, keys::kMount), kMountsMax);
  if (!sessions) return;
  for (const std::string& key : *sessions) {
    const MountId mount = read_u64(key, 1);
    if (leases_.holds(mount)) continue;
    head_.service.propose(ExpireMount{mount}, [this](const Result<Outcome>& outcome) {
      if (!outcome) head_.command_failed("ExpireMount", outcome.error());
    });
  }
}

void MountLeases::sweep() {
  if (!head_.works() || sweep_.running()) return;
  if (any_row(head_.table, keys::kUnindexed)) return sweep_.propose(IndexNames());
  if (any_row(head_.table, keys::kEndedMount)) return sweep_.propose(ClearMounts());
  if (any_row(head_.table, keys::kDeadIndex)) sweep_.propose(ReleaseIndexes());
}

}  // namespace dfs
