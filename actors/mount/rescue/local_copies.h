// Writes rescued files to the disk of this machine.
#pragma once

#include "actors/mount/heads/rescuer.h"

namespace dfs::mount {

// Makes a durable copy in a new directory that only the writer can enter. That lies in `directory`,
// or else in /var/tmp. The result is the path of the copy.
Task<Result<std::string>> write_local_copy(Bus& bus, std::string directory, LocalCopy copy);

}  // namespace dfs::mount
