#include "actors/monitor/mounts/callers.h"

#include "actors/monitor/mounts/inode_paths.h"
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
  const Caller plain{caller.named, caller.uid, caller.gid, caller.groups};
  DFS_VALUE(Requester who, admit(rows, rows.requester(), rows.knows_open_files() ? caller : plain));
  rows.act_as(std::move(who));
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
