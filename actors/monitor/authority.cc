#include "actors/monitor/authority.h"

#include "actors/accounts/machine/operations.h"
#include "actors/monitor/access.h"
#include "actors/monitor/tree/anchors.h"
#include "messages/cluster/examination.h"
#include "messages/crypto/fence_proof.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr size_t kAnchoredSessionsMax = 4096;

bool is_denial(Code code) {
  return code == Code::denied || code == Code::login_needed;
}

std::string cause_of(const Error& error, const char* name) {
  const auto found = error.cause.find(name);
  return found == error.cause.end() ? std::string() : found->second;
}

// By who it is in the cluster, without a ticket.
bool is_entitled(Access access, const Envelope& envelope) {
  switch (access) {
    case Access::cluster:
    case Access::cluster_or_admins:
      return is_of_cluster(envelope);
    case Access::heads:
    case Access::heads_or_admins:
    case Access::heads_or_users:
      return is_of_head(envelope);
    case Access::nodes:
      return envelope.header.from.starts_with("storage/");
    default:
      return false;
  }
}

}  // namespace

bool Authority::is_let_in(const Envelope& envelope, const OperationRow& row) {
  asker_ = superuser();
  asker_is_cluster_ = true;
  if (!authenticates()) return true;
  const Result<void> judged = judge_asker(envelope, row);
  if (judged) return true;
  head_.service.refuse(envelope, judged.error());
  return false;
}

// Without a leader, a head soon believes no ticket. But an administrator must still see the
// machines. No log-in can end while no head leads, unless only this head is cut off.
Result<Requester> Authority::judge_ticket(const Envelope& envelope) {
  Result<Requester> who = ticket_checker_.judge(envelope);
  const Type type = envelope.header.type;
  const bool shows_machines =
      type == GetStatus::kType || type == ListHeads::kType || type == GetMachineLog::kType;
  if (who.code() != Code::unavailable || !shows_machines || head_.replica.status().leader != 0)
    return who;
  Rows rows(users_);
  Result<TicketKeys> stored = lock::ticket_keys(rows);
  if (!stored) return who;
  Result<Requester> known = ticket_checker_.judge_unheard(envelope, std::move(*stored));
  if (known) return known;
  return who;  // another head may know a newer key
}

Result<void> Authority::judge_anchor(const Requester& who) {
  const LogIndex applied = head_.replica.applied();
  if (anchored_at_ != applied || anchored_.size() >= kAnchoredSessionsMax) anchored_.clear();
  anchored_at_ = applied;
  if (anchored_.contains(who.session)) return {};
  if (!head_.service.leading && !head_.replica.staleness()) return head_.service.not_serving();
  DFS_CHECK(check_anchor(head_.table, who.session, who.below));
  anchored_.insert(who.session);
  return {};
}

Result<void> Authority::judge_asker(const Envelope& envelope, const OperationRow& row) {
  if (row.access == Access::everybody) return {};
  if (envelope.header.ticket.empty() && is_entitled(row.access, envelope)) return {};
  if (row.access == Access::cluster || row.access == Access::nodes || row.access == Access::heads) {
    return Error{Code::denied,
                 "only storage nodes and heads ask this of each other",
                 {{"reason", reason::kRole}}};
  }
  auto who = judge_ticket(envelope);
  if (!who) return who.error();
  if (who->below.size() > 1) DFS_CHECK(judge_anchor(*who));
  asker_ = std::move(*who);
  asker_is_cluster_ = false;
  if (row.access == Access::users || row.access == Access::heads_or_users) return {};
  Requester judged = asker_;
  if (row.access == Access::admins_anywhere) judged.below.clear();
  return check_administrator(judged, row.has(kQuestion));
}

// Nobody's retry is another's: who they are is a part of how a request is known again.
void Authority::stamp(Command& command) const {
  if (!authenticates() || asker_is_cluster_) {
    if (command.type != Type::ControlTask) return;
    // Of the others only those of users depend on the rules.
    Requester administrator = superuser();
    administrator.rules = kRulesNow;
    command.requester = encode(administrator);
    return;
  }
  if (!command.client.empty()) command.client += "#" + std::to_string(asker_.uid);
  command.requester = encode(asker_);
}

bool Authority::has_fence(const Envelope& envelope, const std::string& path, uint64_t fence,
                          const Blob& proof, bool subtree) {
  if (!authenticates() || asker_is_cluster_) return true;
  const FenceClaim claim{path, subtree, fence, asker_.user};
  const auto shown = check_fence_proof(head_.settings.fence_key, claim, proof);
  if (!shown) head_.service.refuse(envelope, shown.error());
  return shown.ok();
}

void Authority::refused(const Envelope& request, const Error& error) {
  if (!authenticates() || !is_denial(error.code)) return;
  ++denied_;
  if (!head_.service.serving() || head_.stopping) return;
  const auto who = ticket_checker_.judge(request);
  Denial denial;
  if (who) denial.user = who->user;
  denial.from = request.header.from;
  if (!request.header.client.empty()) denial.from = request.header.client + " via " + denial.from;
  denial.request = static_cast<uint32_t>(request.header.type);
  denial.reason = cause_of(error, "reason");
  denial.path = cause_of(error, "path");
  reign_->denials.add(std::move(denial));
}

}  // namespace dfs
