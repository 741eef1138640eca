#include "actors/monitor/recovery_guard.h"

#include <algorithm>

#include "actors/archive/marks.h"
#include "messages/doors/named_policies.h"
#include "messages/doors/prolonged.h"

namespace dfs {

namespace {

// Those who only log in can still look at an old copy.
bool changes_users_or_locks(Type type) {
  constexpr Type kLooking[] = {Type::Ping,          Type::ListHeads,      Type::GetTicketKeys,
                               Type::LogIn,         Type::RenewTicket,    Type::ListUsers,
                               Type::ListLocks,     Type::GetUserNames,   Type::ListSessions,
                               Type::ReadEvents,    Type::GetSignUp,      Type::ListShares,
                               Type::OpenAccessKey, Type::GetHeadsTime,   Type::NoteCertificate,
                               Type::GetFormerUids, Type::OpenBucket,     Type::IssueTemporaryKey,
                               Type::ListGroups,    Type::BeginOidcLogIn, Type::FinishOidcLogIn,
                               Type::ExportPeople,  Type::AssumeWebRole,  ProlongTicket::kType,
                               ListPolicies::kType, ListHolders::kType,   GetHeldPolicies::kType};
  return !std::ranges::contains(kLooking, type);
}

}  // namespace

uint64_t RecoveryGuard::incarnation() const {
  return std::max(identity_.incarnation, head_.cluster.incarnation());
}

void RecoveryGuard::heard(const HeadsMark& mark) {
  const bool is_restored = mark.restored && mark.incarnation > incarnation();
  const bool has_grown = mark.incarnation == incarnation() && head_.replica.is_alone() &&
                         mark.last_voter > head_.replica.members().last_id &&
                         head_.replica.leading();
  if (superseded_ || (!is_restored && !has_grown)) return;
  if (mark.cluster != identity_.cluster || head_.cluster.recovery() == Recovery::rebuild) return;
  if (head_.cluster.map().cluster.empty()) return;  // its first entry may begin a rebuild
  if (!archive::is_proven(key_of_archive(head_.settings.archive.secret), mark)) return;
  is_restored ? supersede(mark.incarnation) : head_.replica.give_up_table(kWasAlone, 0);
}

bool RecoveryGuard::is_left_behind_by(const HeadsMark& mark) {
  heard(mark);
  return mark.cluster == identity_.cluster && head_.replica.has_given_up();
}

void RecoveryGuard::retire(uint64_t present) {
  if (present > incarnation()) {
    if (!superseded_) supersede(present);
  } else if (head_.replica.is_alone()) {
    head_.replica.give_up_table(kWasAlone, 0);
  }
}

// A head from before a restore must not even answer reads. It steps back from the brokers.
void RecoveryGuard::supersede(uint64_t present) {
  superseded_ = true;
  step_back_();
  head_.bus.log(Level::error,
                "the cluster was restored without this head; when it has rescued its files, stop "
                "it, and empty its directory before it joins anew",
                {{"own_incarnation", incarnation()}, {"incarnation", present}});
  head_.replica.give_up_table("the cluster was restored without it", present);
}

// The answer gets the incarnation of this head through reply_to().
bool RecoveryGuard::is_of_own_incarnation(Envelope& envelope) {
  const uint64_t seen = std::exchange(envelope.header.incarnation, incarnation());
  if (!superseded_ && seen <= incarnation()) return true;
  head_.service.refuse(
      envelope, {Code::unavailable,
                 "this head is from before the restore of its cluster; ask another, and empty "
                 "its directory"});
  return false;
}

std::string RecoveryGuard::recovery_text() const {
  if (head_.cluster.recovery() == Recovery::outdated ||
      (reign_->archiving && reign_->archiving->is_outdated())) {
    return "the heads run on an old copy of their data: the storage nodes know later changes. Stop "
           "all heads, start one with: dfsd head --restore " +
           identity_.cluster + ", and run: dfsctl restore-heads";
  }
  if (head_.cluster.recovery() == Recovery::restore) {
    return "the heads are being restored; run dfsctl restore-heads to finish";
  }
  if (!head_.cluster.rebuilding()) return {};
  return "the cluster is being rebuilt from its storage nodes; run dfsctl rebuild when all of them "
         "are up";
}

Error RecoveryGuard::recovery_refusal() const {
  // A leader that was deposed looks like an old copy, until the log says which it is.
  if (head_.cluster.recovery() == Recovery::none) {
    return {Code::unavailable, "the storage nodes know a later leader than this head; ask again"};
  }
  if (head_.cluster.recovery() != Recovery::rebuild) return {Code::denied, recovery_text()};
  return {Code::denied,
          "the cluster is being rebuilt from its storage nodes and cannot be changed "
          "yet; run dfsctl rebuild"};
}

// A cluster that does not know yet what it has must not change files, nodes or groups.
bool RecoveryGuard::is_refused_for_rebuild(const Envelope& envelope) {
  if (!head_.cluster.rebuilding()) return is_refused_as_doubtful(envelope);
  head_.service.refuse(envelope, recovery_refusal());
  return true;
}

bool RecoveryGuard::is_refused_for_old_copy(const Envelope& envelope) {
  return reign_->archiving && changes_users_or_locks(envelope.header.type) &&
         is_refused_as_doubtful(envelope);
}

// The only head of a server cannot see that it comes from a snapshot. Other heads need an election
// before they call it.
void RecoveryGuard::begin() {
  const MonitorSettings& settings = head_.settings;
  if (settings.grows && !settings.found && settings.restore.empty())
    listens_until_ = head_.bus.now() + settings.replica.election_max * 3 / 2;
}

bool RecoveryGuard::is_refused_after_start(const Envelope& envelope) {
  if (head_.bus.now() >= listens_until_ || !head_.replica.is_alone()) return false;
  head_.service.refuse(envelope,
                       {Code::unavailable,
                        "this head has just started, and listens for other heads; ask again",
                        {},
                        100});
  return true;
}

// The data of this leader is an old copy, or no node has said yet that it is not.
bool RecoveryGuard::is_refused_as_doubtful(const Envelope& envelope) {
  if (reign_->archiving->is_outdated()) {
    head_.service.refuse(envelope, recovery_refusal());
  } else if (reign_->archiving->awaits_nodes()) {
    head_.service.refuse(
        envelope, {Code::unavailable, "this head waits for a storage node; ask again", {}, 20});
  } else {
    return false;
  }
  return true;
}

}  // namespace dfs
