#include "actors/mount/processes.h"

#include <csignal>
#include <fstream>
#include <sstream>

#include "messages/caller.h"

namespace dfs::mount {

namespace {

std::map<std::string, std::string> status_of(uint32_t pid) {
  std::map<std::string, std::string> fields;
  std::ifstream file("/proc/" + std::to_string(pid) + "/status");
  for (std::string name, value; std::getline(file, name, ':') && std::getline(file, value);) {
    fields[name] = value;
  }
  return fields;
}

}  // namespace

ProgramState state_of_program(uint32_t pid) {
  std::map<std::string, std::string> status = status_of(pid);
  if (status.empty()) return ProgramState::unknown;
  const auto mask = [&](const char* name) {
    return std::strtoull(status[name].c_str(), nullptr, 16);
  };
  const uint64_t pending = (mask("SigPnd") | mask("ShdPnd")) & ~mask("SigBlk");
  // The kernel turns most fatal signals into SIGKILL. A handler for SIGTERM wants to finish its
  // work.
  uint64_t ending = 0;
  for (const int number : {SIGKILL, SIGTERM, SIGHUP, SIGQUIT, SIGABRT})
    ending |= 1u << (number - 1);
  ending = (ending & ~mask("SigCgt")) | 1u << (SIGINT - 1);
  if ((pending & ending) != 0) return ProgramState::told_to_end;
  const bool has_memory = status.contains("VmSize");
  const bool is_kernel_thread = std::strtoul(status["PPid"].c_str(), nullptr, 10) == 2;
  return has_memory || is_kernel_thread ? ProgramState::running : ProgramState::exiting;
}

std::vector<uint32_t> groups_of_program(uint32_t pid) {
  std::istringstream line(status_of(pid)["Groups"]);
  std::vector<uint32_t> groups;
  for (uint32_t gid = 0; groups.size() < kCallerGroupsMax && line >> gid;) groups.push_back(gid);
  return groups;
}

}  // namespace dfs::mount
