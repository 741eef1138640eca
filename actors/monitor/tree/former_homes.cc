#include "actors/monitor/tree/former_homes.h"

#include "actors/accounts/machine/rows.h"

namespace dfs {

namespace {
constexpr uint32_t kFormerHomesLevel = 5;
}

Result<bool> moves_former_home(VersionedRows& rows, const Rename& request, const Place& from) {
  const Requester& who = rows.requester();
  if (rows.level() < kFormerHomesLevel || who.user.empty() || request.replace) return false;
  const std::string home = "/home/" + who.user;
  if (request.from != home || !request.to.starts_with(home + "~") ||
      request.to.find('/', home.size()) != std::string::npos) {
    return false;
  }
  DFS_VALUE(const InodeRow homes, rows.require<InodeRow>(keys::inode(from.parent)));
  DFS_VALUE(const InodeRow entry, rows.require<InodeRow>(keys::inode(from.entry->ino)));
  if (homes.uid != kAdminUid) return false;
  DFS_VALUE(const auto asker, rows.get<lock::UserRow>(kLockRows + lock::keys::user(who.user)));
  // A mount that acts for others has the name of its token, and the uid of somebody else.
  if (!asker || asker->uid != who.uid || entry.uid == who.uid) return false;
  DFS_VALUE(const auto owner, rows.get<lock::UidRow>(kLockRows + lock::keys::uid(entry.uid)));
  return owner && owner->user == who.user;
}

}  // namespace dfs
