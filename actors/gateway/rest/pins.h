// Changes on condition. The gateway judges the condition by what it sees, and the log then makes
// the change only if that is still there.
#pragma once

#include "actors/gateway/rest/handlers.h"

namespace dfs::gateway {

// What must be at the path when the change is made.
struct Pin {
  uint64_t version = UINT64_MAX;  // 0: nothing; UINT64_MAX: any
  Ino ino = 0;                    // 0: any
  bool conditional = false;
};

// Of the file that a PUT is to replace, or of the entry that a DELETE takes away, which may be a
// link. `conflict` when a condition of the request is not met.
Task<Result<Pin>> pin_target(Call call);

// What is at the path, behind a link too.
Task<Result<InodeInfo>> look_at(Call call);

Error unmet(const std::string& path, const std::string& etag);
// The answer to what failed: 412 when it is because the path does not hold what was pinned.
HttpResponse refusal(const Error& error, const Pin& pin = {.version = 0, .conditional = true});

}  // namespace dfs::gateway
