// What the living cluster has of a lost table.
#include "actors/monitor/recovery/lost_and_found.h"
#include "actors/monitor/rescue/operations.h"
#include "actors/replica/milestones.h"
#include "messages/rebuild.h"

namespace dfs::rescue {

namespace {

constexpr size_t kFormerValuesSearched = 256;

// Now, or in the history. A file that the users have removed since is no loss.
Result<bool> has_had_content(Rows& rows, const ContentMark& content) {
  const auto is_it = [&](const InodeRow& inode) {
    return content.digest == kAnyContent ||
           content_mark(content.ino, inode).digest == content.digest;
  };
  const std::string key = keys::inode(content.ino);
  DFS_VALUE(const auto present, rows.get<InodeRow>(key));
  if (present && is_it(*present)) return true;
  DFS_VALUE(const auto formers, rows.first_keys(keys::history_of(key), kFormerValuesSearched));
  for (const std::string& each : formers) {
    DFS_VALUE(const HistoryRow former, rows.require<HistoryRow>(each));
    DFS_VALUE(const InodeRow inode, decode<InodeRow>(former.value.bytes));
    if (is_it(inode)) return true;
  }
  return false;
}

Result<uint64_t> has_file_until(Rows& rows, const ContentMark& content) {
  DFS_VALUE(const auto rescued, rows.get<RescuedFileRow>(rescued_file_key(content)));
  if (rescued) return rescued->until;
  DFS_VALUE(const bool is_known, has_had_content(rows, content));
  return is_known ? kWholeFile : 0;
}

// After a restore, an older number without a row may still be needed.
Result<bool> is_foreign(Rows& rows, const ObjectMark& object) {
  DFS_VALUE(const auto row, rows.get<ObjectRow>(keys::object(object.object)));
  if (row) return row->size != object.size || row->crc32c != object.crc32c;
  DFS_VALUE(const auto content, rows.get<ContentRow>(keys::content()));
  return object.object >= content.value_or(ContentRow()).unknown_below;
}

}  // namespace

Result<ForkFound> find_fork(Rows& rows, const FindFork& request, const Requester&) {
  ForkFound found;
  DFS_VALUE(found.common, last_common_milestone(rows.table(), request.milestones));
  DFS_VALUE(const auto next, milestones_after(rows.table(), found.common.index, 1));
  if (!next.empty()) found.next = next.front();
  DFS_VALUE(const ClusterRow cluster, rows.require<ClusterRow>(keys::cluster()));
  found.created_ms = cluster.created_ms;
  return found;
}

Result<RescueCompared> compare_rescue(Rows& rows, const CompareRescue& request) {
  RescueCompared reply;
  for (const ContentMark& file : request.files) {
    DFS_VALUE(reply.has_until.emplace_back(), has_file_until(rows, file));
  }
  for (const ObjectMark& object : request.objects) {
    DFS_VALUE(const bool is_other, is_foreign(rows, object));
    if (is_other) reply.foreign.push_back(object.object);
  }
  DFS_VALUE(const Place directory, find_rescue_directory(rows));
  reply.directory = "/" + directory.name;
  return reply;
}

// The owner of a directory could move away what is in it.
Result<Place> find_rescue_directory(Rows& rows) {
  return find_free_name(rows, kRootIno, kLostAndFound + 1, [](const InodeRow& directory) {
    return directory.uid == kAdminUid && (directory.mode & 0003) == 0001;
  });
}

}  // namespace dfs::rescue
