#include "cli/kube/node/cgroups.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/stat.h>
#include <unistd.h>

#include <iterator>
#include <set>
#include <sstream>

#include "actors/client/descriptor.h"
#include "broker/whole_file.h"

namespace dfs::kube {

namespace {

constexpr size_t kMountInfoBytesMax = 256 << 20;
constexpr int kGroupTries = 3;

Result<void> write_control(const std::string& path, const std::string& text) {
  const Descriptor file(::open(path.c_str(), O_WRONLY | O_CLOEXEC));
  if (file.is_open() && ::write(file.get(), text.data(), text.size()) >= 0) return {};
  return local_error("cannot write", path, errno);
}

Result<void> join_group_below(const std::string& top) {
  const std::string group = top + "/" + kMountsGroup;
  if (::mkdir(group.c_str(), 0755) != 0 && errno != EEXIST) {
    return local_error("cannot make", group, errno);
  }
  // In version 1, a new cpuset has no processors and no memory, and so takes no process.
  for (const char* name : {"/cpuset.cpus", "/cpuset.mems"}) {
    const Result<std::string> all = read_whole_file(top + name);
    if (all) (void)write_control(group + name, *all);
  }
  return write_control(group + "/cgroup.procs", "0");
}

}  // namespace

std::vector<std::string> hierarchies_in(const std::string& mount_info) {
  std::vector<std::string> tops;
  std::set<std::string> devices;
  std::istringstream lines(mount_info);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line);
    const std::vector<std::string> fields(std::istream_iterator<std::string>(words), {});
    if (fields.size() < 10) continue;
    const std::string& type = fields[fields.size() - 3];
    const bool is_usual = fields[4].starts_with("/sys/fs/cgroup");
    if ((type == "cgroup" || type == "cgroup2") && is_usual && devices.insert(fields[2]).second)
      tops.push_back(fields[4]);
  }
  return tops;
}

Result<void> leave_container_groups() {
  // With nsdelegate, as systemd mounts version 2, a process moves only inside its namespace.
  const Descriptor space(::open("/proc/1/ns/cgroup", O_RDONLY | O_CLOEXEC));
  if (!space.is_open() || ::setns(space.get(), CLONE_NEWCGROUP) != 0) {
    return local_error("cannot enter", "the cgroup namespace of the node", errno);
  }
  DFS_VALUE(const std::string table, read_whole_file("/proc/1/mountinfo", kMountInfoBytesMax));
  const std::vector<std::string> tops = hierarchies_in(table);
  if (tops.empty()) return {Code::not_found, "process 1 sees no cgroups in /sys/fs/cgroup"};
  for (const std::string& top : tops) {
    // systemd may remove a foreign group in the moment in which it is empty.
    Result<void> joined = join_group_below("/proc/1/root" + top);
    for (int tries = 1; !joined && tries < kGroupTries; ++tries)
      joined = join_group_below("/proc/1/root" + top);
    DFS_CHECK(joined);
  }
  return {};
}

}  // namespace dfs::kube
