#include <algorithm>

#include "actors/monitor/tree/bucket_rows.h"
#include "actors/monitor/tree/fences.h"
#include "actors/monitor/tree/former_homes.h"
#include "actors/monitor/tree/names.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/tree/quotas.h"
#include "actors/monitor/tree/under_locks.h"

namespace dfs {

namespace {

// Refuses what rename(2) refuses of an existing target, or clears it out of the way.
Result<void> replace_target(VersionedRows& rows, const Rename& request, const Place& from,
                            const Place& to) {
  if (!request.replace) {
    return error_at(Code::exists, "something exists at the new name", request.to);
  }
  if (from.is_directory() && !to.is_directory()) {
    return error_at(Code::not_directory, "a directory cannot replace a file", request.to);
  }
  if (!from.is_directory() && to.is_directory()) {
    return error_at(Code::is_directory, "a file cannot replace a directory", request.to);
  }
  const std::string key = keys::inode(to.entry->ino);
  DFS_CHECK(check_may_take(rows, to, rows.requester(), request.to));
  if (to.is_directory()) {
    auto target = rows.require<InodeRow>(key);
    if (!target) return target.error();
    if (target->entries != 0) {
      return error_at(Code::not_empty, "the directory at the new name is not empty", request.to);
    }
    DFS_CHECK(move_buckets(rows, request.to, {}));
  }
  rows.erase<EntryRow>(keys::entry(to.parent, to.name));
  DFS_CHECK(touch_directory(rows, to.parent, -1, to.is_directory() ? -1 : 0));
  return drop_name(rows, to);
}

// To give a directory another parent is to write to it.
Result<void> set_parent(VersionedRows& rows, Ino directory, Ino parent, const std::string& path) {
  auto inode = rows.require<InodeRow>(keys::inode(directory));
  if (!inode) return inode.error();
  if (inode->parent == parent) return {};
  DFS_CHECK(check_rights(rows.requester(), *inode, kMayWrite, path));
  inode->parent = parent;
  rows.put(keys::inode(directory), std::move(*inode));
  return {};
}

// What was seen at a name moves with neither the file nor its inode.
Result<void> pass_fence(VersionedRows& rows, const std::string& path, uint64_t fence,
                        const Place& place) {
  uint64_t written = 0;
  if (place.entry) {
    auto inode = rows.require<InodeRow>(keys::inode(place.entry->ino));
    if (!inode) return inode.error();
    written = inode->fence;
  }
  DFS_CHECK(check_fence(rows, path, fence, written));
  return keep_fence(rows, path, std::max(fence, written), fence != 0);
}

// The inode of `from` gets the entry `to`. The caller erases or replaces the old entry.
Result<void> give_name(VersionedRows& rows, const Rename& paths, const Place& from, const Place& to,
                       bool exchange = false) {
  const EntryRow& moved = *from.entry;
  const int64_t links = from.is_directory() ? 1 : 0;
  DFS_CHECK(touch_directory(rows, from.parent, -1, -links));
  rows.put(keys::entry(to.parent, to.name), EntryRow{moved.ino, moved.type, 0, 0});
  DFS_CHECK(touch_directory(rows, to.parent, 1, links));
  std::map<std::string, std::string> fields = {{"from", paths.from}, {"to", paths.to}};
  if (exchange) fields["exchange"] = "1";
  if (moved.type != FileType::file && rows.level() >= kBucketRulesLevel) {
    fields["type"] = type_word(moved.type);
  }
  rows.note("file-renamed", std::move(fields));
  if (!from.is_directory()) return replace_name(rows, from, to);
  DFS_CHECK(set_parent(rows, moved.ino, to.parent, paths.from));
  DFS_CHECK(move_buckets(rows, paths.from, paths.to));
  return rename_quotas(rows, paths.from, paths.to);
}

Result<Place> find_to_exchange(VersionedRows& rows, const std::string& path,
                               const std::string& other) {
  const Requester& who = rows.requester();
  DFS_CHECK(check_changes(who, path));
  DFS_VALUE(Place place, find_place(rows, path, who));
  if (!place.entry) return no_such_path(path);
  if (place.is_root() || is_strictly_within(other, path)) {
    return error_at(Code::loop, "a directory cannot move below itself, to", other);
  }
  DFS_CHECK(check_may_take(rows, place, who, path));
  DFS_CHECK(check_may_add(rows, place.parent, who, path));
  DFS_CHECK(pass_fence(rows, path, 0, place));
  return place;
}

}  // namespace

Result<void> exchange_names(VersionedRows& rows, const std::string& first,
                            const std::string& second) {
  DFS_VALUE(const Place a, find_to_exchange(rows, first, second));
  DFS_VALUE(const Place b, find_to_exchange(rows, second, first));
  if (a.entry->ino == b.entry->ino) return {};
  DFS_CHECK(give_name(rows, Rename{first, second}, a, b, true));
  return give_name(rows, Rename{second, first}, b, a, true);
}

Result<RenameReply> rename(VersionedRows& rows, const Rename& request) {
  if (request.from == "/" || request.to == "/") {
    return error_at(Code::invalid, "the root directory has no other name", "/");
  }
  const Requester& who = rows.requester();
  DFS_CHECK(check_changes(who, request.from));
  DFS_CHECK(check_changes(who, request.to));
  auto from = find_place(rows, request.from, who);
  if (!from) return from.error();
  if (!from->entry) return no_such_path(request.from);
  std::vector<Ino> through;
  auto to = find_place(rows, request.to, who, &through);
  if (!to) return to.error();
  const EntryRow moved = *from->entry;
  if (std::find(through.begin(), through.end(), moved.ino) != through.end()) {
    return error_at(Code::loop, "a directory cannot move below itself, to", request.to);
  }
  const bool itself = to->entry && to->entry->ino == moved.ino;
  if (itself && request.replace) {
    Receipt receipt = rows.receipt();
    receipt.index = moved.since;
    return RenameReply{receipt};
  }
  DFS_VALUE(const bool makes_room, moves_former_home(rows, request, *from));
  if (!makes_room) {
    DFS_CHECK(check_may_take(rows, *from, who, request.from));
    DFS_CHECK(check_may_add(rows, to->parent, who, request.to));
  }
  const std::vector<LockTarget> targets = {{request.from, true}, {request.to, true}};
  const auto fence = pass_locks(rows, request.under, targets, request.fence);
  if (!fence) return fence.error();
  const bool newest = *fence != request.fence;  // no later one can have been seen
  if (from->is_directory() && !newest) {
    DFS_CHECK(check_fences_below(rows, request.from, moved.ino, *fence));
  }
  DFS_CHECK(pass_fence(rows, request.from, *fence, *from));
  DFS_CHECK(pass_fence(rows, request.to, newest ? *fence : request.to_fence, *to));
  if (to->entry) DFS_CHECK(replace_target(rows, request, *from, *to));

  rows.erase<EntryRow>(keys::entry(from->parent, from->name));
  DFS_CHECK(give_name(rows, request, *from, *to));
  return RenameReply{rows.receipt()};
}

}  // namespace dfs
