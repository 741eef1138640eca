#include "actors/client/trees/attributes.h"

#include <grp.h>
#include <pwd.h>
#include <unistd.h>

#include <algorithm>

#include "messages/ticket.h"

namespace dfs::cli {

namespace {

constexpr uint32_t kRoot = 0;  // the same everywhere, whatever its name

template <class Entry, class Read>
const Entry* read_entry(Entry& entry, std::string& space, const Read& read) {
  for (space.resize(1024); space.size() <= 1 << 20; space.resize(space.size() * 4)) {
    Entry* found = nullptr;
    const int error = read(&entry, space.data(), space.size(), &found);
    if (error != ERANGE) return found;
  }
  return nullptr;
}

std::optional<std::string> local_user(uint32_t uid) {
  passwd entry{};
  std::string space;
  const passwd* const found =
      read_entry(entry, space, [&](auto* out, auto* at, auto size, auto** to) {
        return ::getpwuid_r(uid, out, at, size, to);
      });
  return found != nullptr ? std::optional<std::string>(found->pw_name) : std::nullopt;
}

std::optional<std::string> local_group(uint32_t gid) {
  group entry{};
  std::string space;
  const group* const found =
      read_entry(entry, space, [&](auto* out, auto* at, auto size, auto** to) {
        return ::getgrgid_r(gid, out, at, size, to);
      });
  return found != nullptr ? std::optional<std::string>(found->gr_name) : std::nullopt;
}

std::optional<uint32_t> local_uid(const std::string& name) {
  passwd entry{};
  std::string space;
  const passwd* const found =
      read_entry(entry, space, [&](auto* out, auto* at, auto size, auto** to) {
        return ::getpwnam_r(name.c_str(), out, at, size, to);
      });
  return found != nullptr ? std::optional<uint32_t>(found->pw_uid) : std::nullopt;
}

std::optional<uint32_t> local_gid(const std::string& name) {
  group entry{};
  std::string space;
  const group* const found =
      read_entry(entry, space, [&](auto* out, auto* at, auto size, auto** to) {
        return ::getgrnam_r(name.c_str(), out, at, size, to);
      });
  return found != nullptr ? std::optional<uint32_t>(found->gr_gid) : std::nullopt;
}

template <class User, class Group>
std::vector<AclEntry> renumbered(std::vector<AclEntry> list, const User& user, const Group& group) {
  for (AclEntry& entry : list) {
    if (entry.tag == AclTag::user) entry.id = user(entry.id);
    if (entry.tag == AclTag::group) entry.id = group(entry.id);
  }
  std::sort(list.begin(), list.end(), [](const AclEntry& a, const AclEntry& b) {
    return std::pair(a.tag, a.id) < std::pair(b.tag, b.id);
  });
  return list;
}

std::string files_with(uint64_t count, const std::string& what) {
  return counted(count, "file") + " " + what;
}

std::string left_out_text(LeftOut what, uint64_t count) {
  switch (what) {
    case LeftOut::special:
      return counted(count, "device") +
             ", named pipes and sockets were left out; put -a and get -a keep them, devices for "
             "root only";
    case LeftOut::hard_link:
      return files_with(
          count, "had several names here (hard links); each name is a file now; put -a keeps them");
    case LeftOut::owner:
      return files_with(count,
                        "did not keep owner or group: only an administrator gives them away");
    case LeftOut::mode:
      return files_with(count, "did not keep the mode: the file system has no such modes");
    case LeftOut::list:
      return files_with(count, "did not keep the access list: the file system has none");
    case LeftOut::attribute:
      return files_with(count,
                        "did not keep extended attributes: too many, or the file system "
                        "has none");
    case LeftOut::foreign_attribute:
      return files_with(count, "did not keep attributes that do not begin with user. (security.…)");
    case LeftOut::foreign_file:
      return files_with(count, "kept mode or time as they were: the owner is another");
    case LeftOut::time:
      return files_with(count, "did not keep the time: the owner is another");
  }
  return {};
}

// Where nobody logs in, everybody is one.
bool logs_in_as_administrator(Context& context) {
  const std::string& ticket = context.ticket();
  if (ticket.empty()) return true;
  const auto known = unverified_ticket(ticket);
  return known && known->role == Role::admin;
}

}  // namespace

uint32_t travelling_mode(FileType type, uint32_t mode, bool same_owner) {
  return type == FileType::directory || same_owner ? mode & 07777 : mode & 01777;
}

uint32_t travelling_mode(const InodeInfo& info, bool all) {
  return travelling_mode(info.type, all ? info.mode : info.plain_mode(), all);
}

// Times that nanoseconds cannot count become the last that they can.
int64_t time_of(const InodeInfo& info) {
  constexpr int64_t kNsPerMs = 1'000'000;
  constexpr int64_t kMsMax = INT64_MAX / kNsPerMs - 1;
  return std::clamp(info.modified_ms, -kMsMax, kMsMax) * kNsPerMs + info.modified_ns;
}

FileAttributes::FileAttributes(Context& context, AttributeChoice choice)
    : context_(context), choice_(choice), administrator_(logs_in_as_administrator(context)) {}

uint32_t FileAttributes::mapped(Numbers& known, uint32_t id,
                                const std::function<uint32_t()>& find) {
  if (id == kRoot) return kRoot;
  const std::scoped_lock lock(mutex_);
  const auto found = known.find(id);
  if (found != known.end()) return found->second;
  return known.emplace(id, find()).first->second;
}

uint32_t FileAttributes::uid_there(uint32_t uid) {
  return mapped(uids_there_, uid, [&] {
    const auto name = local_user(uid);
    const auto user = name ? context_.users().find(*name) : Result<UserName>(Code::not_found, "");
    return user ? user->uid : uid;
  });
}

uint32_t FileAttributes::gid_there(uint32_t gid) {
  return mapped(gids_there_, gid, [&] {
    const auto name = local_group(gid);
    const auto user = name ? context_.users().find(*name) : Result<UserName>(Code::not_found, "");
    return user ? user->gid : gid;
  });
}

uint32_t FileAttributes::uid_here(uint32_t uid) {
  return mapped(uids_here_, uid,
                [&] { return local_uid(context_.users().user(uid)).value_or(uid); });
}

uint32_t FileAttributes::gid_here(uint32_t gid) {
  return mapped(gids_here_, gid,
                [&] { return local_gid(context_.users().group(gid)).value_or(gid); });
}

std::vector<AclEntry> FileAttributes::list_there(const std::vector<AclEntry>& list) {
  return renumbered(
      list, [this](uint32_t id) { return uid_there(id); },
      [this](uint32_t id) { return gid_there(id); });
}

std::vector<AclEntry> FileAttributes::list_here(const std::vector<AclEntry>& list) {
  return renumbered(
      list, [this](uint32_t id) { return uid_here(id); },
      [this](uint32_t id) { return gid_here(id); });
}

Told FileAttributes::told(FileType type, const LocalAttributes& local) {
  Told told;
  const bool gives = choice_.all && is_administrator();
  const bool same_owner = gives || (choice_.all && local.uid && *local.uid == ::geteuid());
  told.mode = travelling_mode(type, local.mode.value_or(0644), same_owner);
  GivenAttributes& given = told.given;
  given.set_mode = replaced() && local.mode && type != FileType::link;
  given.set_modified = local.modified_ns.has_value();
  given.modified_ns = local.modified_ns.value_or(0);
  if (!choice_.all) return told;
  if (gives && local.uid && local.gid) {
    given.set_owner = given.set_group = true;
    given.uid = uid_there(*local.uid);
    given.gid = gid_there(*local.gid);
  } else if (local.uid && *local.uid != ::geteuid()) {
    count(LeftOut::owner);
  }
  if (type == FileType::link) return told;
  given.set_acl = local.acl.has_value();
  if (local.acl) given.acl = list_there(*local.acl);
  given.set_default_acl = type == FileType::directory && local.default_acl;
  if (given.set_default_acl) given.default_acl = list_there(*local.default_acl);
  given.set_xattrs = local.xattrs.has_value();
  if (local.xattrs) given.xattrs = *local.xattrs;
  const auto refused = [&](const Xattr& xattr) {
    return !gives && is_privileged_xattr(xattr.name);
  };
  if (std::erase_if(given.xattrs, refused) > 0) count(LeftOut::foreign_attribute);
  return told;
}

Told FileAttributes::told(const InodeInfo& info, const MoreAttributes& more) const {
  Told told;
  told.mode = travelling_mode(info, choice_.all);
  GivenAttributes& given = told.given;
  told.mode_known = info.mode_known;
  // What a writer did not say is no reason to change what is here.
  given.set_mode = replaced() && info.mode_known && info.type != FileType::link;
  given.set_modified = true;
  given.modified_ns = time_of(info);
  if (!choice_.all) return told;
  given.set_owner = given.set_group = true;
  given.uid = info.uid;
  given.gid = info.gid;
  if (info.type == FileType::link) return told;
  given.set_acl = given.set_xattrs = true;
  given.acl = more.acl;
  given.xattrs = more.xattrs;
  given.set_default_acl = info.type == FileType::directory;
  given.default_acl = more.default_acl;
  return told;
}

LocalAttributes FileAttributes::local(FileType type, const Told& told) {
  const GivenAttributes& given = told.given;
  LocalAttributes local;
  if (type != FileType::link) local.mode = told.mode;
  local.mode_if_new = !given.set_mode;
  if (given.set_modified) local.modified_ns = given.modified_ns;
  if (given.set_owner) local.uid = uid_here(given.uid);
  if (given.set_group) local.gid = gid_here(given.gid);
  if (given.set_acl) local.acl = list_here(given.acl);
  if (given.set_default_acl) local.default_acl = list_here(given.default_acl);
  if (given.set_xattrs) local.xattrs = given.xattrs;
  return local;
}

Result<MoreAttributes> FileAttributes::more_of(const std::string& path, Moment at) {
  MoreAttributes more;
  if (!choice_.all) return more;
  auto looked = context_.look_at(path, at);
  if (!looked) return looked.error();
  more.acl = std::move(looked->acl);
  more.default_acl = std::move(looked->default_acl);
  if (looked->xattrs.empty()) return more;
  auto xattrs = context_.session().run<XattrList>([&](Client& client) {
    return client.xattrs(GetXattrs{path, "", context_.stale, at});
  });
  if (!xattrs) return xattrs.error();
  more.xattrs = std::move(xattrs->xattrs);
  return more;
}

void FileAttributes::count(LeftOut what, uint64_t more) {
  const std::scoped_lock lock(mutex_);
  left_out_[static_cast<size_t>(what)] += more;
}

void FileAttributes::count(const Unkept& unkept) {
  if (unkept.owner) count(LeftOut::owner);
  if (unkept.mode) count(LeftOut::mode);
  if (unkept.time) count(LeftOut::time);
  if (unkept.acl) count(LeftOut::list);
  if (unkept.xattrs) count(LeftOut::attribute);
  if (unkept.other_xattrs) count(LeftOut::foreign_attribute);
}

void FileAttributes::count(const TransferReport& report) {
  if ((report.left_out & (kModeLeftOut | kTimeLeftOut)) != 0) count(LeftOut::foreign_file);
}

void FileAttributes::tell() {
  for (size_t i = 0; i < left_out_.size(); ++i) {
    const uint64_t count = std::exchange(left_out_[i], 0);
    if (count > 0) context_.warn(left_out_text(static_cast<LeftOut>(i), count));
  }
}

}  // namespace dfs::cli
