#include "cli/kube/node/mount_house.h"

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <mutex>

#include "actors/client/descriptor.h"
#include "actors/client/paths.h"
#include "broker/whole_file.h"
#include "cli/local/mount_table.h"
#include "cli/terminal/programs.h"
#include "messages/crypto/hashes.h"

namespace dfs::kube {

namespace {

constexpr size_t kProgramBytesMax = 1 << 30;
constexpr const char* kLoaderCache = "/etc/ld.so.cache";

// A file that has these bytes stays as it is. Any other one gets replaced by a rename.
Result<void> place_file(const std::string& path, const std::string& bytes, mode_t mode) {
  static std::mutex one_at_a_time;
  const std::lock_guard lock(one_at_a_time);
  const Result<std::string> present = read_whole_file(path, kProgramBytesMax);
  if (present && *present == bytes) return {};
  std::error_code ignored;
  std::filesystem::create_directories(parent_path(path), ignored);
  const std::string fresh = path + ".new";
  std::ofstream file(fresh, std::ios::binary);
  file << bytes;
  file.close();
  if (file && ::chmod(fresh.c_str(), mode) == 0 && ::rename(fresh.c_str(), path.c_str()) == 0)
    return {};
  return local_error("cannot write", path, errno);
}

Result<void> copy_into(const std::string& path, const std::string& source) {
  DFS_VALUE(const std::string bytes, read_whole_file(source, kProgramBytesMax));
  return place_file(path, bytes, 0755);
}

Result<std::vector<std::string>> libraries_of(const std::string& program, const std::string& list) {
  DFS_VALUE(const pid_t child,
            cli::start_program({"/bin/sh", "-c", R"("$0" --libraries >"$1")", program, list}));
  if (cli::wait_for_program(child, [] { return false; }) != 0) {
    return Error{Code::local_io, program + " does not name its libraries; the image is damaged"};
  }
  DFS_VALUE(const std::string text, read_whole_file(list));
  return words_in(text);
}

}  // namespace

std::string MountHouse::folder_of(const std::string& handle) const {
  return plugin_ + "/mounts/volumes/" + to_hex(hash_bytes(HashKind::sha256, handle)).substr(0, 32);
}

std::vector<std::string> MountHouse::folders() const {
  std::vector<std::string> all;
  std::error_code error;
  for (std::filesystem::directory_iterator each(plugin_ + "/mounts/volumes", error), end;
       !error && each != end; each.increment(error)) {
    all.push_back(each->path());
  }
  return all;
}

Result<void> MountHouse::open() const {
  const std::string top = plugin_ + "/mounts";
  std::error_code error;
  std::filesystem::create_directories(top, error);
  if (cli::source_of_mount(top).empty() &&
      ::mount("zdfs-mounts", top.c_str(), "tmpfs", MS_NOSUID, "mode=700") != 0) {
    Error refusal = local_error("cannot mount a tmpfs at", top, errno);
    refusal.text += "; the pod must be privileged";
    return refusal;
  }
  if (::mount(nullptr, top.c_str(), nullptr, MS_SHARED, nullptr) != 0) {
    return local_error("cannot share", top, errno);
  }
  for (const char* name : {"/dev", "/etc", "/proc", "/rescued", "/sys", "/volume"})
    std::filesystem::create_directories(root() + name, error);
  for (const std::string& path : {top + "/volumes", rescued()}) ::mkdir(path.c_str(), 0700);
  const std::pair<const char*, dev_t> devices[] = {{"/dev/fuse", makedev(10, 229)},
                                                   {"/dev/null", makedev(1, 3)},
                                                   {"/dev/urandom", makedev(1, 9)}};
  for (const auto& [name, number] : devices) {
    if (::mknod((root() + name).c_str(), S_IFCHR | 0600, number) != 0 && errno != EEXIST)
      return local_error("cannot make", root() + name, errno);
  }
  DFS_CHECK(place_file(root() + "/etc/nsswitch.conf", "hosts: files dns\n", 0644));
  return renew_name_service();
}

bool MountHouse::has_program() const {
  return ::access((root() + kHouseProgram).c_str(), X_OK) == 0;
}

Result<bool> MountHouse::has_this_program(const std::string& program) const {
  DFS_VALUE(const std::string own, read_whole_file(program, kProgramBytesMax));
  const Result<std::string> present = read_whole_file(root() + kHouseProgram, kProgramBytesMax);
  return present && *present == own;
}

Result<void> MountHouse::install(const std::string& program) const {
  DFS_VALUE(const std::vector<std::string> libraries,
            libraries_of(program, plugin_ + "/mounts/libraries"));
  for (const std::string& library : libraries) DFS_CHECK(copy_into(root() + library, library));
  // The loader finds a library outside of its usual folders only with this list.
  if (::access(kLoaderCache, R_OK) == 0) DFS_CHECK(copy_into(root() + kLoaderCache, kLoaderCache));
  return copy_into(root() + kHouseProgram, program);
}

Result<void> MountHouse::renew_name_service() const {
  for (const char* path : {"/etc/hosts", "/etc/resolv.conf"}) {
    const Result<std::string> text = read_whole_file(path);
    if (text) DFS_CHECK(place_file(root() + path, *text, 0644));
  }
  return {};
}

Result<void> MountHouse::renew_credentials(const Credentials& credentials) const {
  const std::string cluster = "broker = " + json_quote(credentials.brokers) +
                              "\ncluster-key = " + json_quote(credentials.cluster_keys) + "\n";
  DFS_CHECK(place_file(root() + kHouseCluster, cluster, 0644));
  return place_file(root() + kHouseToken, credentials.token + "\n", 0600);
}

}  // namespace dfs::kube
