// What a file, directory or link of this machine is besides its content: mode, time, owner, access
// lists, extended attributes. Users and groups are numbers of this machine.
#pragma once

#include <sys/stat.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "messages/namespace.h"
#include "messages/result.h"

namespace dfs {

// As read, or to be set; what is not there is unknown, or stays as it is.
struct LocalAttributes {
  std::optional<uint32_t> mode = {};  // 07777 at most
  bool mode_if_new = false;           // what is replaced keeps the one that it had
  std::optional<int64_t> modified_ns = {};
  std::optional<uint32_t> uid = {};
  std::optional<uint32_t> gid = {};
  std::optional<std::vector<AclEntry>> acl = {};  // empty: the mode says all
  std::optional<std::vector<AclEntry>> default_acl = {};
  std::optional<std::vector<Xattr>> xattrs = {};  // by name; these and no others
};

// What could not be read or set, since the user may not or the file system has no such thing.
struct Unkept {
  bool mode = false;
  bool time = false;  // as where a share of a server is mounted for all, and belongs to root
  bool owner = false;
  bool acl = false;
  bool xattrs = false;        // named "user.…"
  bool other_xattrs = false;  // named otherwise, such as "security.selinux"
  Unkept& operator|=(const Unkept& other);
};

// The bits S_IFMT of a mode.
FileType type_in_mode(uint32_t mode);
uint32_t mode_of_type(FileType type);
// An access list as the value of the attributes system.posix_acl_*.
std::optional<std::vector<AclEntry>> acl_of_kernel(std::string_view bytes);
std::string acl_for_kernel(const std::vector<AclEntry>& list);

int64_t modified_ns(const struct stat& info);
// For a copy without the access list: InodeInfo::plain_mode() of something on this machine.
uint32_t plain_mode(const std::string& path, const struct stat& info);

// Of what is at `path`, links not followed, which `info` tells of already. Owner, access lists and
// extended attributes only when `all`.
LocalAttributes read_attributes(const std::string& path, const struct stat& info, bool all,
                                Unkept& unkept);
// The same of an open file.
LocalAttributes read_attributes(int fd, const struct stat& info, bool all, Unkept& unkept);

// Sets what is given, the time last. A link has no mode, lists or attributes. Where the owner
// cannot be set, rights that were meant for that owner (setuid, setgid) are not given to another.
// Errors: what does not come from a missing right, or from a file system that has no such thing.
Result<Unkept> set_attributes(const std::string& path, const LocalAttributes& wanted);
// The same of an open file; `name` is for messages.
Result<Unkept> set_attributes(int fd, const std::string& name, const LocalAttributes& wanted);

// What this process takes off the mode of files that it makes.
uint32_t process_umask();

// What something new in `directory` has at most of a mode that nobody chose: what the default
// access list there says, or else what the umask leaves.
uint32_t usual_rights(const std::string& directory);

// The time that a file in `directory` has after it was given `ns`: file systems keep whole
// microseconds, seconds, or even two of them, and not every year.
Result<int64_t> time_as_kept(const std::string& directory, int64_t ns);

}  // namespace dfs
