#include "cli/kube/node/mount_start.h"

#include <fcntl.h>
#include <sched.h>
#include <sys/file.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <fstream>
#include <iostream>

#include "actors/client/descriptor.h"
#include "actors/client/paths.h"
#include "broker/whole_file.h"
#include "cli/kube/node/cgroups.h"
#include "cli/local/mount_table.h"
#include "cli/parsing/exit_codes.h"
#include "cli/terminal/programs.h"

namespace dfs::kube {

namespace {

Result<void> checked(long status, const char* what, const std::string& name) {
  return status >= 0 ? Result<void>() : local_error(what, name, errno);
}

// The new namespace has nothing of the container, and no mount of a pod. Only the folder of the
// volume stays shared, so the driver sees the mount, and its unmount ends it.
Result<void> move_into_house(const MountHouse& house, const std::string& folder) {
  const std::string root = house.root();
  DFS_CHECK(checked(::unshare(CLONE_NEWNS), "cannot make", "a mount namespace"));
  const Descriptor shared(
      ::open_tree(AT_FDCWD, folder.c_str(), OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC));
  DFS_CHECK(checked(shared.get(), "cannot clone", folder));
  // Without this, the steps below would unmount the volumes of all pods.
  DFS_CHECK(checked(::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr),
                    "cannot make private", "/"));
  const auto mount_there = [&](const std::string& source, const char* inside, const char* type) {
    const std::string target = root + inside;
    const auto flags = type == nullptr ? MS_BIND : MS_NOSUID | MS_NODEV | MS_NOEXEC;
    return checked(::mount(source.c_str(), target.c_str(), type, flags, nullptr), "cannot mount",
                   target);
  };
  DFS_CHECK(mount_there(root, "", nullptr));
  DFS_CHECK(mount_there(house.rescued(), "/rescued", nullptr));
  DFS_CHECK(mount_there("proc", "/proc", "proc"));
  DFS_CHECK(mount_there("sysfs", "/sys", "sysfs"));
  (void)mount_there("fusectl", "/sys/fs/fuse/connections", "fusectl");  // a mount works without it
  DFS_CHECK(checked(
      ::move_mount(shared.get(), "", AT_FDCWD, (root + "/volume").c_str(), MOVE_MOUNT_F_EMPTY_PATH),
      "cannot attach", folder));
  DFS_CHECK(checked(::chdir(root.c_str()), "cannot enter", root));
  DFS_CHECK(checked(::syscall(SYS_pivot_root, ".", "."), "cannot change the root to", root));
  DFS_CHECK(checked(::umount2(".", MNT_DETACH), "cannot leave", "the container"));
  return checked(::chdir("/"), "cannot enter", root);
}

Result<int> start_in_house(const MountHouse& house, const std::string& handle,
                           const std::string& settings) {
  const std::string folder = house.folder_of(handle);
  // The child of a driver that was killed may still be at work.
  const Descriptor lock(::open((folder + kFolderLock).c_str(), O_CREAT | O_RDWR | O_CLOEXEC, 0600));
  DFS_CHECK(checked(::flock(lock.get(), LOCK_EX), "cannot lock", folder));
  if (cli::mount_at(folder + kFolderMountPoint)) return cli::kExitOk;
  ::unlink((folder + kFolderWarning).c_str());
  if (const Result<void> left = leave_container_groups(); !left) {
    std::ofstream(folder + kFolderWarning)
        << "the mount cannot leave the cgroup of the driver, so it ends with the driver's pod: "
        << left.error().text;
  }
  ::setsid();
  DFS_CHECK(move_into_house(house, folder));
  const std::string own = std::string("cache-size=0,ticket-dir=/volume/state,ticket=@") +
                          kHouseToken + ",log-file=/volume/mount.log,rescue-dir=/rescued/" +
                          base_name(folder);
  DFS_VALUE(const pid_t child, cli::start_program({kHouseProgram, cli::kSourceMark + handle,
                                                   std::string("/volume") + kFolderMountPoint, "-o",
                                                   settings.empty() ? own : settings + "," + own}));
  return cli::wait_for_program(child, [] { return false; });
}

}  // namespace

Result<void> start_mount(const MountHouse& house, const Credentials& credentials,
                         const std::string& handle, const std::vector<std::string>& settings) {
  const std::string folder = house.folder_of(handle);
  DFS_CHECK(house.renew_credentials(credentials));
  DFS_VALUE(const pid_t child,
            cli::start_program({"/proc/self/exe", kStartCommand, house.plugin_directory(), handle,
                                with_commas(settings)},
                               {{"DFS_BROKER", credentials.brokers},
                                {"DFS_CLUSTER_FILE", kHouseCluster},
                                {"DFS_CLUSTER_KEY", credentials.cluster_keys}}));
  const int status = cli::wait_for_program(child, [] { return false; });
  if (status == cli::kExitOk) return {};
  const Result<std::string> said = read_whole_file(folder + kFolderSaid);
  std::string text = said ? said->substr(0, said->find_last_not_of('\n') + 1) : "";
  text.erase(0, text.rfind('\n') + 1);
  if (text.empty()) text = "mount.zdfs has ended with status " + std::to_string(status);
  switch (status) {
    case cli::kExitUnavailable:
      return Error{Code::unavailable, text, {{"brokers", credentials.brokers}}};
    case cli::kExitDenied:
      return {Code::denied, text};
    default:
      return {Code::local_io, text};
  }
}

int run_mount_starter(const MountHouse& house, const std::string& handle,
                      const std::string& settings) {
  // The runtime waits until all writers have closed the output of a container.
  const std::string said = house.folder_of(handle) + kFolderSaid;
  const Descriptor output(::open(said.c_str(), O_CREAT | O_RDWR | O_TRUNC | O_CLOEXEC, 0600));
  if (!output.is_open()) return cli::kExitFailed;
  for (const int standard : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO})
    ::dup2(output.get(), standard);
  const Result<int> status = start_in_house(house, handle, settings);
  if (!status) std::cerr << status.error().text << std::endl;
  return status ? *status : cli::kExitFailed;
}

}  // namespace dfs::kube
