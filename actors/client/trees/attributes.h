// What travels with files besides their content, between this machine and the cluster: always mode
// and time, on demand (-a) also owner, group, access lists and extended attributes. Owners go by
// name, as rsync has it: ada here is ada there, whatever her numbers, and who has no name on the
// other side keeps the number.
#pragma once

#include <sys/types.h>

#include <array>
#include <functional>
#include <map>
#include <mutex>
#include <string>
#include <vector>

#include "actors/client/local_attributes.h"
#include "cli/commands.h"

namespace dfs::cli {

struct AttributeChoice {
  bool all = false;       // owner, group, lists and extended attributes as well
  bool replaced = false;  // what is there already gets the mode too
};

// What of a tree the other side cannot have.
enum class LeftOut {
  special,
  hard_link,
  owner,
  mode,
  list,
  attribute,
  foreign_attribute,
  foreign_file,
  time
};

// Mode, time and all that goes with them, by the numbers of the cluster: the form in which they
// travel, either way.
struct Told {
  uint32_t mode = 0644;
  bool mode_known = true;  // else nobody chose it: usual_rights() limit it here
  GivenAttributes given = {};
};
// Access lists and extended attributes of what is in the cluster.
struct MoreAttributes {
  std::vector<AclEntry> acl = {};
  std::vector<AclEntry> default_acl = {};
  std::vector<Xattr> xattrs = {};
};

class FileAttributes {
 public:
  FileAttributes(Context& context, AttributeChoice choice);

  bool all() const { return choice_.all; }
  bool replaced() const { return choice_.replaced || choice_.all; }

  // Of something on this machine, and of something in the cluster.
  Told told(FileType type, const LocalAttributes& local);
  Told told(const InodeInfo& info, const MoreAttributes& more) const;
  // What something on this machine gets of that.
  LocalAttributes local(FileType type, const Told& told);

  // Asks only when all() is wanted.
  Result<MoreAttributes> more_of(const std::string& path, Moment at);

  // Whether the user of this command gives files to others: in the cluster, as root here.
  bool is_administrator() const { return administrator_; }
  uint32_t uid_there(uint32_t uid);  // of a user of this machine
  uint32_t gid_there(uint32_t gid);
  uint32_t uid_here(uint32_t uid);  // of a user of the cluster
  uint32_t gid_here(uint32_t gid);

  // Any thread may count; tell() says all of it on stderr, one line for each kind, and forgets it.
  void count(LeftOut what, uint64_t more = 1);
  void count(const Unkept& unkept);
  void count(const TransferReport& report);
  void tell();

 private:
  using Numbers = std::map<uint32_t, uint32_t>;
  uint32_t mapped(Numbers& known, uint32_t id, const std::function<uint32_t()>& find);
  std::vector<AclEntry> list_there(const std::vector<AclEntry>& list);
  std::vector<AclEntry> list_here(const std::vector<AclEntry>& list);

  Context& context_;
  const AttributeChoice choice_;
  const bool administrator_;
  std::mutex mutex_;  // of what follows, and of the user directory
  Numbers uids_there_;
  Numbers gids_there_;
  Numbers uids_here_;
  Numbers gids_here_;
  std::array<uint64_t, 9> left_out_{};
};

int64_t time_of(const InodeInfo& info);  // in nanoseconds since 1970

// Modes as they are, but no setuid or setgid for a file that has another owner then.
uint32_t travelling_mode(FileType type, uint32_t mode, bool same_owner);
// Of what is in the cluster; `all`: its access list and owner travel, too.
uint32_t travelling_mode(const InodeInfo& info, bool all);

}  // namespace dfs::cli
