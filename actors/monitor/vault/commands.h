// The commands of the vault. Only the log has them.
#pragma once

#include <string>
#include <vector>

#include "actors/monitor/rows/commands.h"
#include "actors/monitor/rows/vault_rows.h"

namespace dfs {

// A checked AddVault. Times of 0 stay as they are.
struct KeepVault {
  VaultSettingsRow settings = {};
  bool history = false;
  DFS_MESSAGE(KeepVault, settings, history)
};

// Erases rows of a vault that was removed. Answered by Pruned.
struct ClearVault {
  uint32_t limit = 1024;
  DFS_MESSAGE(ClearVault, limit)
};

// Each of the next commands names the vault by its token, and is refused for any other.

// What the bucket has said about the claim of this cluster.
struct NoteWriter {
  uint64_t token = 0;
  uint64_t writer = 0;  // 0: the claim is gone
  bool replaced = false;
  VaultPoint foreign = {};  // as in ProofRow
  DFS_MESSAGE(NoteWriter, token, writer, replaced, foreign)
};

// The cluster writes vault format 2 from now on.
struct BeginStamps {
  uint64_t token = 0;
  DFS_NUMBERED_MESSAGE(BeginStamps, 955, token)
};

// Puts older objects into the queue.
struct WalkForVault {
  uint64_t token = 0;
  uint32_t limit = 1024;
  DFS_MESSAGE(WalkForVault, token, limit)
};

struct SentRange {
  ObjectId object = 0;
  uint64_t from = 0;   // SavedRow::sent before
  uint64_t until = 0;  // 0: the bytes were wrong, so it begins again
  uint32_t crc32c = 0;
  uint64_t stored_bytes = 0;
  DFS_FIELDS(object, from, until, crc32c, stored_bytes)
};

struct NoteSent {
  uint64_t token = 0;
  LogIndex point = 0;  // under way
  std::vector<SentRange> sent = {};
  std::vector<ObjectId> needless = {};  // for that point
  DFS_MESSAGE(NoteSent, token, point, sent, needless)
};

// The bucket has this chain, if it has parts. Otherwise its pieces follow the entry `base`, at
// which the present chain ends.
struct NoteChain {
  uint64_t token = 0;
  vault::Chain added = {};
  DFS_MESSAGE(NoteChain, token, added)
};

// The leader is about to put this point.
struct PlanPoint {
  uint64_t token = 0;
  VaultPoint point = {};
  uint64_t hash = 0;
  DFS_NUMBERED_MESSAGE(PlanPoint, 956, token, point, hash)
};

struct NotePoint {
  uint64_t token = 0;
  VaultPoint point = {};
  uint64_t unreadable = 0;
  uint64_t stored_bytes = 0;
  DFS_MESSAGE(NotePoint, token, point, unreadable, stored_bytes)
};

struct BadRange {
  ObjectId object = 0;
  uint64_t from = 0;
  uint64_t until = 0;
  DFS_FIELDS(object, from, until)
};

struct StoredSize {
  ObjectId object = 0;
  uint64_t bytes = 0;
  DFS_FIELDS(object, bytes)
};

// What a check has found since its last command.
struct NoteChecked {
  uint64_t token = 0;
  std::vector<BadRange> resend = {};
  std::vector<ObjectId> forget = {};  // they died before the oldest point
  bool needs_base = false;
  bool needs_point = false;
  LogIndex began = 0;  // not 0: the check that began at this entry has ended
  uint64_t beyond_repair = 0;
  // Vault format 1 ignores the other fields.
  std::vector<StoredSize> sizes = {};  // of objects whose keys are good
  std::vector<ObjectId> dead = {};     // they have died while the cluster did not write the vault
  std::vector<LostPoints> lost = {};   // at most one
  VaultPoint floor = {};               // the points before it go, so this erases some of their rows
  std::string failure = {};            // the check has ended with it
  DFS_MESSAGE(NoteChecked, token, resend, forget, needs_base, needs_point, began, beyond_repair,
              sizes, dead, lost, floor, failure)
};

struct NoteRehearsed {
  uint64_t token = 0;
  std::string failure = {};
  DFS_NUMBERED_MESSAGE(NoteRehearsed, 957, token, failure)
};

// A restore applies the next three, after BeginRestore.

// Forgets all nodes, and gives each pool one copy. The cluster has this vault from now on.
struct LeaveMachines {
  VaultSettingsRow settings = {};
  std::string cluster = {};  // the id from now on
  uint64_t writer = 0;       // 0: it is a rehearsal
  VaultPoint point = {};
  bool lacks_claim = false;  // the key can only read, and `writer` is that of the last claim
  DFS_MESSAGE(LeaveMachines, settings, cluster, writer, point, lacks_claim)
};

// No node has these objects. Each is in the vault, or lost.
struct MarkAway {
  std::vector<ObjectId> objects = {};
  DFS_MESSAGE(MarkAway, objects)
};

struct JudgedVersion {
  Blob row = {};  // the key of its history row
  bool is_lost = false;
  DFS_FIELDS(row, is_lost)
};

// Forgets the content of the lost ones. Each comes after all earlier versions of its file.
struct ForgetLost {
  std::vector<JudgedVersion> versions = {};
  DFS_MESSAGE(ForgetLost, versions)
};

// The leader has brought an object from the vault to the nodes.
struct FinishFetch {
  StoredObject stored = {};
  uint64_t size = 0;
  uint32_t crc32c = 0;
  std::vector<GroupId> lost_groups = {};  // not empty: it is on these, but they have lost a block
  DFS_MESSAGE(FinishFetch, stored, size, crc32c, lost_groups)
};

// The leader has stored the predecessor of a lost successor under a new number.
struct HealSuccessor {
  ObjectId lost = 0;
  StoredObject stored = {};
  uint32_t crc32c = 0;  // of the stored bytes
  DFS_NUMBERED_MESSAGE(HealSuccessor, 990, lost, stored, crc32c)
};

// The leader has stored the content of a lost object anew. It has read it from a source point.
struct HealFromPoint {
  ObjectId lost = 0;
  StoredObject stored = {};
  uint32_t crc32c = 0;  // of the content
  DFS_NUMBERED_MESSAGE(HealFromPoint, 1180, lost, stored, crc32c)
};

// The source points of this lost object lack the rest of its content. Pruning may delete them.
struct ReleaseSourcePoints {
  ObjectId lost = 0;
  DFS_NUMBERED_MESSAGE(ReleaseSourcePoints, 1181, lost)
};

// The leader has copied members of a lost pack from the vault into a new pack.
struct HealMembers {
  StoredPack pack = {};
  std::vector<PackMove> moves = {};  // as in PackObjects
  DFS_NUMBERED_MESSAGE(HealMembers, 994, pack, moves)
};

// It only makes the event.
struct NoteHealed {
  uint64_t objects = 0;
  DFS_NUMBERED_MESSAGE(NoteHealed, 958, objects)
};

// The vault lacks objects that are not on the nodes, or it has them again.
struct NoteLost {
  std::vector<ObjectId> lost = {};
  std::vector<ObjectId> found = {};
  DFS_MESSAGE(NoteLost, lost, found)
};

// Gives a pool as much of its former shape as the nodes allow.
struct RegainShape {
  std::string pool = {};
  DFS_MESSAGE(RegainShape, pool)
};

// Whether the entry only tells how far the vault is. Such an entry needs no point.
constexpr bool is_progress_of_vault(Type type) {
  return type == Type::NoteWriter || type == Type::WalkForVault || type == Type::NoteSent ||
         type == Type::NoteChain || type == Type::NotePoint || type == Type::NoteChecked ||
         type == PlanPoint::kType || type == NoteRehearsed::kType;
}

}  // namespace dfs
