// What the monitor does: a row for each request that it serves, and for each command of its log.
// All else follows from the row: who may ask (authority.cc), which head answers (requests.cc), what
// a cluster refuses while it is being rebuilt (rebuild.cc), and which operation applies a log entry
// (monitor_machine.cc).
#pragma once

#include <tuple>

#include "actors/monitor/access.h"
#include "actors/monitor/buckets.h"
#include "actors/monitor/forgetting.h"
#include "actors/monitor/operations.h"
#include "actors/replica/perform.h"
#include "messages/agents.h"
#include "messages/cluster/archive.h"
#include "messages/cluster/backup.h"
#include "messages/cluster/passes.h"
#include "messages/cluster/space.h"
#include "messages/counts.h"
#include "messages/crypto/hand_over.h"
#include "messages/events.h"
#include "messages/heads.h"
#include "messages/reclaim.h"
#include "messages/repair.h"

namespace dfs {

// A request, and the operation that applies it when it is in the log; nullptr: none does.
template <Message R, auto Apply = nullptr, uint32_t Level = 1>
struct Served : Applied<R, Apply, Level> {
  RequestRule rule;
};

// Reads, and changes nothing. A ticket that is for reading alone is good for it.
template <Request R>
constexpr Served<R> question(Access access, AnsweredBy by = AnsweredBy::leader) {
  return {{}, {R::kType, access, true, by, true}};
}
// Users' changes wait until a cluster that lost its heads is rebuilt.
template <Request R, auto Apply = nullptr, uint32_t Level = 1>
constexpr Served<R, Apply, Level> change(Access access) {
  return {{}, {R::kType, access, false, AnsweredBy::leader, false}};
}
// A change that a cluster takes while it is being rebuilt.
template <Message R, auto Apply = nullptr, uint32_t Level = 1>
constexpr Served<R, Apply, Level> early_change(Access access, AnsweredBy by = AnsweredBy::leader) {
  return {{}, {R::kType, access, false, by, true}};
}

// clang-format off
inline constexpr auto kRequests = std::tuple(
    question<Ping>(Access::everybody, AnsweredBy::any_head),
    early_change<Join>(Access::everybody),

    // Names and files.
    question<Stat>(Access::users, AnsweredBy::any_head),
    question<List>(Access::users, AnsweredBy::any_head),
    question<OpenFile>(Access::users, AnsweredBy::any_head),
    question<ResolvePath>(Access::users, AnsweredBy::any_head),
    question<GetXattrs>(Access::users, AnsweredBy::any_head),
    question<GetHistory>(Access::users),
    change<MakeDir, make_dir>(Access::users),
    change<MakeLink, make_link>(Access::users),
    change<Rename, rename>(Access::users),
    change<Remove, remove>(Access::users),
    change<SetAttributes, set_attributes>(Access::users),
    change<SetXattr, set_xattr>(Access::users),
    change<PlanFile>(Access::users),
    change<RenewUploads>(Access::users),
    change<CommitFile, commit_file>(Access::users),
    change<CommitFiles, commit_files>(Access::users),
    change<CopyFile, copy_file>(Access::users),
    change<CopyFiles, copy_files, 2>(Access::users),
    change<ShowFence, show_fence>(Access::users),
    change<ForgetHistory, forget_history, 2>(Access::users),

    // Mounts.
    question<LookUp>(Access::users),
    question<ReadDirectory>(Access::users),
    question<ReadXattrs>(Access::users),
    question<GetRoom>(Access::users),
    question<TestFileLock>(Access::users),
    question<RenewMount>(Access::users),
    question<ListMounts>(Access::users),
    question<ReadSlices>(Access::users, AnsweredBy::any_head),
    change<MakeInode, make_inode, 3>(Access::users),
    change<AddName, add_name, 3>(Access::users),
    change<RemoveName, remove_name, 3>(Access::users),
    change<MoveName, move_name, 3>(Access::users),
    change<ChangeInode, change_inode, 3>(Access::users),
    change<ChangeXattr, change_xattr, 3>(Access::users),
    change<CommitWrites, commit_writes, 3>(Access::users),
    change<FinishVersion, finish_version, 3>(Access::users),
    change<OpenMount, open_mount, 3>(Access::users),
    change<CloseMount, close_mount, 3>(Access::users),
    change<KeepFile, keep_file, 3>(Access::users),
    change<ReleaseFile, release_file, 3>(Access::users),
    change<SetFileLock, set_file_lock, 3>(Access::users),

    // Buckets.
    question<GetBucket>(Access::users),
    question<OpenKey>(Access::users),
    question<ListKeys>(Access::users),
    question<ListParts>(Access::users),
    change<ChangeBucket, change_bucket, 3>(Access::users),
    change<PutKey, put_key, 3>(Access::users),
    change<DeleteKey, delete_key, 3>(Access::users),
    change<ChangeKey, change_key, 3>(Access::users),
    change<BeginUpload, begin_upload, 3>(Access::users),
    change<AbortUpload, abort_upload, 3>(Access::users),

    // Snapshots, quotas, and what changed.
    change<CreateSnapshot, create_snapshot>(Access::users),
    change<DeleteSnapshot, delete_snapshot>(Access::users),
    question<ListSnapshots>(Access::users),
    question<ListQuotas>(Access::users),
    change<SetQuota, set_quota>(Access::admins),
    question<ReadChanges>(Access::users, AnsweredBy::any_head),
    question<FindEntry>(Access::users, AnsweredBy::any_head),
    question<ReadEvents>(Access::admins, AnsweredBy::any_head),

    // Nodes, pools and tasks.
    question<GetMap>(Access::cluster_or_admins),
    question<GetStatus>(Access::cluster_or_admins, AnsweredBy::any_head),
    question<GetSpace>(Access::cluster_or_admins),
    question<ListTasks>(Access::admins),
    question<ListAgents>(Access::admins),
    question<ListJoinTokens>(Access::admins),
    question<GetCounts>(Access::admins, AnsweredBy::any_head),
    change<ControlTask, control_task>(Access::admins),
    change<ChangeNode>(Access::admins),
    change<SetPool, set_pool>(Access::admins),
    early_change<AddJoinToken, add_join_token>(Access::admins),
    early_change<SetJoinRule, set_join_rule>(Access::admins),
    question<ConfirmSurplus>(Access::cluster),
    early_change<JudgeBlocks>(Access::cluster_or_admins),

    // Keys.
    early_change<GetNodePass>(Access::admins, AnsweredBy::any_head),
    question<GetGrantKeys>(Access::nodes),
    early_change<RotateGrantKey>(Access::admins),
    change<RotatePoolKey, rotate_pool_key>(Access::admins),
    early_change<ExportPoolKeys, note_key_export>(Access::admins),
    early_change<ImportPoolKeys, import_pool_keys>(Access::admins),

    // Heads.
    early_change<AddHead>(Access::heads_or_admins),
    early_change<GreetHead>(Access::heads_or_admins, AnsweredBy::any_head),
    early_change<RemoveHead>(Access::admins),
    early_change<TransferLead>(Access::admins),
    question<ListHeads>(Access::cluster_or_admins, AnsweredBy::any_head),
    early_change<HandOver>(Access::heads_or_admins),  // the lock actor's machine applies it

    // The archive.
    early_change<NodeReport>(Access::everybody),
    early_change<ReadBackup>(Access::admins),
    early_change<CheckArchive>(Access::admins),

    // A cluster that lost its heads.
    question<RestoreHeads>(Access::everybody),
    early_change<NoteMissing, note_missing, 5>(Access::admins),
    question<GetRebuild>(Access::admins),
    early_change<ImportGroups, import_groups>(Access::admins),
    early_change<ImportFiles, import_files>(Access::admins),
    early_change<EndRebuild, end_rebuild>(Access::admins));
// clang-format on

// Whether an operation applies the request when it is in the log.
template <Request R>
constexpr bool is_applied() {
  return find_operation(kRequests, R::kType, [](auto) {});
}

// Commands of the leader, and entries of the log itself. They never travel on a socket.
// clang-format off
inline constexpr auto kCommands = std::tuple(
    Applied<CreateCluster, create_cluster>(),
    Applied<RegisterNode, register_node>(),
    Applied<SetNodeState, set_node_state>(),
    Applied<SetGroups, set_groups>(),
    Applied<MoveGroups, move_groups>(),
    Applied<SetFilled, set_filled>(),
    Applied<SetLacking, set_lacking>(),
    Applied<SetStanding, set_standing>(),
    Applied<SetTask, set_task>(),
    Applied<ReserveObjects, reserve_objects>(),
    Applied<DeclareDead, declare_dead>(),
    Applied<ForgetObjects, forget_objects>(),
    Applied<PruneOrphans, prune_orphans>(),
    Applied<TrimEvents, trim_events>(),
    Applied<ExpireHistory, expire_history>(),
    Applied<ForgetFormer, forget_former, 2>(),
    Applied<YieldHistory, yield_history, 2>(),
    Applied<CountQuotas, count_quotas>(),
    Applied<IndexNames, index_names, 3>(),
    Applied<ExpireMount, expire_mount, 3>(),
    Applied<ClearMounts, clear_mounts, 3>(),
    Applied<ReleaseIndexes, release_indexes, 3>(),
    Applied<RaiseEpoch, raise_epoch>(),
    Applied<BeginRestore, begin_restore, 5>(),
    Applied<NoteOutdated, note_outdated, 5>(),
    Applied<RaiseIncarnation, raise_incarnation, 5>(),
    Applied<AddGrantKey, add_grant_key>(),
    Applied<TurnGrantKey, turn_grant_key>(),
    Applied<NoteDenied, note_denied>(),
    Applied<BecomeLeader, become_leader>(),
    Applied<ChangeMembers, change_members>());
// clang-format on

}  // namespace dfs
