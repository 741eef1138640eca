#include "actors/mount/processes.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <climits>
#include <csignal>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "actors/mount/program_paths.h"
#include "actors/mount/snapshot_names.h"
#include "actors/mount/system_calls.h"
#include "broker/proc_folder.h"
#include "messages/caller.h"

namespace dfs::mount {

namespace {

// Empty if /proc does not show the thread. A request has the number 0 if its thread is outside the
// namespace of the mount.
std::string folder_of_program(uint32_t pid) {
  static const bool has_own_numbers = proc_has_own_numbers();
  return has_own_numbers && pid != 0 ? "/proc/" + std::to_string(pid) : proc_folder_of(pid);
}

std::vector<std::string> numbered_folders(const std::string& parent) {
  std::vector<std::string> folders;
  std::error_code gone;
  for (std::filesystem::directory_iterator at(parent, gone), end; at != end; at.increment(gone)) {
    if (std::isdigit(at->path().filename().c_str()[0]) != 0) folders.push_back(at->path());
  }
  return folders;
}

std::map<std::string, std::string> status_in(const std::string& process) {
  std::map<std::string, std::string> fields;
  if (process.empty()) return fields;
  std::ifstream file(process + "/status");
  for (std::string name, value; std::getline(file, name, ':') && std::getline(file, value);) {
    fields[name] = value;
  }
  return fields;
}

std::map<std::string, std::string> status_of(uint32_t pid) {
  return status_in(folder_of_program(pid));
}

uint64_t signals_in(const std::string& field) {
  return std::strtoull(field.c_str(), nullptr, 16);
}

uint64_t pending_signals(std::map<std::string, std::string>& status) {
  return signals_in(status["SigPnd"]) | signals_in(status["ShdPnd"]);
}

constexpr uint64_t bit_of(int signal) {
  return uint64_t{1} << (signal - 1);
}

// No program can ignore this signal.
bool is_kernel_thread(std::map<std::string, std::string>& status) {
  return (signals_in(status["SigIgn"]) & bit_of(SIGSTOP)) != 0;
}

std::vector<uint32_t> numbers_in(const std::string& text, size_t most) {
  std::istringstream line(text);
  std::vector<uint32_t> numbers;
  for (uint32_t number = 0; numbers.size() < most && line >> number;) numbers.push_back(number);
  return numbers;
}

// A program in a user namespace of its own has capabilities only over the users that it maps.
bool governs(const std::string& process, uint32_t owner) {
  const auto map_of = [](const std::string& folder) {
    std::string text;
    std::getline(std::ifstream(folder + "/uid_map"), text, '\0');
    return numbers_in(text, SIZE_MAX);
  };
  const std::vector<uint32_t> ranges = map_of(process);  // each: inside, outside, count
  if (ranges == map_of("/proc/self")) return true;
  for (size_t at = 0; at + 2 < ranges.size(); at += 3) {
    if (owner >= ranges[at + 1] && owner - ranges[at + 1] < ranges[at + 2]) return true;
  }
  return false;
}

std::string text_at(const std::string& process, uint64_t address) {
  std::array<char, PATH_MAX + 1> text{};
  const int memory = ::open((process + "/mem").c_str(), O_RDONLY | O_CLOEXEC);
  if (memory < 0) return {};
  [[maybe_unused]] const ssize_t size =
      ::pread(memory, text.data(), PATH_MAX, static_cast<off_t>(address));
  ::close(memory);
  return text.data();
}

// The kernel answers from its cache, so this asks no mount.
std::string directory_of(const std::string& process, int descriptor) {
  const std::string link = descriptor == AT_FDCWD ? "/cwd" : "/fd/" + std::to_string(descriptor);
  std::error_code unknown;
  return std::filesystem::read_symlink(process + link, unknown);
}

ProgramPath path_in(const std::string& process, const Arguments& arguments, size_t at,
                    bool after_directory) {
  const int start = after_directory ? static_cast<int>(arguments[at - 1]) : AT_FDCWD;
  return {directory_of(process, start), text_at(process, arguments[at])};
}

// The system call in which a thread sleeps.
struct SeenCall {
  enum State : uint8_t { hidden, running, known } state = hidden;
  long number = 0;
  Arguments arguments = {};
};

SeenCall call_in(const std::string& process) {
  std::ifstream file(process + "/syscall");
  std::string number;
  if (file >> number && number == "running") return {SeenCall::running};
  SeenCall call{SeenCall::known, std::strtol(number.c_str(), nullptr, 10)};
  for (uint64_t& argument : call.arguments) file >> std::hex >> argument;
  return file ? call : SeenCall();
}

}  // namespace

ProgramState state_of_program(uint32_t pid) {
  std::map<std::string, std::string> status = status_of(pid);
  if (status.empty()) return ProgramState::unknown;
  const uint64_t pending = pending_signals(status) & ~signals_in(status["SigBlk"]);
  // The kernel turns most fatal signals into SIGKILL. A handler for SIGTERM wants to finish its
  // work.
  uint64_t ending = 0;
  for (const int number : {SIGKILL, SIGTERM, SIGHUP, SIGQUIT, SIGABRT}) ending |= bit_of(number);
  ending = (ending & ~signals_in(status["SigCgt"])) | bit_of(SIGINT);
  if ((pending & ending) != 0) return ProgramState::told_to_end;
  const bool has_memory = status.contains("VmSize");
  return has_memory || is_kernel_thread(status) ? ProgramState::running : ProgramState::exiting;
}

bool is_dying(uint32_t pid) {
  std::map<std::string, std::string> status = status_of(pid);
  if (status.empty()) return false;
  return !status.contains("VmSize") || (pending_signals(status) & bit_of(SIGKILL)) != 0;
}

// It is the 52nd field. The second is a name in parentheses.
int exit_status_of_program(uint32_t pid) {
  std::string line;
  const std::string process = folder_of_program(pid);
  if (!process.empty()) std::getline(std::ifstream(process + "/stat"), line);
  std::istringstream fields(line.substr(line.rfind(')') + 1));
  std::string field;
  for (int number = 3; number <= 52; ++number) fields >> field;
  const auto status = static_cast<int>(std::strtol(field.c_str(), nullptr, 10));
  return fields && status != 0 ? status : SIGKILL;
}

std::vector<uint32_t> groups_of_program(uint32_t pid) {
  return numbers_in(status_of(pid)["Groups"], kCallerGroupsMax);
}

// overlayfs and io_uring may act with other credentials than their thread has.
Credentials credentials_of_program(uint32_t pid, uint32_t uid, uint32_t owner) {
  constexpr size_t kFileSystemUid = 3;
  std::map<std::string, std::string> status = status_of(pid);
  const std::vector<uint32_t> uids = numbers_in(status["Uid"], kFileSystemUid + 1);
  if (uids.size() <= kFileSystemUid || uids[kFileSystemUid] != uid || is_kernel_thread(status)) {
    return {};
  }
  uint64_t capabilities = std::strtoull(status["CapEff"].c_str(), nullptr, 16);
  if (capabilities != 0 && !governs(folder_of_program(pid), owner)) capabilities = 0;
  const auto has = [&](int capability) { return (capabilities >> capability & 1) != 0; };
  return {true, numbers_in(status["Groups"], kCallerGroupsMax), has(CAP_CHOWN) || has(CAP_FOWNER),
          has(CAP_DAC_OVERRIDE) || has(CAP_DAC_READ_SEARCH)};
}

std::optional<SystemCall> call_of_program(uint32_t pid, const Trail& trail) {
  const std::string process = folder_of_program(pid);
  if (process.empty()) return SystemCall::unknown;
  std::map<std::string, std::string> status = status_of(pid);
  if (is_kernel_thread(status)) return SystemCall::not_repeated;
  if (is_between_programs(process)) return SystemCall::other;
  const SeenCall seen = call_in(process);
  if (seen.state == SeenCall::running) return std::nullopt;
  if (seen.state == SeenCall::hidden) return SystemCall::unknown;
  const long call = seen.number;
  const Arguments& arguments = seen.arguments;
  if (trail.empty()) return kind_of(call, arguments);
  if (trail.front() == kByTimeName && (call == SYS_newfstatat || call == SYS_statx) &&
      ends_below(trail, 3, path_in(process, arguments, 1, true))) {
    return SystemCall::seeks_version;
  }
  std::optional<PathArguments> paths = paths_of(call);
  if (!paths && trail.front() == kSnapshotsName) paths = paths_if_free(call, arguments);
  if (!paths) return kind_of(call, arguments);
  const auto path = [&](size_t at) {
    return path_in(process, arguments, at, paths->after_directory);
  };
  return place_look_up(trail, path(paths->made),
                       paths->linked ? path(*paths->linked) : ProgramPath());
}

// A thread that writes is not inside execve(2), and no other thread gets there before it has ended.
// The writer is about to sleep, so a short wait is enough most times.
std::optional<SystemCall> write_of_program(uint32_t pid) {
  constexpr int kYieldsMax = 16;
  const std::string process = folder_of_program(pid);
  SeenCall seen = process.empty() ? SeenCall() : call_in(process);
  for (int yields = 0; seen.state == SeenCall::running; seen = call_in(process)) {
    if (++yields > kYieldsMax) return std::nullopt;
    ::sched_yield();
  }
  return seen.state == SeenCall::known ? kind_of(seen.number, seen.arguments) : SystemCall::unknown;
}

std::optional<CallEffect> effect_of_program(uint32_t pid) {
  const std::string process = folder_of_program(pid);
  std::map<std::string, std::string> status = status_of(pid);
  if (status.empty() || is_kernel_thread(status)) return CallEffect::unknown;
  if (is_between_programs(process)) return CallEffect::reads;
  const SeenCall seen = call_in(process);
  if (seen.state == SeenCall::running) return std::nullopt;
  return seen.state == SeenCall::known ? effect_of(seen.number, seen.arguments)
                                       : CallEffect::unknown;
}

std::vector<uint32_t> blocked_threads() {
  std::vector<uint32_t> blocked;
  for (const std::string& process : numbered_folders("/proc")) {
    for (const std::string& thread : numbered_folders(process + "/task")) {
      if (!status_in(thread)["State"].contains('D')) continue;
      const int64_t pid = pid_of_proc_folder("/proc" + thread.substr(thread.rfind('/')));
      if (pid != 0) blocked.push_back(static_cast<uint32_t>(pid));
    }
  }
  return blocked;
}

}  // namespace dfs::mount
