#include "broker/proc_folder.h"

#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <sstream>
#include <vector>

#include "broker/whole_file.h"

namespace dfs {

namespace {

// The numbers of a process: first in the namespace of /proc, last in its own.
std::vector<int64_t> nested_pids_in(const std::string& path) {
  const Result<std::string> text = read_whole_file(path);
  if (!text) return {};
  size_t at = text->find("\nNSpid:");
  if (at == std::string::npos) at = text->find("\nPid:");  // a kernel without namespaces
  if (at == std::string::npos) return {};
  std::istringstream numbers(text->substr(text->find(':', at) + 1));
  std::vector<int64_t> pids;
  for (int64_t pid = 0; numbers >> pid;) pids.push_back(pid);
  return pids;
}

uint64_t pid_namespace_in(const std::string& folder) {
  struct stat found {};
  return ::stat((folder + "/ns/pid").c_str(), &found) == 0 ? found.st_ino : 0;
}

}  // namespace

bool proc_has_own_numbers() {
  return nested_pids_in("/proc/self/status").size() == 1;
}

// A descriptor of the process shows its number in /proc. Before Linux 6.9, only the first thread
// of a process has such a descriptor.
std::string proc_folder_of(int64_t pid) {
  constexpr int kAnyThread = 0200;  // PIDFD_THREAD
  if (pid <= 0) return {};
  if (proc_has_own_numbers()) return "/proc/" + std::to_string(pid);
  long process = ::syscall(SYS_pidfd_open, pid, 0);
  if (process < 0) process = ::syscall(SYS_pidfd_open, pid, kAnyThread);
  if (process < 0) return {};
  const std::vector<int64_t> pids = nested_pids_in("/proc/self/fdinfo/" + std::to_string(process));
  ::close(static_cast<int>(process));
  return pids.empty() || pids.front() <= 0 ? "" : "/proc/" + std::to_string(pids.front());
}

// A process in a namespace beside this one has a number at the same depth too.
int64_t pid_of_proc_folder(const std::string& folder) {
  const size_t depth = nested_pids_in("/proc/self/status").size();
  const std::vector<int64_t> pids = nested_pids_in(folder + "/status");
  if (depth == 0 || pids.size() < depth) return 0;
  return proc_folder_of(pids[depth - 1]) == folder ? pids[depth - 1] : 0;
}

bool is_between_programs(const std::string& folder) {
  const Result<std::string> text = read_whole_file(folder + "/status");
  const size_t at = text ? text->find("\nVmExe:") : std::string::npos;
  if (at == std::string::npos) return false;
  return std::strtoull(text->c_str() + text->find(':', at) + 1, nullptr, 10) == 0;
}

uint64_t own_pid_namespace() {
  return pid_namespace_in("/proc/self");
}

int64_t own_pid_for(uint64_t pid_namespace, int64_t pid) {
  if (pid <= 0 || pid_namespace == own_pid_namespace()) return pid;
  std::error_code error;
  for (std::filesystem::directory_iterator entry("/proc", error), end; entry != end;
       entry.increment(error)) {
    const std::string folder = entry->path();
    const std::vector<int64_t> pids = nested_pids_in(folder + "/status");
    if (pids.empty() || pids.back() != pid || is_between_programs(folder)) continue;
    if (pid_namespace_in(folder) == pid_namespace) return pid_of_proc_folder(folder);
  }
  return 0;
}

}  // namespace dfs
