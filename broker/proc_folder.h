// Finds processes in /proc. In a container, /proc may belong to an outer namespace of process
// numbers. /proc/N is then not the process that system calls know as N.
#pragma once

#include <cstdint>
#include <string>

namespace dfs {

// True if /proc numbers the processes as the system calls of this process do.
bool proc_has_own_numbers();

// The folder of a process, such as "/proc/7". Empty if /proc does not show it, or if nothing tells
// which folder it is. The process may have ended.
std::string proc_folder_of(int64_t pid);

// The number by which system calls of this process know the one of that folder. 0: they do not.
int64_t pid_of_proc_folder(const std::string& folder);

// True while execve(2) has given the thread of that folder its new memory, but no code yet. Many
// kernels close files then, and hold a lock that `syscall`, `stat`, `mem` and the links in the
// folder need. So their reader may wait for a mount. `status` needs no lock.
bool is_between_programs(const std::string& folder);

// Names the namespace of this process for others on the machine. 0: not known.
uint64_t own_pid_namespace();

// The own number for the process that is `pid` in that namespace. 0 if it is out of sight.
int64_t own_pid_for(uint64_t pid_namespace, int64_t pid);

}  // namespace dfs
