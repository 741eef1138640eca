// What a mount says of the program that calls (messages/caller.h): who it is, which file it has
// open, and which names its kernel took from the cache.
#pragma once

#include "actors/monitor/tree/versioned_rows.h"
#include "messages/doors/inodes.h"

namespace dfs {

// Who asks, with the rights of the caller's permit. A permit that is not valid adds no rights.
// `denied` as acting() in rights.h, or for a claim. `conflict` if a cached name leads elsewhere
// now.
Result<Requester> admit(Rows& rows, Requester who, const Caller& caller);
// The leases of the holder are not in the way of this request, if its session belongs to `who`.
Result<void> admit_holder(Rows& rows, const Requester& who, const LeaseHolder& holder);
// The rest of the command is on behalf of the caller. Errors as above.
Result<void> act_for(VersionedRows& rows, const Caller& caller);

// The caller has checked that `who` may open the inode. The permit is empty if `who` needs none, or
// if the session has ended.
Result<OpenPermit> make_permit(Rows& rows, const Requester& who, MountId mount, Ino ino,
                               uint32_t rights);
// The key for the permits of a new session. It is empty in a cluster without keys.
Result<Blob> make_permit_key(Rows& rows, MountId mount);

}  // namespace dfs
