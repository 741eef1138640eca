// What /proc says of the programs that call. Most files there take locks that a program may hold
// while it waits for this mount. /proc/PID/status takes none. Where /proc does not show a
// process, its state and its call are unknown, it has no groups, and it is not dying.
#pragma once

#include <optional>
#include <vector>

#include "actors/mount/kernel.h"
#include "actors/mount/waiting_calls.h"

namespace dfs::mount {

ProgramState state_of_program(uint32_t pid);
// No thread of it runs code again. A signal other than SIGKILL does not count: the process may be
// stopped, or wait for that signal.
bool is_dying(uint32_t pid);
// Of a child that is exiting, as wait(2) will tell it.
int exit_status_of_program(uint32_t pid);
std::vector<uint32_t> groups_of_program(uint32_t pid);
Credentials credentials_of_program(uint32_t pid, uint32_t uid, uint32_t owner);
// Nothing if the thread has not begun to sleep yet. It needs no lock that this thread holds. But it
// may wait for another thread of the program.
std::optional<SystemCall> call_of_program(uint32_t pid, const Trail& trail);
// The same, and faster, for a thread whose write(2) waits for the mount.
std::optional<SystemCall> write_of_program(uint32_t pid);
std::optional<CallEffect> effect_of_program(uint32_t pid);
// The threads of the machine that wait in the kernel where no signal reaches them, as for a lock.
std::vector<uint32_t> blocked_threads();

}  // namespace dfs::mount
