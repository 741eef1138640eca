// The operations and questions of mounts, which begin at an inode.
#pragma once

#include <functional>
#include <string>

#include "actors/monitor/rows/cluster_view.h"
#include "actors/monitor/rows/commands.h"
#include "actors/monitor/rows/tree_leases.h"
#include "actors/monitor/tree/tree.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/mounts.h"
#include "messages/heads.h"
#include "messages/key_wrap.h"
#include "messages/xattrs.h"

namespace dfs {

// Operations.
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
Result<LeaseGranted> take_lease(VersionedRows& rows, const TakeLease& request);
Result<MountChanged> return_leases(VersionedRows& rows, const ReturnLeases& request);
Result<Done> break_leases(VersionedRows& rows, const BreakLeases& request);
Result<ChangesCommitted> commit_changes(VersionedRows& rows, const CommitChanges& request);
Result<Done> expire_mount(VersionedRows& rows, const ExpireMount& request);
Result<Pruned> clear_mounts(VersionedRows& rows, const ClearMounts& request);

// Questions. `who` acts for the caller of the request already.
Result<StatReply> look_up(Rows& rows, const LookUp& request, const Requester& who);
Result<ListReply> read_directory(Rows& rows, const ReadDirectory& request, const Requester& who);
Result<XattrList> read_xattrs(Rows& rows, const ReadXattrs& request, const Requester& who);
Result<XattrList> readable_xattrs(Rows& rows, const Found& found, const Requester& who);
// The space of all disks of a class, before it is divided by the copies.
using RawRoom = std::function<RoomReply(const std::string& disk_class)>;
// `heads` tells their room.
Result<RoomReply> get_room(Rows& rows, const GetRoom& request, const Requester& who,
                           const RawRoom& raw_room, const HeadList& heads);
Result<FileLockReply> test_file_lock(Rows& rows, const TestFileLock& request, const Requester& who);
Result<RenewMountReply> news_for(Rows& rows, const RenewMount& request, const Requester& who);
Result<MountList> list_mounts(Rows& rows, const ListMounts& request, const Requester& who);
Result<LeaseList> list_leases(Rows& rows, const TreeLeases& leases, const ListLeases& request,
                              const Requester& who);
// The objects of the answer have no grants yet.
Result<SliceList> read_slices(Rows& rows, const ClusterView& cluster, const ReadSlices& request,
                              const Requester& who, const Unwrap& unwrap);
Result<SmallFileList> read_small_files(Rows& rows, const ClusterView& cluster,
                                       const ReadSmallFiles& request, const Requester& who,
                                       const Unwrap& unwrap);
class Applier;
struct InBatch {
  Applier* applier = nullptr;  // its pack has the bytes of packed writes
  bool is_part = false;        // as in QueuedChange
};
Result<CommitWritesReply> commit_writes_of_batch(VersionedRows& rows, const CommitWrites& request,
                                                 InBatch batch);
// A pack as if it were a file with one slice.
Result<SliceList> slices_of_pack(Rows& rows, const ClusterView& cluster, ObjectId pack);
// The key that seals the members.
Result<std::string> key_of_pack(Rows& rows, ObjectId pack, const Unwrap& unwrap);
// The same for a file that the caller has found and checked.
Result<SliceList> slices_of(Rows& rows, const ClusterView& cluster, const Found& file,
                            const FileRange& range, const Unwrap& unwrap);

// The upload of such a commit, as CommitFile would name it.
CommitFile upload_in(const CommitWrites& request, const std::string& path);

}  // namespace dfs
