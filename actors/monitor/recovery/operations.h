// The operations of a cluster that is being rebuilt or restored.
#pragma once

#include "actors/monitor/rows/commands.h"
#include "actors/monitor/rows/recovery_rows.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "messages/cluster/archive.h"
#include "messages/doors/found_packs.h"
#include "messages/rebuild.h"

namespace dfs {

// Operations of the client that rebuilds.
Result<ImportGroupsReply> import_groups(VersionedRows& rows, const ImportGroups& request);
Result<LayoutsAdopted> adopt_layouts(VersionedRows& rows, const AdoptLayouts& request);
Result<ImportFilesReply> import_files(VersionedRows& rows, const ImportFiles& request);
Result<PackImported> import_pack(VersionedRows& rows, const ImportPack& request);
Result<PackImported> release_pack(VersionedRows& rows, const ReleasePack& request);
Result<EndRebuildReply> end_rebuild(VersionedRows& rows, const EndRebuild& request);
Result<NoteMissingReply> note_missing(VersionedRows& rows, const NoteMissing& request);

// Operations of the leader.
Result<Done> raise_epoch(VersionedRows& rows, const RaiseEpoch& request);
Result<Done> begin_restore(VersionedRows& rows, const BeginRestore& request);
Result<Done> note_outdated(VersionedRows& rows, const NoteOutdated& request);
Result<Done> raise_incarnation(VersionedRows& rows, const RaiseIncarnation& request);

// What several operations share.

// `invalid` unless the cluster is being rebuilt.
Result<RebuildRow> active_rebuild(Rows& rows);
// `invalid` if the layout names a group that does not exist.
Result<void> check_imported_groups(VersionedRows& rows, const Layout& layout);

}  // namespace dfs
