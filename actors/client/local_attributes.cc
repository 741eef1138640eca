#include "actors/client/local_attributes.h"

#include <fcntl.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <cstring>
#include <fstream>
#include <map>
#include <string_view>

#include "actors/client/descriptor.h"
#include "messages/xattrs.h"

namespace dfs {

namespace {

constexpr int64_t kNsPerSecond = 1'000'000'000;
constexpr const char* kAccessList = "system.posix_acl_access";
constexpr const char* kDefaultList = "system.posix_acl_default";

// Access lists as Linux hands them out, in the byte order of the machine's file systems: little
// endian (include/uapi/linux/posix_acl_xattr.h).
struct ListedEntry {
  uint16_t tag = 0;
  uint16_t rights = 0;
  uint32_t id = 0;
};
constexpr uint32_t kListVersion = 2;
constexpr uint32_t kNoId = UINT32_MAX;
constexpr std::array<std::pair<AclTag, uint16_t>, 6> kTags = {{{AclTag::owner, 0x01},
                                                               {AclTag::user, 0x02},
                                                               {AclTag::owning_group, 0x04},
                                                               {AclTag::group, 0x08},
                                                               {AclTag::mask, 0x10},
                                                               {AclTag::others, 0x20}}};

bool names_one(AclTag tag) {
  return tag == AclTag::user || tag == AclTag::group;
}

constexpr std::array<std::pair<FileType, uint32_t>, 7> kTypeBits = {
    {{FileType::file, S_IFREG},
     {FileType::directory, S_IFDIR},
     {FileType::link, S_IFLNK},
     {FileType::fifo, S_IFIFO},
     {FileType::socket, S_IFSOCK},
     {FileType::block_device, S_IFBLK},
     {FileType::character_device, S_IFCHR}}};

// A file by its name or by its descriptor; the calls that work on attributes, of both.
class Place {
 public:
  explicit Place(std::string path) : name_(std::move(path)) {}
  Place(int fd, std::string name) : fd_(fd), name_(std::move(name)) {}
  const std::string& name() const { return name_; }

  bool look(struct stat& info) const {
    return (fd_ >= 0 ? ::fstat(fd_, &info) : ::lstat(name_.c_str(), &info)) == 0;
  }
  // Nothing: it is not there, or cannot be read; errno tells which.
  std::optional<std::string> get(const char* attribute) const {
    return read([&](char* out, size_t size) {
      return fd_ >= 0 ? ::fgetxattr(fd_, attribute, out, size)
                      : ::lgetxattr(name_.c_str(), attribute, out, size);
    });
  }
  std::optional<std::string> list() const {
    return read([&](char* out, size_t size) {
      return fd_ >= 0 ? ::flistxattr(fd_, out, size) : ::llistxattr(name_.c_str(), out, size);
    });
  }
  bool set(const char* attribute, const std::string& value) const {
    return (fd_ >= 0 ? ::fsetxattr(fd_, attribute, value.data(), value.size(), 0)
                     : ::lsetxattr(name_.c_str(), attribute, value.data(), value.size(), 0)) == 0;
  }
  bool remove(const char* attribute) const {
    return (fd_ >= 0 ? ::fremovexattr(fd_, attribute) : ::lremovexattr(name_.c_str(), attribute)) ==
           0;
  }
  bool own(uid_t uid, gid_t gid) const {
    return (fd_ >= 0 ? ::fchown(fd_, uid, gid) : ::lchown(name_.c_str(), uid, gid)) == 0;
  }
  bool mode(mode_t mode) const {
    return (fd_ >= 0 ? ::fchmod(fd_, mode) : ::chmod(name_.c_str(), mode)) == 0;
  }
  bool times(const timespec (&times)[2]) const {
    return (fd_ >= 0 ? ::futimens(fd_, times)
                     : ::utimensat(AT_FDCWD, name_.c_str(), times, AT_SYMLINK_NOFOLLOW)) == 0;
  }

 private:
  // Asks for the size first; what grows in between is read again.
  template <class Read>
  static std::optional<std::string> read(const Read& call) {
    std::string bytes;
    while (true) {
      const ssize_t size = call(nullptr, 0);
      if (size <= 0) return size == 0 ? std::optional<std::string>("") : std::nullopt;
      bytes.resize(static_cast<size_t>(size));
      const ssize_t got = call(bytes.data(), bytes.size());
      if (got < 0 && errno == ERANGE) continue;
      if (got < 0) return std::nullopt;
      bytes.resize(static_cast<size_t>(got));
      return bytes;
    }
  }

  int fd_ = -1;
  std::string name_;
};

std::vector<std::string> names_in(const std::string& list) {
  std::vector<std::string> names;
  for (size_t at = 0; at < list.size();) {
    names.emplace_back(list.c_str() + at);
    at += names.back().size() + 1;
  }
  std::sort(names.begin(), names.end());
  return names;
}

// Root carries capabilities and trusted attributes too. Security labels belong to their machine.
bool travels(const std::string& name) {
  const bool roots = name.starts_with("trusted.") || name == "security.capability";
  return name.starts_with(kXattrPrefix) || (roots && ::geteuid() == 0);
}

std::optional<std::vector<AclEntry>> read_list(const Place& place, const char* which,
                                               Unkept& unkept) {
  const auto bytes = place.get(which);
  // A file without one, or on a file system that has none.
  if (!bytes) return std::vector<AclEntry>();
  auto list = acl_of_kernel(*bytes);
  if (list && bad_acl(*list) == nullptr) return list;
  unkept.acl = true;
  return std::nullopt;
}

std::optional<std::vector<Xattr>> read_xattrs(const Place& place, Unkept& unkept) {
  const auto list = place.list();
  std::vector<Xattr> found;
  if (!list) return found;
  for (const std::string& name : names_in(*list)) {
    if (!travels(name)) {
      unkept.other_xattrs |= !name.starts_with("system.");
      continue;
    }
    auto value = place.get(name.c_str());
    if (value) found.push_back({name, {std::move(*value)}});
  }
  if (bad_xattrs(found) == nullptr) return found;
  unkept.xattrs = true;
  return std::nullopt;
}

// A list that cannot be read may give all that the mode says.
uint32_t mode_without_list(const Place& place, const struct stat& info) {
  const uint32_t mode = info.st_mode & 07777;
  if (S_ISLNK(info.st_mode) || (mode & 070) == 0) return mode;
  const auto bytes = place.get(kAccessList);
  if (!bytes) return mode;
  const auto list = acl_of_kernel(*bytes);
  return mode & ~(list ? bits_of_list(*list) : 070);
}

LocalAttributes read_all(const Place& place, const struct stat& info, bool all, Unkept& unkept) {
  LocalAttributes read;
  read.mode = all ? info.st_mode & 07777 : mode_without_list(place, info);
  read.modified_ns = modified_ns(info);
  if (!all) return read;
  read.uid = info.st_uid;
  read.gid = info.st_gid;
  if (S_ISLNK(info.st_mode)) return read;
  read.acl = read_list(place, kAccessList, unkept);
  if (S_ISDIR(info.st_mode)) read.default_acl = read_list(place, kDefaultList, unkept);
  read.xattrs = read_xattrs(place, unkept);
  return read;
}

bool is_refusal(int number) {
  return number == EPERM || number == EACCES || number == ENOTSUP || number == EINVAL ||
         number == ENOSYS || number == EOVERFLOW;
}

// One user of a machine gives nothing away to another; root does.
void set_owner(const Place& place, const struct stat& now, const LocalAttributes& wanted,
               Unkept& unkept) {
  const uid_t uid = wanted.uid.value_or(now.st_uid);
  const gid_t gid = wanted.gid.value_or(now.st_gid);
  if (uid == now.st_uid && gid == now.st_gid) return;
  if (place.own(uid, gid)) return;
  unkept.owner = true;
  if (gid != now.st_gid) (void)place.own(now.st_uid, gid);
}

void set_list(const Place& place, const char* which, const std::vector<AclEntry>& list,
              Unkept& unkept) {
  if (!list.empty()) {
    unkept.acl |= !place.set(which, acl_for_kernel(list));
  } else if (!place.remove(which)) {
    unkept.acl |= errno != ENODATA && errno != ENOTSUP;
  }
}

void set_xattrs(const Place& place, const std::vector<Xattr>& wanted, Unkept& unkept) {
  std::map<std::string, const std::string*> left;
  for (const Xattr& one : wanted) {
    if (travels(one.name)) left[one.name] = &one.value.bytes;
    unkept.other_xattrs |= !travels(one.name);
  }
  for (const std::string& name : names_in(place.list().value_or(""))) {
    if (!travels(name)) continue;
    const auto same = left.find(name);
    if (same == left.end()) {
      unkept.xattrs |= !place.remove(name.c_str());
    } else if (place.get(name.c_str()) == *same->second) {
      left.erase(same);
    }
  }
  for (const auto& [name, value] : left) unkept.xattrs |= !place.set(name.c_str(), *value);
}

timespec timespec_of(int64_t ns) {
  const int64_t rest = ((ns % kNsPerSecond) + kNsPerSecond) % kNsPerSecond;
  return {(ns - rest) / kNsPerSecond, rest};
}

Result<Unkept> set_all(const Place& place, const LocalAttributes& wanted) {
  Unkept unkept;
  struct stat now {};
  if (!place.look(now)) return local_error("cannot look at", place.name(), errno);
  const bool link = S_ISLNK(now.st_mode);
  set_owner(place, now, wanted, unkept);
  // A new owner takes setuid and setgid away, so the mode comes after it; a list changes the mode
  // and the mode a list, so the mode comes after that as well.
  if (wanted.acl && !link) set_list(place, kAccessList, *wanted.acl, unkept);
  if (wanted.default_acl && S_ISDIR(now.st_mode)) {
    set_list(place, kDefaultList, *wanted.default_acl, unkept);
  }
  if (wanted.xattrs && !link) set_xattrs(place, *wanted.xattrs, unkept);
  if (wanted.mode && !link) {
    uint32_t mode = *wanted.mode & 07777;
    if (unkept.owner && !S_ISDIR(now.st_mode)) mode &= 01777;
    // The list is what kept the group out, where only some of it may read.
    if (unkept.acl && wanted.acl && !wanted.acl->empty()) mode &= ~070u;
    if (!place.look(now)) return local_error("cannot look at", place.name(), errno);
    if ((now.st_mode & 07777) != mode && !place.mode(mode)) {
      if (!is_refusal(errno)) return local_error("cannot set the mode of", place.name(), errno);
      unkept.mode = true;
    }
  }
  if (!wanted.modified_ns) return unkept;
  const timespec times[2] = {{0, UTIME_OMIT}, timespec_of(*wanted.modified_ns)};
  if (!place.times(times)) {
    if (!is_refusal(errno)) return local_error("cannot set the time of", place.name(), errno);
    unkept.time = true;
  }
  return unkept;
}

// An empty file that nothing else sees, or for a moment only.
Result<Descriptor> open_nameless(const std::string& directory) {
  Descriptor fd(::open(directory.c_str(), O_TMPFILE | O_RDWR | O_CLOEXEC, 0600));
  if (fd.is_open()) return fd;
  struct stat before {};
  if (::stat(directory.c_str(), &before) != 0) return local_error("cannot open", directory, errno);
  std::string name = directory + "/.zdfs-time-XXXXXX";
  fd = Descriptor(::mkostemp(name.data(), O_CLOEXEC));
  if (!fd.is_open()) return local_error("cannot make a file in", directory, errno);
  (void)::unlink(name.c_str());
  const timespec times[2] = {before.st_atim, before.st_mtim};
  (void)::utimensat(AT_FDCWD, directory.c_str(), times, 0);
  return fd;
}

}  // namespace

std::optional<std::vector<AclEntry>> acl_of_kernel(std::string_view bytes) {
  std::vector<AclEntry> list;
  uint32_t version = 0;
  if (bytes.size() < sizeof version) return std::nullopt;
  std::memcpy(&version, bytes.data(), sizeof version);
  bytes.remove_prefix(sizeof version);
  if (version != kListVersion || bytes.size() % sizeof(ListedEntry) != 0) return std::nullopt;
  for (; !bytes.empty(); bytes.remove_prefix(sizeof(ListedEntry))) {
    ListedEntry entry;
    std::memcpy(&entry, bytes.data(), sizeof entry);
    const auto* const tag = std::find_if(
        kTags.begin(), kTags.end(), [&](const auto& known) { return known.second == entry.tag; });
    if (tag == kTags.end()) return std::nullopt;
    list.push_back({tag->first, names_one(tag->first) ? entry.id : 0, entry.rights & 7u});
  }
  return list;
}

std::string acl_for_kernel(const std::vector<AclEntry>& list) {
  std::string bytes(reinterpret_cast<const char*>(&kListVersion), sizeof kListVersion);
  std::vector<ListedEntry> entries;
  for (const AclEntry& entry : list) {
    const auto* const tag = std::find_if(
        kTags.begin(), kTags.end(), [&](const auto& known) { return known.first == entry.tag; });
    entries.push_back({tag->second, static_cast<uint16_t>(entry.rights & 7u),
                       names_one(entry.tag) ? entry.id : kNoId});
  }
  std::sort(entries.begin(), entries.end(), [](const ListedEntry& a, const ListedEntry& b) {
    return std::pair(a.tag, a.id) < std::pair(b.tag, b.id);
  });
  for (const ListedEntry& entry : entries) {
    bytes.append(reinterpret_cast<const char*>(&entry), sizeof entry);
  }
  return bytes;
}

FileType type_in_mode(uint32_t mode) {
  for (const auto& [type, bits] : kTypeBits) {
    if (bits == (mode & S_IFMT)) return type;
  }
  return FileType::file;
}

uint32_t mode_of_type(FileType type) {
  for (const auto& [known, bits] : kTypeBits) {
    if (known == type) return bits;
  }
  return S_IFREG;
}

Unkept& Unkept::operator|=(const Unkept& other) {
  mode |= other.mode;
  time |= other.time;
  owner |= other.owner;
  acl |= other.acl;
  xattrs |= other.xattrs;
  other_xattrs |= other.other_xattrs;
  return *this;
}

// File systems know years that nanoseconds cannot count: then it is the last that they can.
int64_t modified_ns(const struct stat& info) {
  constexpr int64_t kSecondsMax = INT64_MAX / kNsPerSecond - 1;
  const int64_t seconds = std::clamp<int64_t>(info.st_mtim.tv_sec, -kSecondsMax, kSecondsMax);
  return seconds * kNsPerSecond + info.st_mtim.tv_nsec;
}

uint32_t plain_mode(const std::string& path, const struct stat& info) {
  return mode_without_list(Place(path), info);
}

LocalAttributes read_attributes(const std::string& path, const struct stat& info, bool all,
                                Unkept& unkept) {
  return read_all(Place(path), info, all, unkept);
}

LocalAttributes read_attributes(int fd, const struct stat& info, bool all, Unkept& unkept) {
  return read_all(Place(fd, ""), info, all, unkept);
}
Result<Unkept> set_attributes(const std::string& path, const LocalAttributes& wanted) {
  return set_all(Place(path), wanted);
}

Result<Unkept> set_attributes(int fd, const std::string& name, const LocalAttributes& wanted) {
  return set_all(Place(fd, name), wanted);
}

uint32_t process_umask() {
  // umask(2) tells the mask only by changing it, for all threads.
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);) {
    unsigned mask = 0;
    if (std::sscanf(line.c_str(), "Umask: %o", &mask) == 1) return mask;
  }
  return 022;
}

uint32_t usual_rights(const std::string& directory) {
  const auto bytes = Place(directory + "/.").get(kDefaultList);
  const auto list = bytes ? acl_of_kernel(*bytes) : std::nullopt;
  if (!list || list->empty()) return 0777 & ~process_umask();
  std::map<AclTag, uint32_t> rights;
  for (const AclEntry& entry : *list) {
    if (!names_one(entry.tag)) rights[entry.tag] = entry.rights;
  }
  const bool masked = rights.contains(AclTag::mask);
  return rights[AclTag::owner] << 6 | rights[masked ? AclTag::mask : AclTag::owning_group] << 3 |
         rights[AclTag::others];
}

Result<int64_t> time_as_kept(const std::string& directory, int64_t ns) {
  auto fd = open_nameless(directory);
  if (!fd) return fd.error();
  const timespec times[2] = {{0, UTIME_OMIT}, timespec_of(ns)};
  struct stat kept {};
  if (::futimens(fd->get(), times) != 0 || ::fstat(fd->get(), &kept) != 0) {
    return local_error("cannot set the time of a file in", directory, errno);
  }
  return modified_ns(kept);
}

}  // namespace dfs
