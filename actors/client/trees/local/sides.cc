#include "actors/client/trees/local/sides.h"

#include <sys/vfs.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>

#include "actors/client/descriptor.h"
#include "actors/client/local_files.h"
#include "messages/encoding/crc32c.h"

namespace dfs::cli {

namespace {

constexpr int64_t kSecond = 1'000'000'000;
constexpr int64_t kCoarsest = 2 * kSecond;  // of FAT
// What every file system can tell: FAT begins in 1980, the inodes of ext3 end in 2038.
constexpr int64_t kFirstTime = 315'532'800 * kSecond;
constexpr int64_t kLastTime = 2'147'483'647 * kSecond;

std::string owner_text(uint32_t uid, uint32_t gid) {
  return std::to_string(uid) + ":" + std::to_string(gid);
}

std::string comparable_text(const GivenAttributes& given) {
  std::string text;
  for (const auto* list : {&given.acl, &given.default_acl}) {
    for (const AclEntry& entry : *list) {
      text += std::to_string(static_cast<int>(entry.tag)) + ":" + std::to_string(entry.id) + ":" +
              std::to_string(entry.rights) + " ";
    }
    text += "\n";
  }
  for (const Xattr& one : given.xattrs) {
    text += one.name + " " + std::to_string(one.value.bytes.size()) + " " + one.value.bytes;
  }
  return text;
}

// FAT and its like have one mode for all files, whatever is set.
bool keeps_modes(const std::string& path) {
  struct statfs about {};
  if (::statfs(path.c_str(), &about) != 0) return true;
  constexpr std::array<uint32_t, 5> kWithout = {0x4d44, 0x2011bab0, 0x5346544e, 0x7366746e, 0x482b};
  return std::find(kWithout.begin(), kWithout.end(), static_cast<uint32_t>(about.f_type)) ==
         kWithout.end();
}

// Whether it has lists or attributes that travel.
bool has_more(const std::string& path) {
  const ssize_t size = ::llistxattr(path.c_str(), nullptr, 0);
  if (size <= 0) return false;
  std::string names(static_cast<size_t>(size), '\0');
  const ssize_t got = ::llistxattr(path.c_str(), names.data(), names.size());
  if (got < 0) return true;
  names.resize(static_cast<size_t>(got));
  return ('\0' + names).find(std::string("\0user.", 6)) != std::string::npos ||
         names.find("system.posix_acl") != std::string::npos;
}

}  // namespace

LocalSide::LocalSide(FileAttributes& attributes, std::string root)
    : attributes_(attributes), root_(std::move(root)), keeps_modes_(keeps_modes(root_)) {}

std::string LocalSide::path_of(const std::string& relative) const {
  return relative.empty() ? root_ : join_path(root_, relative);
}

SyncEntry LocalSide::entry_of(const std::string& path, LocalEntry entry) {
  SyncEntry seen;
  seen.name = std::move(entry.name);
  seen.kind = entry.directory() ? SyncEntry::Kind::directory
              : entry.file()    ? SyncEntry::Kind::file
              : entry.link()    ? SyncEntry::Kind::link
                                : SyncEntry::Kind::other;
  seen.target = std::move(entry.target);
  seen.size = static_cast<uint64_t>(entry.info.st_size);
  seen.modified_ns = modified_ns(entry.info);
  const FileType type = entry.directory() ? FileType::directory : FileType::file;
  if (!entry.link() && keeps_modes_) {
    const bool all = attributes_.all();
    const uint32_t mode = all ? entry.info.st_mode : plain_mode(path, entry.info);
    seen.mode = travelling_mode(type, mode, all);
  }
  if (!attributes_.all() || !keeps_modes_) return seen;
  seen.owner = owner_text(attributes_.uid_there(entry.info.st_uid),
                          attributes_.gid_there(entry.info.st_gid));
  seen.has_more = !entry.link() && has_more(path);
  return seen;
}

Result<SyncEntry> LocalSide::root() {
  LocalEntry entry;
  if (::stat(root_.c_str(), &entry.info) != 0) return local_error("cannot look at", root_, errno);
  return entry_of(root_, std::move(entry));
}

Result<std::vector<SyncEntry>> LocalSide::list(const std::string& directory) {
  auto listed = list_local(path_of(directory));
  if (!listed) return listed.error();
  std::vector<SyncEntry> entries;
  for (LocalEntry& entry : *listed) {
    const std::string path = join_path(path_of(directory), entry.name);
    entries.push_back(entry_of(path, std::move(entry)));
  }
  return entries;
}

Result<uint32_t> LocalSide::crc32c(const std::string& file) {
  auto source = open_source(path_of(file));
  if (!source) return source.error();
  std::vector<char> bytes(kPartBytes);
  uint32_t crc = 0;
  for (uint64_t offset = 0;;) {
    auto got = (*source)->read(offset, bytes.data(), bytes.size());
    if (!got) return got.error();
    if (*got == 0) return crc;
    crc = dfs::crc32c(bytes.data(), *got, crc);
    offset += *got;
  }
}

Result<Told> LocalSide::told(const std::string& path) {
  const std::string full = path_of(path);
  struct stat info {};
  const int failed = path.empty() ? ::stat(full.c_str(), &info) : ::lstat(full.c_str(), &info);
  if (failed != 0) return local_error("cannot look at", full, errno);
  Unkept unkept;
  const LocalAttributes local = read_attributes(full, info, attributes_.all(), unkept);
  attributes_.count(unkept);
  return attributes_.told(S_ISDIR(info.st_mode)   ? FileType::directory
                          : S_ISLNK(info.st_mode) ? FileType::link
                                                  : FileType::file,
                          local);
}

Result<std::string> LocalSide::more(const std::string& path) {
  const auto given = told(path);
  if (!given) return given.error();
  return comparable_text(given->given);
}

bool LocalSide::keeps_as(const std::string& path, int64_t wanted, int64_t kept) {
  const int64_t apart = wanted > kept ? wanted - kept : kept - wanted;
  if (apart >= kCoarsest && wanted >= kFirstTime && wanted <= kLastTime) return false;
  const std::string full = path_of(path);
  const size_t slash = full.rfind('/');
  const auto known =
      time_as_kept(slash == std::string::npos ? "." : full.substr(0, slash + 1), wanted);
  // Where nothing can be tried, what is cut off counts for nothing.
  return known ? *known == kept : apart < kCoarsest && kept % 100 == 0 && kept <= wanted;
}

std::string RemoteSide::path_of(const std::string& relative) const {
  return relative.empty() ? root_ : join_path(root_, relative);
}

SyncEntry RemoteSide::entry_of(const std::string& name, const InodeInfo& info) const {
  SyncEntry entry;
  entry.name = name;
  entry.kind = info.type == FileType::directory ? SyncEntry::Kind::directory
               : info.type == FileType::file    ? SyncEntry::Kind::file
               : info.type == FileType::link    ? SyncEntry::Kind::link
                                                : SyncEntry::Kind::other;
  entry.target = info.target;
  entry.size = info.size;
  entry.modified_ns = time_of(info);
  entry.mode_known = info.mode_known;
  if (info.type != FileType::link) {
    entry.mode = travelling_mode(info, attributes_.all());
  }
  if (info.crc32c_known) entry.crc32c = info.crc32c;
  if (!attributes_.all()) return entry;
  entry.owner = owner_text(info.uid, info.gid);
  entry.has_more = info.has_acl || info.has_xattrs;
  return entry;
}

Result<SyncEntry> RemoteSide::root() {
  const auto info = context_.stat_followed(root_, context_.at);
  if (!info) return info.error();
  return entry_of("", *info);
}

Result<std::vector<SyncEntry>> RemoteSide::list(const std::string& directory) {
  std::vector<SyncEntry> entries;
  DFS_CHECK(for_each_entry(context_, path_of(directory), [&](const ListEntry& listed) {
    if (bad_name(listed.name) == nullptr) entries.push_back(entry_of(listed.name, listed.info));
    return !context_.interrupted();
  }));
  return entries;
}

Result<uint32_t> RemoteSide::crc32c(const std::string& file) {
  return Error{Code::unsupported, "the checksum of " + path_of(file) + " is not known"};
}

Result<Told> RemoteSide::told(const std::string& path) {
  const std::string full = path_of(path);
  const auto info =
      path.empty() ? context_.stat_followed(full, context_.at) : context_.stat(full, context_.at);
  if (!info) return info.error();
  const auto more = attributes_.more_of(full, context_.at);
  if (!more) return more.error();
  return attributes_.told(*info, *more);
}

Result<std::string> RemoteSide::more(const std::string& path) {
  const auto given = told(path);
  if (!given) return given.error();
  return comparable_text(given->given);
}

}  // namespace dfs::cli
