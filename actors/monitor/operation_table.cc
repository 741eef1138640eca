// What the monitor does: a row for each request that it serves, and for each command of its log.
// All else follows from the row: who may ask (authority.h), which head answers and how
// (monitor.cc), and which operation applies a log entry (monitor_machine.cc).
//
// Only this file sees the types and functions of all rows, so only it pays for compiling them.
#include "actors/monitor/operation_table.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <tuple>
#include <type_traits>

#include "actors/monitor/buckets/conditional_documents.h"
#include "actors/monitor/buckets/expiry.h"
#include "actors/monitor/buckets/operations.h"
#include "actors/monitor/cluster/operations.h"
#include "actors/monitor/content/operations.h"
#include "actors/monitor/history/operations.h"
#include "actors/monitor/history/schedules.h"
#include "actors/monitor/monitor_state.h"
#include "actors/monitor/mounts/callers.h"
#include "actors/monitor/mounts/mount_fences.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/mounts/whole_moments.h"
#include "actors/monitor/moves/operations.h"
#include "actors/monitor/packing/operations.h"
#include "actors/monitor/recovery/operations.h"
#include "actors/monitor/retrieval/operations.h"
#include "actors/monitor/rows/probe_entry.h"
#include "actors/monitor/secrets/key_copies.h"
#include "actors/monitor/secrets/operations.h"
#include "actors/monitor/sharing/operations.h"
#include "actors/monitor/tree/conditional_rename.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/vault/operations.h"
#include "actors/monitor/vault/saved_kit.h"
#include "actors/replica/perform.h"
#include "messages/cluster/local_reads.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

namespace operations {

using State = Monitor::State;

// The folder cluster/ lies below history/, so it cannot take this step itself.
Result<Done> change_heads(VersionedRows& rows, const ChangeMembers& request) {
  if (rows.level() < kFencingLevel && request.level >= kFencingLevel) {
    DFS_CHECK(anchor_stored_schedules(rows));
  }
  return change_members(rows, request);
}

template <auto Function>
constexpr bool kIsGiven = !std::is_null_pointer_v<decltype(Function)>;

// The part of the head that has a question's function as a member.
template <class Function, class Part>
Part& owner(Function Part::*, State& head) {
  return std::get<Part&>(head.handlers());
}
template <class Function>
NodeWatch& owner(Function NodeWatch::*, State& head) {
  return head.reign->nodes;
}

template <auto Function, Request R>
Result<typename R::Reply> call([[maybe_unused]] State& head, Rows& rows, const R& request,
                               const Requester& who) {
  if constexpr (std::is_member_function_pointer_v<decltype(Function)>) {
    return (owner(Function, head).*Function)(rows, request, who);
  } else {
    return Function(rows, request, who);
  }
}

// Stale reads and reads of the past do not need what a mount has queued.
template <Request R>
bool heeds_leases(const R& request) {
  if constexpr (requires { request.stale; }) {
    if (request.stale) return false;
  }
  if constexpr (requires { request.at.is_now(); }) {
    if (!request.at.is_now()) return false;
  }
  return !request_row(R::kType)->has(kSparesLeases);
}

// A check of the blocks does not wait for content from the vault.
template <Request R>
bool waits_for_content(const R& request) {
  if constexpr (requires { request.locates; }) return !request.locates;
  return true;
}

// A request of a mount names the local user for whom it asks.
template <auto Function, Request R>
Result<typename R::Reply> answer(State& head, Rows& rows, const R& request,
                                 const Requester& holder) {
  if constexpr (requires { request.as; }) {
    DFS_VALUE(const Requester who, admit(rows, holder, request.as));
    return call<Function>(head, rows, request, who);
  } else {
    return call<Function>(head, rows, request, holder);
  }
}

template <auto Function, Request R>
void read(State& head, const Envelope& envelope, const R& request) {
  head.read(envelope, request,
            [&head, holder = head.authority.asker()](Rows& plain,
                                                     const R& asked) -> Result<typename R::Reply> {
              GuardedRows guarded(plain, head.machine.leases());
              Result<typename R::Reply> reply = answer<Function>(head, guarded.rows, asked, holder);
              DFS_CHECK(head.reign->recalls.judge(guarded, heeds_leases(asked)));
              if (reply || !reply.error().has_reason(reason::kInVault)) return reply;
              return head.vault.await_content(reply.error(), waits_for_content(asked));
            });
}

Result<void> not_decoded(const char* name, Error& error) {
  error.text = std::string(name) + ": " + error.text;
  return std::move(error);
}

template <class Part, class R>
concept Handles = requires(Part& part, const Envelope& envelope, const R& request) {
  part.on(envelope, request);
};

// The place of the part that has a handler on() for the request; the number of parts if none has.
template <Message R, class... Part>
constexpr size_t place_of_handler(std::type_identity<std::tuple<Part&...>>) {
  static_assert((int{Handles<Part, R>} + ...) <= 1, "several parts have a handler on()");
  const std::array<bool, sizeof...(Part)> handles = {Handles<Part, R>...};
  size_t place = 0;
  while (place < handles.size() && !handles[place]) ++place;
  return place;
}

using Handlers = decltype(std::declval<State&>().handlers());

template <Message R>
constexpr size_t kHandlerOf = place_of_handler<R>(std::type_identity<Handlers>());

template <Message R, auto Function, bool is_applied>
Result<void> serve(State& head, const Envelope& envelope) {
  Result<R> request = decode<R>(envelope.body);
  if (!request) return not_decoded(R::kName, request.error());
  if constexpr (kIsGiven<Function>) {
    read<Function>(head, envelope, *request);
  } else if constexpr (kHandlerOf<R> < std::tuple_size_v<Handlers>) {
    std::get<kHandlerOf<R>>(head.handlers()).on(envelope, *request);
  } else {
    static_assert(is_applied, "the request needs a function in its row, or a handler on()");
    head.change(envelope);
  }
  return {};
}

template <Message M, auto Operation>
Outcome apply(const Command& command, VersionedRows& rows, Batch& batch,
              std::vector<Event>& events) {
  return perform<VersionedRows, M>(Operation, command, rows, batch, events);
}

// Reads, and changes nothing. `Function(rows, request, who)` makes the answer. Without one, the
// handler on() of one of State::handlers() answers.
template <Request R, auto Function = nullptr>
constexpr OperationRow question(Access access, uint32_t marks = 0) {
  return {R::kType, access, marks | kQuestion | kWhileRebuilding, 1, serve<R, Function, false>};
}

// The request goes into the log as it came, and `Operation` applies it. If one of
// State::handlers() has a handler on(), that gets the request instead.
template <Message R, auto Operation = nullptr, uint32_t Level = 1>
constexpr OperationRow change(Access access, uint32_t marks = 0) {
  OperationRow row{R::kType, access, marks, Level, serve<R, nullptr, kIsGiven<Operation>>};
  if constexpr (kIsGiven<Operation>) row.apply = apply<R, Operation>;
  return row;
}

// A command of the leader, or an entry of the log itself. It never travels on a socket.
template <Message M, auto Operation, uint32_t Level = 1>
constexpr OperationRow log_only(uint32_t marks = 0) {
  return {M::kType, Access::cluster, marks, Level, nullptr, apply<M, Operation>};
}

// Keep each row on one line: messages/CMakeLists.txt and tests/system/pages.py read them.
// clang-format off
constexpr OperationRow kRows[] = {
    question<Ping>(Access::everybody, kAnyHead),
    change<Join>(Access::everybody, kWhileRebuilding),

    // Names and files.
    question<Stat, &TableQuestions::stat>(Access::users, kAnyHead),
    question<List, &TableQuestions::list>(Access::users, kAnyHead),
    question<OpenFile, &TableQuestions::open_file>(Access::users, kAnyHead),
    question<ResolvePath, &TableQuestions::resolve_path>(Access::users, kAnyHead),
    question<GetXattrs, &TableQuestions::get_xattrs>(Access::users, kAnyHead),
    question<GetHistory, &TableQuestions::history>(Access::users),
    question<ListShared, list_shared>(Access::users, kSparesLeases),
    change<MakeDir, make_dir>(Access::users, kLeavesDirectories),
    change<MakeLink, make_link>(Access::users, kLeavesDirectories),
    change<Rename, rename>(Access::users),
    change<RenameIfUnchanged, rename_if_unchanged, kSafeDefaultsLevel>(Access::users),
    change<Remove, remove>(Access::users),
    change<SetAttributes, set_attributes>(Access::users),
    change<SetXattr, set_xattr>(Access::users, kLeavesDirectories),
    change<PlanFile>(Access::heads_or_users),
    change<RenewUploads>(Access::heads_or_users),
    change<CommitFile, commit_file>(Access::users, kLeavesDirectories),
    change<CommitFiles, commit_files>(Access::users, kLeavesDirectories),
    change<CommitPack, commit_pack, kPacksLevel>(Access::users, kLeavesDirectories),
    question<GetPacking, &HeadReports::packing>(Access::users, kSparesLeases),
    change<StartPacking, start_packing, kPacksLevel>(Access::admins),
    change<CopyFile, copy_file>(Access::users, kLeavesDirectories),
    change<CopyFiles, copy_files, 2>(Access::users, kLeavesDirectories),
    change<ShowFence, show_fence>(Access::users),
    change<ForgetHistory, forget_history, 2>(Access::users),

    // Mounts.
    question<LookUp, look_up>(Access::users),
    question<ReadDirectory, read_directory>(Access::users),
    question<ReadXattrs, read_xattrs>(Access::users),
    question<GetRoom, &HeadReports::room>(Access::users, kSparesLeases),
    question<TestFileLock, test_file_lock>(Access::users),
    question<RenewMount>(Access::users),
    question<ListMounts, list_mounts>(Access::users),
    question<ReadSlices, &TableQuestions::read_slices>(Access::users, kAnyHead),
    question<ReadSmallFiles, &TableQuestions::read_small_files>(Access::users),
    question<ListLeases, &LeaseRequests::list_leases>(Access::users, kSparesLeases),
    change<MakeInode, make_inode, 3>(Access::users, kLeavesDirectories),
    change<AddName, add_name, 3>(Access::users),
    change<RemoveName, remove_name, 3>(Access::users),
    change<MoveName, move_name, 3>(Access::users),
    change<ChangeInode, change_inode, 3>(Access::users),
    change<ChangeXattr, change_xattr, 3>(Access::users),
    change<CommitWrites, commit_writes, 3>(Access::users, kLeavesDirectories),
    change<FinishVersion, finish_version, 3>(Access::users),
    change<OpenMount, open_mount, 3>(Access::users),
    change<CloseMount, close_mount, 3>(Access::users),
    change<KeepFile, keep_file, 3>(Access::users),
    change<ReleaseFile, release_file, 3>(Access::users),
    change<SetFileLock, set_file_lock, 3>(Access::users, kLeavesDirectories),
    change<TakeLease, take_lease, 6>(Access::users),
    change<ReturnLeases, return_leases, 6>(Access::users, kLeavesDirectories),
    change<CommitChanges, commit_changes, 6>(Access::users),
    change<FenceMounts, fence_mounts, kFencingLevel>(Access::admins),
    change<BecomeSoleWriter, become_sole_writer, kFencingLevel>(Access::users),

    // The past in a mount.
    question<CheckMoment, &TableQuestions::check_moment>(Access::users, kSparesLeases),
    change<FinishAllVersions, finish_versions, kFencingLevel>(Access::users, kLeavesDirectories),
    question<OpenPast, &TableQuestions::open_past>(Access::users, kSparesLeases),
    question<FindSnapshots, &TableQuestions::find_snapshots>(Access::users, kSparesLeases),
    question<LookUpPast, &TableQuestions::look_up_past>(Access::users, kSparesLeases),
    question<ListPast, &TableQuestions::list_past>(Access::users, kSparesLeases),
    question<ReadPastXattrs, &TableQuestions::read_past_xattrs>(Access::users, kSparesLeases),
    question<ReadPastSlices, &TableQuestions::read_past_slices>(Access::users, kSparesLeases),

    // Buckets.
    question<DescribeBuckets, describe_buckets>(Access::users),
    question<GetBucket, &TableQuestions::get_bucket>(Access::users),
    question<OpenKey, &TableQuestions::open_key>(Access::users),
    question<ListKeys, list_keys>(Access::users),
    question<ListParts, list_parts>(Access::users),
    question<ReadKeyEvents, &TableQuestions::read_key_events>(Access::users, kSparesLeases),
    change<ChangeBucket, change_bucket, 3>(Access::users),
    change<SetDocumentsIfUnchanged, set_documents_if_unchanged, kSafeDefaultsLevel>(Access::users),
    change<SetBucketQuota, set_bucket_quota, kServersLevel>(Access::users),
    question<PreviewExpiry, &TableQuestions::preview_expiry>(Access::users),
    change<PutKey, put_key, 3>(Access::users),
    change<DeleteKey, delete_key, 3>(Access::users),
    change<ChangeKey, change_key, 3>(Access::users),
    change<JoinChanges, nullptr, 9>(Access::users),  // MonitorMachine applies each of its changes
    change<BeginUpload, begin_upload, 3>(Access::users),
    change<AbortUpload, abort_upload, 3>(Access::users),

    // Snapshots, quotas, and what changed.
    change<CreateSnapshot, create_snapshot>(Access::users),
    change<DeleteSnapshot, delete_snapshot>(Access::users),
    question<ListSnapshots, &TableQuestions::list_snapshots>(Access::users),
    change<SetSnapshotSchedule, set_snapshot_schedule, kServersLevel>(Access::users),
    question<ListSnapshotSchedules, list_snapshot_schedules>(Access::users, kSparesLeases),
    question<ListQuotas, list_quotas>(Access::users),
    question<GetTreeSizes, get_tree_sizes>(Access::users, kAnyHead),
    change<SetQuota, set_quota>(Access::admins_anywhere),
    question<ReadChanges, &TableQuestions::read_changes>(Access::users, kAnyHead | kSparesLeases),
    question<ReadNameChanges, &TableQuestions::read_name_changes>(Access::users, kSparesLeases),
    question<ReadActivity, &TableQuestions::read_activity>(Access::users, kSparesLeases),
    question<FindEntry, &TableQuestions::find_entry>(Access::users, kAnyHead),
    question<ReadEvents, &TableQuestions::read_events>(Access::admins, kAnyHead),

    // Nodes, pools and tasks.
    question<GetMap, &TableQuestions::get_map>(Access::cluster_or_admins),
    question<GetStatus, &HeadReports::status>(Access::cluster_or_admins, kAnyHead | kSparesLeases),
    question<GetSpace>(Access::cluster_or_admins),
    question<ListTasks, &Administration::list_tasks>(Access::admins),
    question<ListAgents>(Access::admins),
    question<ListJoinTokens, &NodeWatch::list_join_tokens>(Access::admins),
    question<GetCounts>(Access::admins, kAnyHead),
    change<ControlTask, control_task>(Access::admins),
    change<ChangeNode>(Access::admins),
    change<MaintainNode>(Access::admins),
    question<ListTroubledFiles, &CensusRequests::list>(Access::admins, kSparesLeases),
    change<AcceptLoss>(Access::admins),
    change<RetirePool, retire_pool, kServersLevel>(Access::admins, kLeavesDirectories),
    change<SetPool, set_pool>(Access::admins),
    change<MovePath, move_path, kCodesLevel>(Access::admins),
    change<SetMoveRule, set_move_rule, kCodesLevel>(Access::admins),
    question<ListMoves, list_moves>(Access::users, kSparesLeases),
    question<GetFollowing, get_following>(Access::users),
    change<AddJoinToken, add_join_token>(Access::heads_or_admins, kWhileRebuilding),
    change<RemoveJoinToken, remove_join_token, kServersLevel>(Access::admins, kWhileRebuilding),
    change<SetJoinRule, set_join_rule>(Access::admins, kWhileRebuilding),
    question<ConfirmSurplus>(Access::cluster),
    change<JudgeBlocks>(Access::cluster_or_admins, kWhileRebuilding),

    // Servers, and the examination of machines.
    question<DescribeCluster, &ServerRequests::describe_cluster>(Access::everybody, kSparesLeases),
    question<GetServerDuty>(Access::nodes),
    change<TakeHeadKeys>(Access::nodes),
    question<ExamineMachine>(Access::heads_or_admins, kAnyHead),
    question<GetMachineLog>(Access::admins, kAnyHead),
    question<ExamineCluster>(Access::admins),

    // Stored settings, and the health. The lock actor applies their commands.
    question<ListSettings>(Access::admins),
    change<ChangeSettings>(Access::admins),
    question<GetOwnSettings>(Access::heads_or_admins, kAnyHead),
    question<ReportGateway>(Access::everybody),
    question<GetHeadAlarm>(Access::heads_or_admins, kAnyHead),
    change<NoteOutage>(Access::heads_or_admins, kWhileRebuilding),
    change<TestHealthWebhook>(Access::admins, kWhileRebuilding),
    change<MuteFinding>(Access::admins, kWhileRebuilding),
    change<TryLogIns>(Access::admins),
    change<ChangeTls>(Access::admins),
    question<GetTls>(Access::admins),
    question<GetTlsAuthority>(Access::everybody),
    question<GetTrends>(Access::admins),
    change<ShareTrends>(Access::heads_or_admins, kWhileRebuilding),

    // Keys.
    change<GetNodePass>(Access::admins, kAnyHead | kWhileRebuilding),
    question<GetGrantKeys>(Access::nodes),
    change<ExportKeys, note_keys_exported, kServersLevel>(Access::admins, kWhileRebuilding),
    change<ConfirmKeys, confirm_keys, kServersLevel>(Access::admins, kWhileRebuilding),
    change<ChangeKeys>(Access::admins),
    change<ChangeSealingKey>(Access::admins),
    change<ShareSealingKeys>(Access::heads_or_admins, kAnyHead | kWhileRebuilding),
    change<RotateGrantKey>(Access::admins, kWhileRebuilding),
    change<RotatePoolKey, rotate_pool_key>(Access::admins),
    change<ExportPoolKeys, note_key_export>(Access::admins, kWhileRebuilding),
    change<ImportPoolKeys, import_pool_keys>(Access::admins, kWhileRebuilding),

    // Heads.
    change<AddHead>(Access::heads_or_admins, kWhileRebuilding),
    change<GreetHead>(Access::heads_or_admins, kAnyHead | kWhileRebuilding),
    change<RemoveHead>(Access::admins, kWhileRebuilding),
    change<TransferLead>(Access::admins, kWhileRebuilding),
    question<ListHeads>(Access::cluster_or_admins, kAnyHead),
    change<HandOver>(Access::heads_or_admins, kWhileRebuilding),  // the lock actor applies it

    // The archive.
    change<NodeReport>(Access::everybody, kWhileRebuilding),
    change<ReadBackup>(Access::admins, kWhileRebuilding),
    change<CheckArchive>(Access::admins, kWhileRebuilding),

    // The rescue of a lost table.
    question<FindFork, rescue::find_fork>(Access::heads, kSparesLeases),
    question<CompareRescue, &RescueRequests::compare>(Access::heads, kSparesLeases),
    change<CommitRescue, rescue::commit_rescue, kSafeDefaultsLevel>(Access::heads,
                                                                    kLeavesDirectories),
    change<NoteRescue, rescue::note_rescue, kSafeDefaultsLevel>(Access::heads, kLeavesDirectories),
    change<EndLostSessions>(Access::heads),
    change<CallHead>(Access::heads, kAnyHead | kWhileRebuilding),
    change<RetireHead>(Access::heads, kAnyHead | kWhileRebuilding),

    // The vault.
    change<AddVault>(Access::admins),
    change<ConfirmKit>(Access::admins),
    question<GetVaultPlace, get_vault_place>(Access::admins),
    change<RemoveVault, remove_vault, kServersLevel>(Access::admins, kLeavesDirectories),
    change<ResumeVault, resume_vault, kFencingLevel>(Access::admins, kLeavesDirectories),
    change<SetPoolVault, set_pool_vault, kServersLevel>(Access::admins, kLeavesDirectories),
    question<ListVaultPoints>(Access::admins),
    change<CheckVault>(Access::admins),
    change<FetchObjects>(Access::heads_or_admins),
    question<ListVaultFiles>(Access::admins),
    change<RestoreFromVault>(Access::admins),
    question<ListVaultRestores, &RetrievalRequests::list>(Access::admins, kSparesLeases),
    change<CancelVaultRestore, retrieval::cancel_restore, kFencingLevel>(Access::admins),

    // A cluster that lost its heads.
    question<RestoreHeads>(Access::everybody),
    change<NoteMissing, note_missing, 5>(Access::admins, kWhileRebuilding),
    question<GetRebuild, &ArchiveRequests::rebuild_status>(Access::admins),
    question<ListFormer, &ArchiveRequests::former_files>(Access::admins, kSparesLeases),
    question<DescribeObjects, &ArchiveRequests::object_facts>(Access::admins, kSparesLeases),
    change<ImportGroups, import_groups>(Access::admins, kWhileRebuilding),
    change<AdoptLayouts, adopt_layouts, kServersLevel>(Access::admins, kWhileRebuilding),
    change<ImportFiles, import_files>(Access::admins, kWhileRebuilding),
    change<OpenPack>(Access::admins, kWhileRebuilding),
    change<ImportPack, import_pack, kPacksLevel>(Access::admins, kWhileRebuilding),
    change<ReleasePack, release_pack, kPacksLevel>(Access::admins, kWhileRebuilding),
    change<EndRebuild, end_rebuild>(Access::admins, kWhileRebuilding),

    // Only in the log.
    log_only<CreateCluster, create_cluster>(),
    log_only<RegisterNode, register_node>(),
    log_only<SetNodeState, set_node_state>(),
    log_only<SetClasses, set_classes, kCodesLevel>(),
    log_only<GrowPool, grow_pool, kServersLevel>(),
    log_only<SetGroups, set_groups>(),
    log_only<MoveGroups, move_groups>(),
    log_only<SetFilled, set_filled>(),
    log_only<SetLacking, set_lacking>(),
    log_only<SetStanding, set_standing>(),
    log_only<SetTask, set_task>(),
    log_only<SetServerHead, set_server_head, kServersLevel>(),
    log_only<SetMaintenance, set_maintenance, kServersLevel>(),
    log_only<ReserveObjects, reserve_objects>(kLeavesDirectories),
    log_only<DeclareDead, declare_dead>(),
    log_only<ForgetObjects, forget_objects>(),
    log_only<PruneOrphans, prune_orphans>(),
    log_only<TrimEvents, trim_events>(),
    log_only<ExpireHistory, expire_history>(),
    log_only<ForgetFormer, forget_former, 2>(),
    log_only<YieldHistory, yield_history, 2>(),
    log_only<FollowSchedule, follow_schedule, kServersLevel>(),
    log_only<CountQuotas, count_quotas>(),
    log_only<IndexNames, index_names, 3>(),
    log_only<IndexSharing, index_sharing, 8>(),
    log_only<BuildTallies, build_tallies, kServersLevel>(kLeavesDirectories),
    log_only<ExpireMount, expire_mount, 3>(),
    log_only<ClearMounts, clear_mounts, 3>(),
    log_only<BreakLeases, break_leases, 6>(),
    log_only<ExpireKey, expire_key, 7>(),
    log_only<ReleaseIndexes, release_indexes, 3>(),
    log_only<PackObjects, pack_objects, kPacksLevel>(),
    log_only<QueueSmallObjects, queue_small_objects, kPacksLevel>(),
    log_only<BeginMoves, begin_moves, kCodesLevel>(kLeavesDirectories),
    log_only<FinishMove, finish_move, kCodesLevel>(kLeavesDirectories),
    log_only<FinishRewrite, finish_rewrite, kFencingLevel>(kLeavesDirectories),
    log_only<NoteIncompressible, note_incompressible, kFencingLevel>(kLeavesDirectories),
    log_only<EndFollowing, end_following, kSafeDefaultsLevel>(kLeavesDirectories),
    log_only<HoldObjects, hold_objects, kSafeDefaultsLevel>(kLeavesDirectories),
    log_only<ReleaseObjects, release_objects, kSafeDefaultsLevel>(kLeavesDirectories),
    log_only<BeginNameIndex, start_name_index, kSafeDefaultsLevel>(kLeavesDirectories),
    log_only<FinishFileRewrite, finish_file_rewrite, kSafeDefaultsLevel>(kLeavesDirectories),
    log_only<NoteMove, note_move, kCodesLevel>(kLeavesDirectories),
    log_only<KeepVault, keep_vault, kServersLevel>(kLeavesDirectories),
    log_only<NoteKit, note_kit, kSafeDefaultsLevel>(kLeavesDirectories),
    log_only<ClearVault, clear_vault, kServersLevel>(kLeavesDirectories),
    log_only<NoteWriter, note_writer, kServersLevel>(kLeavesDirectories),
    log_only<BeginStamps, begin_stamps, kFencingLevel>(kLeavesDirectories),
    log_only<PlanPoint, plan_point, kFencingLevel>(kLeavesDirectories),
    log_only<NoteRehearsed, note_rehearsed, kFencingLevel>(kLeavesDirectories),
    log_only<NoteHealed, note_healed, kFencingLevel>(kLeavesDirectories),
    log_only<HealSuccessor, heal_successor, kSafeDefaultsLevel>(kLeavesDirectories),
    log_only<HealMembers, heal_members, kSafeDefaultsLevel>(kLeavesDirectories),
    log_only<HealFromPoint, heal_from_point, kSafeDefaultsLevel>(kLeavesDirectories),
    log_only<ReleaseSourcePoints, give_up_source_points, kSafeDefaultsLevel>(kLeavesDirectories),
    log_only<WalkForVault, walk_for_vault, kServersLevel>(kLeavesDirectories),
    log_only<NoteSent, note_sent, kServersLevel>(kLeavesDirectories),
    log_only<NoteChain, note_chain, kServersLevel>(kLeavesDirectories),
    log_only<NotePoint, note_point, kServersLevel>(kLeavesDirectories),
    log_only<NoteChecked, note_checked, kServersLevel>(kLeavesDirectories),
    log_only<LeaveMachines, leave_machines, kServersLevel>(kLeavesDirectories),
    log_only<MarkAway, mark_away, kServersLevel>(kLeavesDirectories),
    log_only<ForgetLost, forget_lost, kServersLevel>(kLeavesDirectories),
    log_only<FinishFetch, finish_fetch, kServersLevel>(kLeavesDirectories),
    log_only<NoteLost, note_lost, kServersLevel>(kLeavesDirectories),
    log_only<RegainShape, regain_shape, kServersLevel>(kLeavesDirectories),
    log_only<GiveUpLost, give_up_lost, kFencingLevel>(kLeavesDirectories),
    log_only<NoteGivenUp, note_given_up, kFencingLevel>(kLeavesDirectories),
    log_only<NoteCensus, note_census, kFencingLevel>(kLeavesDirectories),
    log_only<BeginRetrieval, retrieval::begin_retrieval, kFencingLevel>(kLeavesDirectories),
    log_only<KeepRetrieved, retrieval::keep_retrieved, kFencingLevel>(kLeavesDirectories),
    log_only<PlaceRetrieved, retrieval::place_retrieved, kFencingLevel>(),
    log_only<EndRetrieval, retrieval::end_retrieval, kFencingLevel>(kLeavesDirectories),
    log_only<ClearRetrievals, retrieval::clear_retrievals, kFencingLevel>(kLeavesDirectories),
    log_only<ProbeLog, probe_log, kFencingLevel>(kLeavesDirectories),
    log_only<RaiseEpoch, raise_epoch>(),
    log_only<BeginRestore, begin_restore, 5>(),
    log_only<NoteOutdated, note_outdated, 5>(),
    log_only<RaiseIncarnation, raise_incarnation, 5>(),
    log_only<AddGrantKey, add_grant_key>(),
    log_only<TurnGrantKey, turn_grant_key>(),
    log_only<NoteDenied, note_denied>(),
    log_only<NoteKeysGiven, note_keys_given, 8>(),
    log_only<NoteKeyChange, note_key_change, kFencingLevel>(),
    log_only<UseSealingKey, use_sealing_key, kFencingLevel>(),
    log_only<BecomeLeader, become_leader>(),
    log_only<ChangeMembers, change_heads>(),
};
// clang-format on

static_assert(std::all_of(std::begin(kRows), std::end(kRows),
                          [](const OperationRow& row) {
                            return !is_local_read(row.type) || row.has(kQuestion);
                          }),
              "a follower answers only questions");

const OperationRow* find_row(Type type) {
  for (const OperationRow& row : kRows) {
    if (row.type == type) return &row;
  }
  return nullptr;
}

}  // namespace operations

}  // namespace

const OperationRow* request_row(Type type) {
  const OperationRow* const row = operations::find_row(type);
  return row != nullptr && row->serve != nullptr ? row : nullptr;
}

const OperationRow* entry_row(Type type) {
  const OperationRow* const row = operations::find_row(type);
  return row != nullptr && row->apply != nullptr ? row : nullptr;
}

}  // namespace dfs
