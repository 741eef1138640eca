// What /proc says of the programs that call. Only /proc/PID/status is read: other files there take
// locks that a program may hold while it waits for this mount.
#pragma once

#include <vector>

#include "actors/mount/waiting_calls.h"

namespace dfs::mount {

ProgramState state_of_program(uint32_t pid);
std::vector<uint32_t> groups_of_program(uint32_t pid);

}  // namespace dfs::mount
