#include <algorithm>
#include <cstdlib>
#include <iterator>
#include <string_view>

#include "actors/accounts/machine/operations.h"
#include "actors/lock/lock_state.h"

namespace dfs {

namespace {

// Requests to the monitor have numbers without this bit: clients count from 1.
constexpr uint64_t kOfLock = uint64_t{1} << 63;

// Any head answers these, in its own way; all else is the leader's.
bool is_for_any_head(Type type) {
  return type == Type::ListHeads || type == Type::Ping;
}

// A head, a storage node or an agent: the broker passes these addresses on only from whoever proved
// to be that. One that has not joined yet has no number.
bool is_of_cluster(const std::string& from) {
  constexpr std::string_view kKinds[] = {"monitor/", "lock/", "head/", "storage/", "agent/"};
  return std::any_of(std::begin(kKinds), std::end(kKinds),
                     [&](std::string_view kind) { return from.starts_with(kind); });
}

}  // namespace

std::string source_of(const Header& header) {
  return header.source.empty() ? header.from : header.source;
}

void Lock::State::receive(Envelope& envelope) {
  const Type type = envelope.header.type;
  // An error is somebody's answer; answering it could go on for ever.
  if (type == Type::Error) return;
  if (stopping) {
    return refuse(envelope, Error{Code::stopping, "the lock actor is shutting down; ask again"});
  }
  if (!serving() && !is_for_any_head(type)) return refuse(envelope, not_serving());
  const Result<void> understood =
      dispatch<ListHeads, TransferLead, Ping, ReadEvents, GetTicketKeys, AddUser, ChangeUser,
               RemoveUser, ListUsers, SetSignUp, SignUp, LogIn, RenewTicket, LogOut, ChangePassword,
               AddServiceToken, ListSessions, EndSession, AcquireLock, AwaitLock, RenewLocks,
               ReleaseLock, BreakLock, ListLocks, RotateTicketKey, GetUserNames, AddAccessKey,
               OpenAccessKey, AddShare, ListShares, OpenShare, GetSignUp, ResetPassword,
               GetFormerUids, NoteCertificate, GetHeadsTime, IssueTemporaryKey, OpenBucket,
               ReadTargetEvents, HoldTarget, ChangeGroup, ListGroups, BeginOidcLogIn,
               FinishOidcLogIn, ExportPeople, ImportPeople>(*this, envelope);
  if (!understood) refuse(envelope, understood.error());
}

// What is for the cluster itself, and for administrators who look at the same.
bool Lock::State::refused_outsider(const Envelope& envelope) {
  if (is_of_cluster(envelope.header.from)) return false;
  if (!serving()) {
    refuse(envelope, not_serving());
    return true;
  }
  const auto admin = admin_of(envelope);
  if (!admin) refuse(envelope, admin.error());
  return !admin;
}

void Lock::State::stamp(Command& command) const {
  if (command.request != 0) command.request ^= kOfLock;
}

void Lock::State::on(const Envelope& envelope, const ListHeads& request) {
  if (refused_outsider(envelope)) return;
  if (!request.stale && !serving()) return refuse(envelope, not_serving());
  answer_with(envelope, Result<HeadList>(replica.status()));
}

void Lock::State::on(const Envelope& envelope, const TransferLead& request) {
  if (auto admin = admin_of(envelope); !admin) return refuse(envelope, admin.error());
  replica.transfer(request, [this, origin = origin_of(envelope)](const Result<MemberId>& leader) {
    if (!leader) return refuse(origin, leader.error());
    answer_with(origin, Result<TransferLeadReply>(TransferLeadReply{*leader}));
  });
}

void Lock::State::on(const Envelope& envelope, const Ping& request) {
  answer_with(envelope, Result<Pong>(Pong{request.nonce, bus.address()}));
}

void Lock::State::on(const Envelope& envelope, const GetHeadsTime&) {
  const int64_t now_ms = replica.time_ms();
  const bool steps = std::abs(bus.wall_ms() - now_ms) > kClockSkewMs ||
                     replica.latest_ms() - now_ms > kClockSkewMs;
  answer_with(envelope, Result<HeadsTime>(HeadsTime{now_ms, steps || replica.doubts_time()}));
}

void Lock::State::on(const Envelope& envelope, const NoteCertificate& request) {
  endings.note_certificate(source_of(envelope.header), request, bus.now());
  answer_with(envelope, Result<CertificateNoted>(CertificateNoted()));
}

void Lock::State::on(const Envelope& envelope, const ReadEvents& request) {
  if (auto admin = admin_of(envelope); !admin) return refuse(envelope, admin.error());
  ReadEvents current = request;
  current.stale = false;
  read(envelope, current, [this](Rows& rows, const ReadEvents& asked) {
    return read_events(rows, machine.number_of(replica.applied()), asked, lock::kActor);
  });
}

// Keys are no secret, but who was revoked is nobody's business. The monitors ask when they start.
void Lock::State::on(const Envelope& envelope, const GetTicketKeys& request) {
  if (refused_outsider(envelope)) return;
  read(envelope, request, [](Rows& rows, const GetTicketKeys&) { return lock::ticket_keys(rows); });
}

}  // namespace dfs
