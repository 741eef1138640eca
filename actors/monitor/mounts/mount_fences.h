// The mounts that get no session any more (messages/doors/fences.h).
#pragma once

#include "actors/monitor/mounts/mount_sessions.h"
#include "messages/doors/fences.h"

namespace dfs {

Result<MountsFenced> fence_mounts(VersionedRows& rows, const FenceMounts& request);
Result<MountsFenced> become_sole_writer(VersionedRows& rows, const BecomeSoleWriter& request);

Result<void> check_not_fenced(Rows& rows, const OpenMount& request);
// The mount ends in order, so its successor needs no fence.
Result<void> end_sole_writer(VersionedRows& rows, MountId mount, const MountRow& session);

}  // namespace dfs
