// The events of accounts and of locks have one source.
#pragma once

namespace dfs::lock {

// Names the actor in events.
inline constexpr const char* kActor = "lock";

}  // namespace dfs::lock
