#include "actors/client/trees/local/listing.h"

#include <dirent.h>
#include <fcntl.h>
#include <sys/xattr.h>

#include <algorithm>
#include <cerrno>
#include <climits>
#include <filesystem>
#include <memory>

#include "actors/client/descriptor.h"
#include "actors/client/local_attributes.h"
#include "actors/client/paths.h"

namespace dfs::trees {

namespace {

constexpr int64_t kNsInMs = 1'000'000;

// Whether it has lists or attributes that travel.
bool has_more(const std::string& path) {
  const ssize_t size = ::llistxattr(path.c_str(), nullptr, 0);
  if (size <= 0) return false;
  std::string names(static_cast<size_t>(size), '\0');
  const ssize_t got = ::llistxattr(path.c_str(), names.data(), names.size());
  if (got < 0) return true;
  names.resize(static_cast<size_t>(got));
  return ('\0' + names).contains(std::string("\0user.", 6)) || names.contains("system.posix_acl");
}

// Fills `info` for the entry that was `found` at `path`. Returns errno, or 0.
int describe_local(const std::string& path, const struct stat& found, LocalDetails details,
                   InodeInfo& info) {
  info.ino = found.st_ino;
  info.version = found.st_dev;
  info.type = type_in_mode(found.st_mode);
  info.mode = found.st_mode & 07777;
  info.mode_known = true;
  info.uid = found.st_uid;
  info.gid = found.st_gid;
  info.size = static_cast<uint64_t>(found.st_size);
  info.links = found.st_nlink;
  info.device = found.st_rdev;
  info.crc32c_known = false;
  const int64_t time = modified_ns(found);
  info.modified_ns = static_cast<uint32_t>((time % kNsInMs + kNsInMs) % kNsInMs);
  info.modified_ms = (time - info.modified_ns) / kNsInMs;
  if (info.type == FileType::link) {
    std::error_code unread;
    info.target = std::filesystem::read_symlink(path, unread).string();
    return unread.value();
  }
  if (details.list_bits) info.list_bits = info.mode & ~plain_mode(path, found);
  if (details.has_xattrs) info.has_xattrs = has_more(path);
  return 0;
}

}  // namespace

Result<InodeInfo> stat_local(const std::string& path, bool follows, LocalDetails details) {
  struct stat found {};
  InodeInfo info;
  const bool failed = (follows ? ::stat : ::lstat)(path.c_str(), &found) != 0;
  const int error = failed ? errno : describe_local(path, found, details, info);
  if (error != 0) return local_error("cannot look at", path, error);
  return info;
}

Result<ListReply> list_local(const std::string& directory, LocalDetails details) {
  const std::unique_ptr<DIR, int (*)(DIR*)> open(::opendir(directory.c_str()), ::closedir);
  if (open == nullptr) return local_error("cannot list", directory, errno);
  std::vector<std::string> names;
  while (true) {
    errno = 0;
    const dirent* const found = ::readdir(open.get());
    if (found == nullptr) break;
    const std::string_view name = found->d_name;
    if (name != "." && name != "..") names.emplace_back(name);
  }
  if (errno != 0) return local_error("cannot list", directory, errno);
  std::sort(names.begin(), names.end());
  ListReply page;
  page.entries.reserve(names.size());
  for (std::string& name : names) {
    const std::string path = join_path(directory, name);
    // Some file systems have longer names than the cluster. The walk would pass over such a name.
    if (bad_name(name) != nullptr) return local_error("cannot copy", path, ENAMETOOLONG);
    // fstatat() would find such an entry, but all later calls take its whole path.
    if (path.size() >= PATH_MAX) return local_error("cannot look at", path, ENAMETOOLONG);
    struct stat found {};
    InodeInfo info;
    const bool failed =
        ::fstatat(::dirfd(open.get()), name.c_str(), &found, AT_SYMLINK_NOFOLLOW) != 0;
    const int error = failed ? errno : describe_local(path, found, details, info);
    if (error == ENOENT) continue;
    if (error != 0) return local_error("cannot look at", path, error);
    page.entries.push_back({std::move(name), std::move(info)});
  }
  return page;
}

}  // namespace dfs::trees
