// Orders and rules for moves between pools, and the move of one object (moves.md).
#pragma once

#include "actors/monitor/rows/cluster_view.h"
#include "actors/monitor/rows/commands.h"
#include "actors/monitor/rows/move_rows.h"
#include "actors/monitor/rows/safety_rows.h"
#include "actors/monitor/tree/versioned_rows.h"
#include "messages/cluster/following.h"
#include "messages/cluster/maintenance.h"
#include "messages/reclaim.h"

namespace dfs {

inline constexpr size_t kRetireRowsMax = 2048;  // that one step of RetirePool looks at

// Operations.
Result<MoveAccepted> move_path(VersionedRows& rows, const MovePath& request);
Result<MoveAccepted> set_move_rule(VersionedRows& rows, const SetMoveRule& request);
Result<Done> note_move(VersionedRows& rows, const NoteMove& command);
Result<Done> begin_moves(VersionedRows& rows, const BeginMoves& command);
Result<Done> finish_move(VersionedRows& rows, const FinishMove& command);
Result<Done> finish_rewrite(VersionedRows& rows, const FinishRewrite& command);
Result<Done> note_incompressible(VersionedRows& rows, const NoteIncompressible& command);
Result<PoolRetired> retire_pool(VersionedRows& rows, const RetirePool& request);
Result<Done> end_following(VersionedRows& rows, const EndFollowing& command);
Result<Done> hold_objects(VersionedRows& rows, const HoldObjects& command);
Result<Done> release_objects(VersionedRows& rows, const ReleaseObjects& command);
Result<Done> start_name_index(VersionedRows& rows, const BeginNameIndex& command);
Result<Done> finish_file_rewrite(VersionedRows& rows, const FinishFileRewrite& command);

// Questions.
Result<Following> get_following(Rows& rows, const GetFollowing& request, const Requester& who);
Result<MoveList> list_moves(Rows& rows, const ListMoves& request, const Requester& who);

// Of a block outside of its object's pool, if a move has brought or left it there.
Result<std::optional<BlockVerdict>> verdict_of_move(Rows& rows, const ClusterView& cluster,
                                                    const ObjectRow& object,
                                                    const BlockName& block);

}  // namespace dfs
