#include "actors/monitor/mounts/callers.h"

#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/mounts/late_changes.h"
#include "actors/monitor/mounts/mount_sessions.h"
#include "actors/monitor/rows/lease_guard.h"
#include "messages/crypto/hashes.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

// Empty if the session has ended, belongs to another ticket, or has no key.
Result<std::string> proof_of(Rows& rows, const Requester& who, const OpenPermit& permit) {
  const Result<MountRow> session = session_of(rows, permit.mount, who);
  if (session.code() == Code::fenced || session.code() == Code::denied) return std::string();
  if (!session) return session.error();
  if (session->permit_key.bytes.empty()) return std::string();
  std::string claim;
  for (const uint64_t number : {permit.ino, uint64_t{permit.rights}, uint64_t{who.uid}}) {
    append_u64(claim, number);
  }
  return hmac_sha256(session->permit_key.bytes, claim).substr(0, kPermitProofBytes);
}

Result<bool> leads_elsewhere(Rows& rows, const Requester& who, const CachedName& cached) {
  DFS_VALUE(const auto entry, rows.get<EntryRow>(keys::entry(cached.directory, cached.name)));
  if (entry && entry->ino == cached.ino) return false;
  // The answer must not tell which names a closed directory has.
  const Result<Located> directory = locate(rows, At{cached.directory}, who);
  if (directory) return may(who, directory->inode, kMaySearch);
  return is_stale(directory.error());
}

Result<void> check_cached(Rows& rows, const Requester& who, const std::vector<CachedName>& names) {
  std::string positions;
  for (size_t i = 0; i < names.size(); ++i) {
    DFS_VALUE(const bool elsewhere, leads_elsewhere(rows, who, names[i]));
    if (elsewhere) positions += (positions.empty() ? "" : " ") + std::to_string(i);
  }
  if (positions.empty()) return {};
  return Error{Code::conflict,
               "a name that the mount has cached leads elsewhere now; look it up again",
               {{"reason", reason::kNames}, {"names", positions}}};
}

Error claim_refused(const Caller& caller, const Claim& claim, const InodeRow& inode) {
  const bool lacks_rights =
      claim.deed == Deed::use || claim.deed == Deed::touch ||
      (claim.deed == Deed::take && !is_entitled(caller, claim, inode, nullptr));
  return Error{Code::denied,
               "the present rights of inode " + std::to_string(claim.ino) + " forbid this to uid " +
                   std::to_string(caller.uid),
               {{"reason", reason::kClaim},
                {"ino", std::to_string(claim.ino)},
                {"owner", std::to_string(inode.uid)},
                {"group", std::to_string(inode.gid)},
                {"mode", std::to_string(inode.mode)},
                {"list", inode.acl.empty() ? "no" : "yes"},
                {"right", lacks_rights ? "access" : "owner"}}};
}

// The operation reports an inode that is gone, or beyond the ticket.
Result<void> check_claim(Rows& rows, const Requester& who, const Caller& caller,
                         const Claim& claim) {
  DFS_VALUE(const auto inode, rows.get<InodeRow>(keys::inode(claim.ino)));
  if (!inode) return {};
  std::optional<InodeRow> named;
  if (claim.deed == Deed::take && (inode->mode & kSticky) != 0) {
    DFS_VALUE(const auto entry, rows.get<EntryRow>(keys::entry(claim.ino, claim.name)));
    if (entry) {
      DFS_VALUE(named, rows.get<InodeRow>(keys::inode(entry->ino)));
    }
  }
  const InodeRights of_named(named ? *named : *inode);
  if (is_entitled(caller, claim, *inode, named ? &of_named : nullptr)) return {};
  if (!locate(rows, At{claim.ino}, who)) return {};
  return claim_refused(caller, claim, *inode);
}

// The call may have begun below a closed directory. The mount finds that out as for an old name.
Result<void> check_claimed_way(Rows& rows, const Requester& who, const Caller& caller) {
  Result<void> first;
  std::string positions;
  for (size_t i = 0; i < caller.cached.size(); ++i) {
    const Claim search{Deed::use, caller.cached[i].directory, kMaySearch};
    Result<void> checked = check_claim(rows, who, caller, search);
    if (checked) continue;
    if (checked.code() != Code::denied) return checked;
    positions += (positions.empty() ? "" : " ") + std::to_string(i);
    if (first) first = std::move(checked);
  }
  if (!first) first.error().cause["names"] = positions;
  return first;
}

// The heads check all other callers by themselves.
Result<void> check_claims(Rows& rows, const Requester& who, const Caller& caller) {
  if (!caller.named || !who.admin) return {};
  for (const Claim& claim : caller.claims) DFS_CHECK(check_claim(rows, who, caller, claim));
  return caller.claims_way ? check_claimed_way(rows, who, caller) : Result<void>();
}

}  // namespace

Result<void> admit_holder(Rows& rows, const Requester& who, const LeaseHolder& holder) {
  LeaseGuard* const guard = LeaseGuard::of(rows);
  if (guard == nullptr || holder.mount == 0) return {};
  const Result<MountRow> session = session_of(rows, holder.mount, who);
  if (session) guard->spare(holder);
  const bool is_foreign = session.code() == Code::fenced || session.code() == Code::denied;
  return session || is_foreign ? Result<void>() : session.error();
}

Result<Requester> admit(Rows& rows, Requester who, const Caller& caller) {
  DFS_CHECK(admit_holder(rows, who, caller.holder));
  DFS_VALUE(who, acting(std::move(who), caller));
  DFS_CHECK(check_cached(rows, who, caller.cached));
  DFS_CHECK(check_claims(rows, who, caller));
  if (caller.checked && who.uid != kAdminUid) who.admin = false;
  const OpenPermit& permit = caller.permit;
  if (permit.mount == 0) return who;
  DFS_VALUE(const std::string proof, proof_of(rows, who, permit));
  if (proof.empty() || !same_secret(proof, permit.proof.bytes)) return who;
  who.open_ino = permit.ino;
  who.open_rights = permit.rights;
  return who;
}

Result<void> act_for(VersionedRows& rows, const Caller& caller) {
  // A batch admits the origins of its changes itself.
  if (!rows.has_steps()) DFS_CHECK(admit_origin(rows, caller.origin, caller.holder.mount));
  std::optional<Caller> former;  // as heads of that level read it
  if (!rows.knows_open_files()) {
    former = {caller.named, caller.uid, caller.gid, caller.groups};
  } else if (rows.level() < kServersLevel) {
    former = caller;
    former->claims.clear();
    former->claims_way = false;
  }
  Result<Requester> who = admit(rows, rows.requester(), former ? *former : caller);
  // The kernel would repeat the call as a new change, for the file that has the name now.
  if (!who && who.error().has_reason(reason::kNames) && rows.late_origin() != nullptr) {
    return because(
        reason::kLate,
        Error{Code::conflict, "this mount was cut off, and the path leads elsewhere now"});
  }
  DFS_CHECK(who);
  rows.act_as(std::move(*who));
  return {};
}

Result<OpenPermit> make_permit(Rows& rows, const Requester& who, MountId mount, Ino ino,
                               uint32_t rights) {
  if (mount == 0 || (who.admin && who.below.empty())) return OpenPermit();
  OpenPermit permit{mount, ino, rights};
  DFS_VALUE(permit.proof.bytes, proof_of(rows, who, permit));
  return permit.proof.bytes.empty() ? OpenPermit() : permit;
}

// The session keeps it, so permits outlive a change of the cluster's key.
Result<Blob> make_permit_key(Rows& rows, MountId mount) {
  DFS_VALUE(const ClusterRow cluster, rows.require<ClusterRow>(keys::cluster()));
  if (cluster.grant_key.bytes.empty()) return Blob();
  return Blob{hmac_sha256(cluster.grant_key.bytes, "zdfs permits " + std::to_string(mount))};
}

}  // namespace dfs
