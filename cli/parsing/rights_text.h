// Modes, owners and access lists as people write them.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/namespace.h"
#include "messages/result.h"
#include "messages/user_names.h"

namespace dfs::cli {

// The mode that chmod(1) would make of `mode`: "640", "u+rwx,g-w,o=", "+x", "a=rX", "g=u", "u+s",
// "+t". Where nobody is named, `umask` says who gets nothing. Directories keep setuid and setgid
// until those are named ("g-s") or the mode has five digits ("00755").
Result<uint32_t> changed_mode(std::string_view text, FileType type, uint32_t mode,
                              uint32_t umask = 0);

// "1000", "1000:100", ":100", "ada", "ada:100", ":staff", and "ada:": of her and her own group.
// Whose name it is tells `find`.
struct Owners {
  bool user = false;
  uint32_t uid = 0;
  bool group = false;
  uint32_t gid = 0;
};
struct FindOwner {
  std::function<Result<UserName>(const std::string& name)> user;
  std::function<Result<uint32_t>(const std::string& name)> group;
  // The user whom these digits mean. Without it, they mean `number`.
  std::function<Result<uint32_t>(const std::string& digits, uint32_t number)> meant = {};
};
Result<Owners> parse_owners(std::string_view text, const FindOwner& find);
Result<uint32_t> parse_group(std::string_view text, const FindOwner& find);
Result<uint32_t> parse_id(std::string_view text);

// As setfacl(1) writes them, with names or numbers:
// "u::rwx,u:ada:r-x,g::r-x,m::rwx,o::---,d:u::rwx". Words may be written out ("user", "group",
// "mask", "other", "default"), the colon of mask and other may be single.
struct AccessLists {
  bool set_access = false;
  std::vector<AclEntry> access;
  bool set_default = false;
  std::vector<AclEntry> standard;  // the default one
};
// Some entries, such as are added to a list. X is x where `runs`, as for directories and programs.
Result<AccessLists> parse_access_entries(std::string_view text, const FindOwner& find,
                                         bool runs = true);
// The users and groups of entries that are to go: "u:ada,d:g:team"; rights behind them say nothing.
Result<AccessLists> parse_entry_names(std::string_view text, const FindOwner& find);
// Whole lists. A mask that is needed and missing is what the group's class has together.
Result<AccessLists> parse_access_lists(std::string_view text, const FindOwner& find,
                                       bool runs = true);
// `acl` with these entries in the place of those of the same user or group. The mask is made anew,
// unless one is among them.
std::vector<AclEntry> with_entries(std::vector<AclEntry> acl, const std::vector<AclEntry>& entries);
// `acl` without those of the same users and groups. A mask is made anew, if one is still needed.
std::vector<AclEntry> without_entries(std::vector<AclEntry> acl,
                                      const std::vector<AclEntry>& entries);

// "user:1000:r-x", or with `name` in the place of the number
std::string text_of(const AclEntry& entry, const std::string& name = {});
// What a mode says, as a list.
std::vector<AclEntry> list_of_mode(uint32_t mode);

}  // namespace dfs::cli
