// What a committed command does to the rows; each in a file of its own. An operation either changes
// rows and returns its reply, or returns an error, and then its changes are dropped.
#pragma once

#include "actors/monitor/commands.h"
#include "actors/monitor/recovery_rows.h"
#include "actors/monitor/tree.h"
#include "actors/monitor/versioned_rows.h"
#include "messages/doors/mounts.h"
#include "messages/grant_keys.h"
#include "messages/links.h"
#include "messages/namespace.h"
#include "messages/pool_keys.h"
#include "messages/quotas.h"
#include "messages/raft.h"
#include "messages/rebuild.h"
#include "messages/small_files.h"
#include "messages/snapshots.h"
#include "messages/tasks.h"
#include "messages/xattrs.h"

namespace dfs {

// Of clients (namespace.h tells the errors a client sees).
Result<MakeDirReply> make_dir(VersionedRows& rows, const MakeDir& request);
Result<ShowFenceReply> show_fence(VersionedRows& rows, const ShowFence& request);
Result<RenameReply> rename(VersionedRows& rows, const Rename& request);
Result<RemoveReply> remove(VersionedRows& rows, const Remove& request);
Result<CommitFileReply> commit_file(VersionedRows& rows, const CommitFile& request);
Result<CommitFilesReply> commit_files(VersionedRows& rows, const CommitFiles& request);
Result<CopyFileReply> copy_file(VersionedRows& rows, const CopyFile& request);
Result<CopyFilesReply> copy_files(VersionedRows& rows, const CopyFiles& request);
Result<MakeLinkReply> make_link(VersionedRows& rows, const MakeLink& request);
Result<SetXattrReply> set_xattr(VersionedRows& rows, const SetXattr& request);
Result<SetAttributesReply> set_attributes(VersionedRows& rows, const SetAttributes& request);
Result<CreateSnapshotReply> create_snapshot(VersionedRows& rows, const CreateSnapshot& request);
Result<DeleteSnapshotReply> delete_snapshot(VersionedRows& rows, const DeleteSnapshot& request);
Result<SetQuotaReply> set_quota(VersionedRows& rows, const SetQuota& request);
Result<SetPoolReply> set_pool(VersionedRows& rows, const SetPool& request);
Result<RotatePoolKeyReply> rotate_pool_key(VersionedRows& rows, const RotatePoolKey& request);
Result<Done> note_key_export(VersionedRows& rows, const ExportPoolKeys& request);
Result<ImportPoolKeysReply> import_pool_keys(VersionedRows& rows, const ImportPoolKeys& request);
Result<AddJoinTokenReply> add_join_token(VersionedRows& rows, const AddJoinToken& request);
Result<SetJoinRuleReply> set_join_rule(VersionedRows& rows, const SetJoinRule& request);
Result<ControlTaskReply> control_task(VersionedRows& rows, const ControlTask& request);

// Of mounts.
Result<InodesChanged> make_inode(VersionedRows& rows, const MakeInode& request);
Result<InodesChanged> add_name(VersionedRows& rows, const AddName& request);
Result<InodesChanged> remove_name(VersionedRows& rows, const RemoveName& request);
Result<InodesChanged> move_name(VersionedRows& rows, const MoveName& request);
Result<InodesChanged> change_inode(VersionedRows& rows, const ChangeInode& request);
Result<InodesChanged> change_xattr(VersionedRows& rows, const ChangeXattr& request);
Result<InodesChanged> finish_version(VersionedRows& rows, const FinishVersion& request);
Result<CommitWritesReply> commit_writes(VersionedRows& rows, const CommitWrites& request);
Result<OpenMountReply> open_mount(VersionedRows& rows, const OpenMount& request);
Result<MountChanged> close_mount(VersionedRows& rows, const CloseMount& request);
Result<MountChanged> keep_file(VersionedRows& rows, const KeepFile& request);
Result<MountChanged> release_file(VersionedRows& rows, const ReleaseFile& request);
Result<FileLockReply> set_file_lock(VersionedRows& rows, const SetFileLock& request);

// Of the client that rebuilds.
Result<ImportGroupsReply> import_groups(VersionedRows& rows, const ImportGroups& request);
Result<ImportFilesReply> import_files(VersionedRows& rows, const ImportFiles& request);
Result<EndRebuildReply> end_rebuild(VersionedRows& rows, const EndRebuild& request);

// Of the leader.
Result<Done> create_cluster(VersionedRows& rows, const CreateCluster& request);
Result<JoinReply> register_node(VersionedRows& rows, const RegisterNode& request);
Result<Done> set_node_state(VersionedRows& rows, const SetNodeState& request);
Result<Done> set_groups(VersionedRows& rows, const SetGroups& request);
Result<Done> move_groups(VersionedRows& rows, const MoveGroups& request);
Result<Done> set_filled(VersionedRows& rows, const SetFilled& request);
Result<Done> set_lacking(VersionedRows& rows, const SetLacking& request);
Result<ChangeNodeReply> set_standing(VersionedRows& rows, const SetStanding& request);
Result<Done> set_task(VersionedRows& rows, const SetTask& request);
Result<ObjectRange> reserve_objects(VersionedRows& rows, const ReserveObjects& request);
Result<Pruned> prune_orphans(VersionedRows& rows, const PruneOrphans& request);
Result<Pruned> trim_events(VersionedRows& rows, const TrimEvents& request);
Result<Pruned> expire_history(VersionedRows& rows, const ExpireHistory& request);
// Whether that has anything to do at the time `now_ms`.
Result<bool> any_history_to_expire(Rows& rows, int64_t before_ms, int64_t now_ms);
Result<Pruned> count_quotas(VersionedRows& rows, const CountQuotas& request);
Result<Pruned> index_names(VersionedRows& rows, const IndexNames& request);
Result<Done> expire_mount(VersionedRows& rows, const ExpireMount& request);
Result<Pruned> clear_mounts(VersionedRows& rows, const ClearMounts& request);
Result<Pruned> release_indexes(VersionedRows& rows, const ReleaseIndexes& request);
Result<Done> declare_dead(VersionedRows& rows, const DeclareDead& request);
Result<Pruned> forget_objects(VersionedRows& rows, const ForgetObjects& request);
Result<Done> raise_epoch(VersionedRows& rows, const RaiseEpoch& request);
Result<Done> begin_restore(VersionedRows& rows, const BeginRestore& request);
Result<Done> note_outdated(VersionedRows& rows, const NoteOutdated& request);
Result<Done> raise_incarnation(VersionedRows& rows, const RaiseIncarnation& request);
Result<NoteMissingReply> note_missing(VersionedRows& rows, const NoteMissing& request);
Result<Done> note_denied(VersionedRows& rows, const NoteDenied& request);

// Of the log itself.
Result<Done> become_leader(VersionedRows& rows, const BecomeLeader& request);
Result<Done> change_members(VersionedRows& rows, const ChangeMembers& request);

// Changes several operations share.

// Makes the directory `name` in `parent`, which must be one, as `who` would, and returns its
// number.
Result<Ino> add_directory(VersionedRows& rows, Ino parent, const std::string& name, uint32_t mode,
                          const Requester& who);
// Adds `entries` and `links` (either may be negative) to a directory and notes the time.
Result<void> touch_directory(VersionedRows& rows, Ino ino, int64_t entries, int64_t links);
// Adds to the counts of the tree.
Result<void> count(VersionedRows& rows, int64_t files, int64_t directories);
Result<Ino> next_ino(VersionedRows& rows);
// xattr(7): in a directory with the sticky bit, where everybody may write, they are its owner's.
Result<void> check_may_set_xattrs(const Requester& who, const InodeRow& inode,
                                  const std::string& path);
// The parts of SetAttributes and SetXattr that follow when the inode is found.
Result<void> apply_attributes(VersionedRows& rows, const SetAttributes& request,
                              const Found& found);
Result<void> apply_xattr(VersionedRows& rows, Found found, const std::string& path,
                         const Xattr& xattr, XattrAction action);
// Swaps two names.
Result<void> exchange_names(VersionedRows& rows, const std::string& first,
                            const std::string& second);
// Keeps commits from amending the present versions, for a snapshot or a new quota.
Result<void> finish_all_versions(VersionedRows& rows);
// New content must not run with the capabilities of the old. Administrators keep them.
Result<void> drop_capabilities(VersionedRows& rows, Ino ino);
// Checks the upload of a commit as CommitFile does, and makes it an object of that inode.
Result<void> accept_object(VersionedRows& rows, const CommitFile& upload, Ino ino);
CommitFile upload_in(const CommitWrites& request, const std::string& path);
// The inode loses its other attributes. Only an administrator changes the privileged ones.
void replace_xattrs(VersionedRows& rows, Ino ino, std::vector<Xattr> xattrs);
// The object is content from now on: its row, with the layout, and the counts.
Result<void> add_object(VersionedRows& rows, const Layout& layout, ObjectRow object);
// The object dies now: its row says so, and the counts. It must be content or have no row.
Result<void> end_object(VersionedRows& rows, ObjectId id, std::optional<ObjectRow> object);
// `invalid` unless the cluster is being rebuilt.
Result<RebuildRow> active_rebuild(Rows& rows);
// Whether a node that nobody knows may join as `node`, and notes that its token was used. `denied`
// with the reason (agents.h) unless the rule or the token, whose hash this is, lets it in.
// Who made the token that was needed; empty: none was.
Result<std::string> let_in(VersionedRows& rows, JoinRule rule, const std::string& token,
                           NodeId node);
Result<RotateGrantKeyReply> add_grant_key(VersionedRows& rows, const AddGrantKey& request);
Result<Done> turn_grant_key(VersionedRows& rows, const TurnGrantKey& request);
// Takes a node out for good; see ChangeNode for when that is refused.
Result<ChangeNodeReply> remove_node(VersionedRows& rows, const SetStanding& request);
void add_pool_key(VersionedRows& rows, const KeptKey& kept, PoolId pool);
// Makes the cluster map's next epoch; the state machine tells everyone about it.
Result<Epoch> grow_map_epoch(VersionedRows& rows);

}  // namespace dfs
