#include "actors/monitor/leader/mount_leases.h"

#include "actors/monitor/mounts/mount_sessions.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/rows/commands.h"

namespace dfs {

namespace {

constexpr Duration kRenewalWaitMax = std::chrono::seconds(3);

uint32_t whole_ms(Duration time) {
  return static_cast<uint32_t>(time / std::chrono::milliseconds(1));
}

// A holder may know the directories on the way to its leases, as far as its ticket reaches.
bool is_on_way(const TreeLeases::Found& leases, Ino directory, const Requester& who) {
  return std::ranges::any_of(leases, [&](const TreeLease* lease) {
    const auto step = std::ranges::find(lease->way, directory, &CachedName::directory);
    return step != lease->way.end() &&
           is_within(path_of_way({lease->way.begin(), step}), who.below);
  });
}

}  // namespace

void MountLeases::refuse_waiting(const Error& error) {
  for (const auto& [mount, waiting] : std::exchange(waiting_, {})) {
    head_.service.refuse(waiting.renewal.envelope, error);
  }
}

void MountLeases::renew(const Envelope& envelope, const RenewMount& request, const Requester& who) {
  recall_allowances_without_room(request.mount);
  Renewal renewal{origin_of(envelope), request, who, head_.bus.now(), head_.bus.now()};
  if (request.wait_ms == 0) return answer(renewal);
  take(std::move(renewal));
}

void MountLeases::recall_allowances_without_room(MountId mount) {
  std::vector<LeaseConflict> short_of_room;
  for (const TreeLease* lease : recalls_.leases().of_mount(mount)) {
    if (!lease->has_allowance() || check_queue_(lease->ino)) continue;
    short_of_room.push_back({mount, lease->ino, true, true, lease->ino});
  }
  if (!short_of_room.empty()) recalls_.recall(short_of_room);
}

void MountLeases::take(Renewal renewal) {
  const MountId mount = renewal.request.mount;
  Rows rows(head_.table);
  if (!session_of(rows, mount, renewal.who) || recalls_.has_untold(mount)) return answer(renewal);
  leases_.renew(mount);  // it must not end while the renewal waits
  answer_renewal(mount);
  WaitingRenewal& waiting = waiting_.try_emplace(mount, head_.bus).first->second;
  const Duration wait = std::chrono::milliseconds(renewal.request.wait_ms);
  waiting.renewal = std::move(renewal);
  waiting.timer.set(std::min(wait, kRenewalWaitMax), [this, mount] { end_wait(mount); });
}

// No recall has come meanwhile, so the leases count from now. A wait that a recall ends renews
// nothing: a frozen mount must count as silent when the recall is due.
void MountLeases::end_wait(MountId mount) {
  waiting_.at(mount).renewal.renewed = head_.bus.now();
  answer_renewal(mount);
}

void MountLeases::answer_renewal(MountId mount) {
  if (const auto waiting = waiting_.extract(mount)) answer(waiting.mapped().renewal);
}

void MountLeases::answer(const Renewal& renewal) {
  head_.service.read(
      renewal.envelope, renewal.request,
      [this, renewal](Rows& rows, const RenewMount&) { return news_of(rows, renewal); });
}

Result<RenewMountReply> MountLeases::news_of(Rows& rows, const Renewal& renewal) {
  const RenewMount& request = renewal.request;
  DFS_VALUE(RenewMountReply reply, news_for(rows, request, renewal.who));
  if (expiring_.contains(request.mount)) {
    return Error{Code::busy, "the session of this mount ends just now", {}, 10};
  }
  leases_.renew(request.mount);
  recalls_.heard(request.mount, renewal.renewed);
  reply.leases = recalls_.tell(request.mount);
  const TreeLeases::Found held = recalls_.leases().of_mount(request.mount);
  for (const Ino directory : request.above) {
    if (!is_on_way(held, directory, renewal.who)) continue;
    DFS_VALUE(const InodeRow inode, rows.require<InodeRow>(keys::inode(directory)));
    DFS_VALUE(reply.above.emplace_back(), full_info_of(rows, directory, inode));
  }
  for (const GetRoom& asked : request.room) {
    const Result<Requester> who = acting(renewal.who, asked.as);
    const Result<RoomReply> room = who ? ask_room_(rows, asked, *who) : who.error();
    if (room) reply.room.push_back(*room);
  }
  reply.lease_ms = whole_ms(head_.settings.mount_lease);
  reply.waited_ms = whole_ms(head_.bus.now() - renewal.arrived);
  reply.renewed_ms = whole_ms(renewal.renewed - renewal.arrived);
  reply.level = head_.cluster.level();
  reply.index = head_.replica.applied();
  reply.time_ms = head_.replica.time_ms();
  reply.who = renewal.who;
  return reply;
}

void MountLeases::applied(const Command& command) {
  if (command.type == Type::OpenMount) leases_.renew(command.index);
}

void MountLeases::tick() {
  timer_.set(head_.settings.mount_lease / kLeaseTicks, [this] { tick(); });
  leases_.tick();
  recalls_.tidy();
  if (!leases_.complete()) return;
  const auto sessions = Rows(head_.table).first_keys(std::string(1, keys::kMount), kMountsMax);
  if (!sessions) return;
  for (const std::string& key : *sessions) {
    const MountId mount = read_u64(key, 1);
    if (leases_.holds(mount) || !expiring_.insert(mount).second) continue;
    head_.service.propose(ExpireMount{mount}, [this, mount](const Result<Outcome>& outcome) {
      expiring_.erase(mount);
      if (!outcome) head_.command_failed("ExpireMount", outcome.error());
    });
  }
}

}  // namespace dfs
