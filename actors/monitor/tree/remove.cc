#include <algorithm>

#include "actors/monitor/tree/bucket_rows.h"
#include "actors/monitor/tree/fences.h"
#include "actors/monitor/tree/names.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/tree/quotas.h"
#include "actors/monitor/tree/under_locks.h"

namespace dfs {

namespace {

// So many entries are looked at for somebody who is no administrator.
constexpr size_t kEntriesChecked = 16'384;

Error too_much_to_check(const std::string& path) {
  return error_at(Code::too_large,
                  "the rights to all below cannot be checked at once (over 16384 entries); remove "
                  "it in parts",
                  path);
}

// What a removal one by one would need: to write to and search every directory that is not empty,
// and what a sticky bit asks for. A directory without directories in it is not looked through.
Result<void> check_tree(VersionedRows& rows, Ino top, const InodeRow& inode_of_top,
                        const std::string& path) {
  const Requester& who = rows.requester();
  if (who.admin) return {};
  std::vector<std::pair<Ino, InodeRow>> left = {{top, inode_of_top}};
  size_t looked_at = 0;
  while (!left.empty()) {
    const auto [ino, inode] = std::move(left.back());
    left.pop_back();
    if (inode.entries == 0) continue;
    DFS_CHECK(check_rights(who, inode, kMayWrite | kMaySearch, path));
    const bool sticky = (inode.mode & kSticky) != 0 && !owns(who, inode);
    if (inode.links <= 2 && !sticky) continue;
    std::vector<Ino> inside;
    const std::string prefix = keys::entries(ino);
    std::optional<Error> failed;
    DFS_CHECK(rows.scan(prefix, after_prefix(prefix), [&](auto, auto value) {
      auto entry = decode<EntryRow>(value);
      if (!entry) {
        failed = entry.error();
      } else if (++looked_at > kEntriesChecked) {
        failed = too_much_to_check(path);
      } else if (sticky || entry->type == FileType::directory) {
        inside.push_back(entry->ino);
      }
      return !failed;
    }));
    if (failed) return *failed;
    for (const Ino each : inside) {
      auto below = rows.require<InodeRow>(keys::inode(each));
      if (!below) return below.error();
      if (!may_take_out(who, inode, *below)) {
        return not_allowed(who, *below, "may not take away what others have below", "owner", path);
      }
      if (below->type == FileType::directory) left.emplace_back(each, std::move(*below));
    }
  }
  return {};
}

// Versions count within one inode, so a file that was made anew is told by its number.
Result<void> check_expected(const Remove& request, Ino ino, const InodeRow& inode) {
  const bool other = request.expected_ino != 0 && request.expected_ino != ino;
  const bool changed =
      request.expected_version != UINT64_MAX &&
      (inode.type == FileType::directory || inode.version != request.expected_version);
  if (!other && !changed) return {};
  Error error = error_at(Code::conflict,
                         other ? "something else has that name by now"
                         : inode.type == FileType::directory
                             ? "a directory has no version that could be expected"
                             : "the file was changed by someone else",
                         request.path);
  error.cause["version"] = std::to_string(inode.version);
  error.cause["ino"] = std::to_string(ino);
  return error;
}

Result<std::vector<Ino>> counted_in(Rows& rows, Ino directory) {
  const auto any = any_quota(rows);
  if (!any) return any.error();
  return *any ? quotas_above(rows, directory) : Result<std::vector<Ino>>(std::vector<Ino>());
}

}  // namespace

Result<RemoveReply> remove(VersionedRows& rows, const Remove& request) {
  const Requester& who = rows.requester();
  DFS_CHECK(check_changes(who, request.path));
  auto place = find_place(rows, request.path, who);
  if (!place) return place.error();
  if (place->is_root()) {
    return error_at(Code::invalid, "the root directory cannot be removed", request.path);
  }
  if (!place->entry) return no_such_path(request.path);
  DFS_CHECK(check_may_take(rows, *place, who, request.path));
  const bool directory = place->is_directory();
  const Ino ino = place->entry->ino;
  auto inode = rows.require<InodeRow>(keys::inode(ino));
  if (!inode) return inode.error();
  DFS_CHECK(check_expected(request, ino, *inode));
  const auto fence =
      pass_locks(rows, request.under, {{request.path, request.recursive}}, request.fence);
  if (!fence) return fence.error();
  DFS_CHECK(check_fence(rows, request.path, *fence, inode->fence));
  bool empty = true;
  if (directory) {
    empty = inode->entries == 0;
    if (!empty && !request.recursive) {
      return error_at(Code::not_empty,
                      "the directory is not empty (a recursive removal takes all below it)",
                      request.path);
    }
    DFS_CHECK(check_tree(rows, ino, *inode, request.path));
    DFS_CHECK(move_buckets(rows, request.path, {}));
    const bool newest = *fence != request.fence;  // no later one can have been seen
    if (!newest) DFS_CHECK(check_fences_below(rows, request.path, ino, *fence));
  }
  rows.erase<EntryRow>(keys::entry(place->parent, place->name));
  DFS_CHECK(touch_directory(rows, place->parent, -1, directory ? -1 : 0));
  DFS_CHECK(keep_fence(rows, request.path, std::max(inode->fence, *fence), *fence != 0));
  std::map<std::string, std::string> fields = {{"path", request.path}};
  if (inode->type != FileType::file && rows.level() >= kBucketRulesLevel) {
    fields["type"] = type_word(inode->type);
    if (!empty) fields["recursive"] = "1";
  }
  rows.note("removed", std::move(fields));
  rows.involve(inode->uid);
  if (!empty) {
    // Whatever the size of the subtree, it is gone with this one entry; its rows are unreachable
    // and PruneOrphans moves them to history in small batches.
    auto quotas = counted_in(rows, place->parent);
    if (!quotas) return quotas.error();
    rows.put(keys::orphan(ino), OrphanRow{rows.index(), rows.time_ms(), std::move(*quotas)});
    return RemoveReply{rows.receipt()};
  }
  DFS_CHECK(drop_name(rows, *place));
  return RemoveReply{rows.receipt()};
}

}  // namespace dfs
