#include "cli/kube/node/group_change.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <memory>
#include <vector>

#include "actors/client/descriptor.h"

namespace dfs::kube {

namespace {

using Listing = std::unique_ptr<DIR, int (*)(DIR*)>;

mode_t mode_for_group(const struct stat& found) {
  return (found.st_mode & 07777) | (S_ISDIR(found.st_mode) ? S_ISGID | 0770 : 0660);
}

bool has_group(const struct stat& found, gid_t group) {
  return found.st_gid == group && mode_for_group(found) == (found.st_mode & 07777);
}

// A pod on another node may remove entries meanwhile.
Result<void> unless_gone(bool is_done, const std::string& name) {
  if (is_done || errno == ENOENT || errno == ESTALE) return {};
  return local_error("cannot give the fsGroup to", name, errno);
}

// The descriptor holds the entry, so a link in its place changes nothing.
Result<void> change_entry(int entry, const std::string& name, gid_t group) {
  struct stat found {};
  if (::fstat(entry, &found) != 0) return unless_gone(false, name);
  if (S_ISLNK(found.st_mode) || has_group(found, group)) return {};
  const std::string held = "/proc/self/fd/" + std::to_string(entry);
  // A new group takes the set-id bits of a file away.
  const bool keeps_mode = mode_for_group(found) == (found.st_mode & 0777);
  return unless_gone(::fchownat(entry, "", static_cast<uid_t>(-1), group, AT_EMPTY_PATH) == 0 &&
                         (keeps_mode || ::chmod(held.c_str(), mode_for_group(found)) == 0),
                     name);
}

Listing open_listing(int parent, const char* name) {
  const int directory = ::openat(parent, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
  return {directory < 0 ? nullptr : ::fdopendir(directory), ::closedir};
}

}  // namespace

Result<void> give_to_group(const std::string& top, gid_t group) {
  struct stat found {};
  if (::stat(top.c_str(), &found) == 0 && has_group(found, group)) return {};
  std::vector<Listing> open;
  open.push_back(open_listing(AT_FDCWD, top.c_str()));
  if (!open.back()) return local_error("cannot list", "the volume", errno);
  while (!open.empty()) {
    const int directory = ::dirfd(open.back().get());
    errno = 0;
    const dirent* const next = ::readdir(open.back().get());
    if (next == nullptr) {
      DFS_CHECK(unless_gone(errno == 0, "a directory"));
      DFS_CHECK(change_entry(directory, "a directory", group));
      open.pop_back();
      continue;
    }
    const std::string name = next->d_name;
    if (name == "." || name == "..") continue;
    const Descriptor entry(::openat(directory, name.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC));
    if (!entry.is_open() || ::fstat(entry.get(), &found) != 0) {
      DFS_CHECK(unless_gone(false, name));
    } else if (!S_ISDIR(found.st_mode)) {
      DFS_CHECK(change_entry(entry.get(), name, group));
    } else if (Listing inner = open_listing(entry.get(), ".")) {
      open.push_back(std::move(inner));
    } else {
      DFS_CHECK(unless_gone(false, name));
    }
  }
  return {};
}

}  // namespace dfs::kube
