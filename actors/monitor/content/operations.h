// What gives files their content and ends objects, and the question that opens a file.
#pragma once

#include "actors/monitor/rows/cluster_view.h"
#include "actors/monitor/rows/commands.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "messages/links.h"
#include "messages/namespace.h"
#include "messages/small_files.h"

namespace dfs {

// Operations.
Result<CommitFileReply> commit_file(VersionedRows& rows, const CommitFile& request);
Result<CommitFilesReply> commit_files(VersionedRows& rows, const CommitFiles& request);
Result<CommitFilesReply> commit_pack(VersionedRows& rows, const CommitPack& request);
Result<Done> pack_objects(VersionedRows& rows, const PackObjects& request);
Result<Packing> start_packing(VersionedRows& rows, const StartPacking& request);
Result<CopyFileReply> copy_file(VersionedRows& rows, const CopyFile& request);
Result<CopyFilesReply> copy_files(VersionedRows& rows, const CopyFiles& request);
Result<MakeLinkReply> make_link(VersionedRows& rows, const MakeLink& request);
Result<ObjectRange> reserve_objects(VersionedRows& rows, const ReserveObjects& request);
Result<Pruned> release_indexes(VersionedRows& rows, const ReleaseIndexes& request);
Result<Done> declare_dead(VersionedRows& rows, const DeclareDead& request);
Result<Pruned> forget_objects(VersionedRows& rows, const ForgetObjects& request);

// Questions.
Result<Packing> get_packing(Rows& rows, const GetPacking& request, const Requester& who);
Result<OpenFileReply> open_file(Rows& rows, const ClusterView& cluster, const OpenFile& request,
                                const Requester& who);

// Changes that several operations share.

// Checks the upload of a commit as CommitFile does, and makes it an object of that inode.
Result<void> accept_object(VersionedRows& rows, const CommitFile& upload, Ino ino);
// Only the checks of its blocks. Their groups are in use from now on.
Result<void> accept_blocks(VersionedRows& rows, const CommitFile& upload);

}  // namespace dfs
