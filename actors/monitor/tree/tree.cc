#include "actors/monitor/tree/tree.h"

#include <algorithm>
#include <cstdio>

#include "actors/accounts/machine/rows.h"
#include "actors/monitor/rows/object_kinds.h"
#include "actors/monitor/tree/former_homes.h"
#include "actors/monitor/tree/ways.h"
#include "messages/doors/lent_ticket.h"
#include "messages/reasons.h"
#include "messages/users.h"

namespace dfs {

std::string shown(const std::string& path) {
  const auto plain = [](unsigned char c) { return c > 0x20 && c != 0x7f; };
  return std::all_of(path.begin(), path.end(), plain) ? path : json_quote(path);
}

Error error_at(Code code, const std::string& what, const std::string& path) {
  return Error{code, what + ": " + shown(path), {{"path", path}}};
}

Error because(const char* reason, Error error) {
  error.cause["reason"] = reason;
  return error;
}

Error no_such_path(const std::string& path) {
  return error_at(Code::not_found, "no such file or directory", path);
}

namespace {

Error blocked(Code code, const std::string& what, const std::string& path, size_t end) {
  const std::string at = path.substr(0, end);
  Error error{code, what + ": " + shown(at), {{"path", path}, {"at", at}}};
  error.text += ", on the way to " + shown(path);
  return error;
}

std::string name_of(const Requester& who) {
  const std::string uid = "uid " + std::to_string(who.uid);
  return who.user.empty() ? uid : who.user + " (" + uid + ")";
}

const char* name_of(FileType type) {
  switch (type) {
    case FileType::directory:
      return "directory";
    case FileType::link:
      return "symbolic link";
    default:
      return "file";
  }
}

// "uid 1000, gid 1000, mode 0750"
std::string owner_of(const InodeRow& inode) {
  char mode[8];
  std::snprintf(mode, sizeof mode, "%04o", inode.mode & kModeBits);
  return "uid " + std::to_string(inode.uid) + ", gid " + std::to_string(inode.gid) + ", mode " +
         mode + (inode.acl.empty() ? "" : " and an access list");
}

Error outside_ticket(const Requester& who, const std::string& why, const std::string& path) {
  return Error{Code::denied,
               "the ticket of " + name_of(who) + " " + why + ": " + shown(path),
               {{"reason", reason::kTicket}, {"path", path}}};
}

// Of a directory on the way to `path`, which is its first `end` bytes.
Result<void> check_rights_of(Rows& rows, Ino directory, const Requester& who, uint32_t rights,
                             const std::string& path, size_t end) {
  if (who.admin) return {};
  auto inode = rows.require<InodeRow>(keys::inode(directory));
  if (!inode) return inode.error();
  Result<void> checked = check_rights(who, *inode, rights, end == 0 ? "/" : path.substr(0, end));
  if (!checked) checked.error().cause["path"] = path;
  return checked;
}

size_t end_of_directory(const std::string& path) {
  return path.rfind('/');
}

Result<void> check_may_change(Rows& rows, Ino directory, const Requester& who,
                              const std::string& path) {
  return check_rights_of(rows, directory, who, kMayWrite | kMaySearch, path,
                         end_of_directory(path));
}

// The user whose home `path` is to be; empty where it is nobody's. Users have homes where they log
// in, in a /home that is the administrator's.
Result<std::string> home_of(Rows& rows, Ino directory, const Requester& who,
                            const std::string& path) {
  constexpr std::string_view kHomes = "/home/";
  if (who.admin || who.user.empty() || who.rules < 1) return std::string();
  if (!path.starts_with(kHomes) || path.find('/', kHomes.size()) != path.npos) return std::string();
  std::string name = path.substr(kHomes.size());
  if (bad_any_user(name) != nullptr) return std::string();
  // Earlier versions took fewer names. Their log entries must keep their results.
  if (is_mail_address(name) || bad_user(name) != nullptr) {
    DFS_VALUE(const auto user, rows.get<lock::UserRow>(kLockRows + lock::keys::user(name)));
    if (!user) return std::string();
  }
  auto homes = rows.require<InodeRow>(keys::inode(directory));
  if (!homes) return homes.error();
  return homes->uid == kAdminUid ? name : std::string();
}

Error not_their_home(const Requester& who, const std::string& user, const std::string& path) {
  return Error{Code::denied,
               name_of(who) + " may not make " + path + ": only " + user +
                   " and administrators make the home of " + user,
               {{"reason", reason::kRights}, {"path", path}, {"at", path}, {"right", "owner"}}};
}

}  // namespace

Error not_allowed(const Requester& who, const InodeRow& inode, const std::string& what,
                  const std::string& right, const std::string& path) {
  return Error{Code::denied,
               name_of(who) + " " + what + " " + shown(path) + ": the " + name_of(inode.type) +
                   " is of " + owner_of(inode) + "; ask its owner or an administrator",
               {{"reason", reason::kRights},
                {"path", path},
                {"at", path},
                {"right", right},
                {"owner", std::to_string(inode.uid)}}};
}

Result<void> check_rights(const Requester& who, const InodeRow& inode, uint32_t rights,
                          const std::string& path) {
  if (may(who, inode, rights)) return {};
  uint32_t missing = 0;
  for (const uint32_t right : {kMayRead, kMayWrite, kMaySearch}) {
    if ((rights & right) != 0 && !may(who, inode, right)) missing |= right;
  }
  const std::string names = name_of_rights(missing == 0 ? rights : missing);
  return not_allowed(who, inode, "may not " + names, names, path);
}

Result<void> check_within(const Requester& who, const std::string& path) {
  if (who.below.empty() || is_within(path, who.below)) return {};
  return outside_ticket(who, "is for " + shown(who.below) + " alone", path);
}

Result<void> check_changes(const Requester& who, const std::string& path) {
  if (who.read_only) return outside_ticket(who, "is for reading alone", path);
  if (governs_bucket(who, path) || is_strictly_within(path, who.below)) return {};
  return outside_ticket(who, "changes only what is below " + shown(who.below), path);
}

Result<void> check_may_search(Rows& rows, Ino directory, const Requester& who,
                              const std::string& path) {
  return check_rights_of(rows, directory, who, kMaySearch, path, end_of_directory(path));
}

Result<void> check_may_add(Rows& rows, Ino directory, const Requester& who, const std::string& path,
                           FileType type) {
  const auto whose = home_of(rows, directory, who, path);
  if (!whose) return whose.error();
  if (!whose->empty() && *whose != who.user) return not_their_home(who, *whose, path);
  if (!whose->empty() && type == FileType::directory) return {};
  return check_may_change(rows, directory, who, path);
}

Result<void> check_may_take(Rows& rows, const Place& place, const Requester& who,
                            const std::string& path) {
  if (who.admin) return {};
  DFS_CHECK(check_may_change(rows, place.parent, who, path));
  auto directory = rows.require<InodeRow>(keys::inode(place.parent));
  if (!directory) return directory.error();
  if ((directory->mode & kSticky) == 0) return {};
  auto inode = rows.require<InodeRow>(keys::inode(place.entry->ino));
  if (!inode) return inode.error();
  if (may_take_out(who, *directory, *inode)) return {};
  return not_allowed(who, *inode, "may not, in a directory with the sticky bit, take away", "owner",
                     path);
}

Result<Place> find_place(Rows& rows, const std::string& path, const Requester& who,
                         std::vector<Ino>* through) {
  if (path == "/") return Place{0, "", EntryRow{kRootIno, FileType::directory, 0, 0}};
  Ino directory = kRootIno;
  size_t begin = 1;
  // Who wants to know all directories on the way has to pass them.
  auto* const walked = through == nullptr ? dynamic_cast<WalkedRows*>(&rows) : nullptr;
  if (const auto* const way = walked != nullptr ? walked->ways.nearest(path, who) : nullptr) {
    directory = way->directory;
    begin = way->path.size() + 1;
  }
  while (true) {
    if (through != nullptr) through->push_back(directory);
    const size_t end = path.find('/', begin);
    const bool last = end == std::string::npos;
    std::string name = path.substr(begin, last ? end : end - begin);
    DFS_CHECK(check_rights_of(rows, directory, who, kMaySearch, path, begin - 1));
    auto entry = rows.get<EntryRow>(keys::entry(directory, name));
    if (!entry) return entry.error();
    if (last) {
      const bool below_root = directory != kRootIno;
      if (walked != nullptr && below_root) {
        walked->ways.remember(path.substr(0, begin - 1), directory, who);
      }
      return Place{directory, std::move(name), std::move(*entry)};
    }
    if (!*entry) return blocked(Code::not_found, "no such directory", path, end);
    if ((*entry)->type == FileType::link) {
      return blocked(Code::is_link, "a symbolic link", path, end);
    }
    if ((*entry)->type != FileType::directory) {
      return blocked(Code::not_directory, "not a directory", path, end);
    }
    directory = (*entry)->ino;
    begin = end + 1;
  }
}

Result<Found> find(Rows& rows, const std::string& path, const Requester& who) {
  auto place = find_place(rows, path, who);
  if (!place) return place.error();
  if (!place->entry) return no_such_path(path);
  const Ino ino = place->entry->ino;
  auto inode = rows.require<InodeRow>(keys::inode(ino));
  if (!inode) return inode.error();
  return Found{ino, std::move(*inode)};
}

Result<int64_t> named_ms(Rows& rows, const std::string& path) {
  int64_t youngest_ms = 0;
  Ino directory = kRootIno;
  for (size_t begin = 1; begin < path.size();) {
    const size_t end = std::min(path.find('/', begin), path.size());
    const std::string key = keys::entry(directory, path.substr(begin, end - begin));
    DFS_VALUE(const auto entry, rows.get<EntryRow>(key));
    if (!entry) return no_such_path(path);
    youngest_ms = std::max(youngest_ms, entry->since_ms);
    directory = entry->ino;
    begin = end + 1;
  }
  return youngest_ms;
}

Result<void> check_no_link(FileType type, const std::string& path) {
  if (type != FileType::link) return {};
  Error error = error_at(Code::is_link, "a symbolic link", path);
  error.cause["at"] = path;
  return error;
}

Result<void> check_regular(FileType type, const std::string& path) {
  if (type == FileType::directory) {
    return error_at(Code::is_directory, "a directory has no content to read", path);
  }
  if (!is_special(type)) return check_no_link(type, path);
  return error_at(Code::invalid, "a fifo, socket or device node has no content; use it in a mount",
                  path);
}

Result<InodeInfo> full_info_of(Rows& rows, Ino ino, const InodeRow& row) {
  InodeInfo info = info_of(ino, row);
  DFS_VALUE(info.has_xattrs, has_xattrs(rows, ino));
  return info;
}

Result<void> check_content_kept(const InodeRow& inode, const std::string& path) {
  if (!inode.content_forgotten) return {};
  return error_at(
      Code::expired,
      "its content of then is forgotten: by dfsctl history forget, for want of space, or "
      "since the retention of a directory above is over (dfsctl setattr DIRECTORY shows "
      "it); its name and attributes of then are still kept",
      path);
}

Result<void> check_no_customer_key(const InodeRow& inode, const std::string& path) {
  if (inode.key_check.bytes.empty()) return {};
  const char* const why =
      "an S3 client encrypted this with its own key (SSE-C); use S3 and that key";
  return because(reason::kCustomerKey, error_at(Code::denied, why, path));
}

std::string first_missing(Rows& rows, const std::string& path) {
  const Result<Place> place = find_place(rows, path, superuser());
  return place.code() == Code::not_found ? place.error().cause.at("at") : path;
}

Result<std::string> pool_for(Rows& rows, const std::string& path) {
  std::vector<Ino> through;
  auto place = find_place(rows, path, superuser(), &through);
  if (!place) return place.error();
  for (size_t i = through.size(); i-- > 0;) {
    auto inode = rows.require<InodeRow>(keys::inode(through[i]));
    if (!inode) return inode.error();
    if (!inode->pool.empty()) return std::move(inode->pool);
  }
  return std::string();
}

Result<bool> goes_to_encrypted_pool(Rows& rows, const std::string& path) {
  auto name = pool_for(rows, path);
  if (!name) return name.error();
  auto pool = rows.get<PoolRow>(keys::pool(name->empty() ? kDefaultPool : *name));
  if (!pool) return pool.error();
  return *pool && (*pool)->key != 0;
}

InodeInfo info_of(Ino ino, const InodeRow& row) {
  InodeInfo info;
  info.ino = ino;
  info.type = row.type;
  info.mode = row.mode;
  info.uid = row.uid;
  info.gid = row.gid;
  info.size = row.size;
  info.links = row.links;
  info.created_ms = row.created_ms;
  info.modified_ms = row.modified_ms;
  info.version = row.version;
  info.crc32c = row.crc32c;
  info.object = row.slices.empty() || row.sliced ? 0 : row.slices.front().object;
  info.block_bytes = row.block_bytes;
  info.pool = row.pool;
  info.has_acl = !row.acl.empty() || !row.default_acl.empty();
  info.list_bits = row.mode & bits_of_list(row.acl);
  info.encrypted = row.encrypted;
  info.crc32c_known = !row.crc32c_unknown;
  if (row.crc32c_unknown) info.stamp = row.stamp;
  info.modified_ns = static_cast<uint32_t>(row.times_ns & ((1u << 20) - 1));
  info.changed_ms = row.changed_ms != 0 ? row.changed_ms : row.since_ms;
  constexpr int64_t kNsPerMs = 1'000'000;
  const int64_t created_ms = std::clamp<int64_t>(row.created_ms, 0, INT64_MAX / kNsPerMs);
  info.accessed_ns = row.accessed_ns != INT64_MIN ? row.accessed_ns : created_ms * kNsPerMs;
  info.device = row.device;
  info.sliced = row.sliced;
  info.unfinished = row.unfinished;
  info.replaced = row.replaced;
  if (row.sliced) info.holes = row.size - data_bytes(row.slices);
  const uint32_t untold = row.type == FileType::directory ? 0755 : 0644;
  info.mode_known = row.mode_known || row.mode != untold;
  if (row.type == FileType::link) info.target = row.content.bytes;
  return info;
}

}  // namespace dfs
