#include "actors/monitor/mounts/late_changes.h"

#include "actors/monitor/history/former_content.h"
#include "actors/monitor/mounts/mount_sessions.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

LogIndex last_change_by_others(const InodeRow& inode, const ChangeOrigin& origin) {
  return inode.writer == origin.writer ? inode.foreign : inode.last_change();
}

Error later_work_at(const std::string& path) {
  const char* const why = "this mount was cut off, and another client has meanwhile changed";
  return because(reason::kLate, error_at(Code::conflict, why, path));
}

}  // namespace

Result<void> admit_origin(VersionedRows& rows, const ChangeOrigin& origin, uint64_t carrier) {
  if (origin.writer == 0 || rows.level() < kFencingLevel) return {};
  DFS_VALUE(const auto own, rows.get<MountRow>(mount_key(origin.session)));
  rows.act_from(origin, !own);
  if (own) return {};
  DFS_VALUE(const auto present, rows.get<MountRow>(mount_key(carrier)));
  if (!present) {
    return because(reason::kSession, Error{Code::fenced, "the session of this mount has ended"});
  }
  DFS_VALUE(const ClusterRow cluster, rows.require<ClusterRow>(keys::cluster()));
  if (origin.incarnation >= cluster.incarnation) return {};
  return because(reason::kLate,
                 Error{Code::conflict, "the cluster was restored after this change had begun"});
}

// KeepFile has changed the row of a file that was removed meanwhile.
Result<void> check_no_later_work(const VersionedRows& rows, const InodeRow& inode,
                                 const std::string& path) {
  const ChangeOrigin* const origin = rows.late_origin();
  if (origin == nullptr) return {};
  if (last_change_by_others(inode, *origin) > origin->heard) return later_work_at(path);
  return {};
}

Result<void> check_no_later_work(VersionedRows& rows, const Place& place, const std::string& path) {
  const ChangeOrigin* const origin = rows.late_origin();
  if (origin == nullptr) return {};
  if (place.entry) {
    DFS_VALUE(const InodeRow named, rows.require<InodeRow>(keys::inode(place.entry->ino)));
    return check_no_later_work(rows, named, path);
  }
  if (rows.has_steps()) return {};  // a queued change says itself what it expects at the name
  DFS_VALUE(const LogIndex removed, last_end(rows, keys::entry(place.parent, place.name)));
  DFS_VALUE(const InodeRow directory, rows.require<InodeRow>(keys::inode(place.parent)));
  if (removed > origin->heard && removed <= last_change_by_others(directory, *origin)) {
    return later_work_at(path);
  }
  return {};
}

}  // namespace dfs
