#include <algorithm>
#include <map>
#include <set>

#include "actors/monitor/content/absent_objects.h"
#include "actors/monitor/content/slice_tree.h"
#include "actors/monitor/content/whole_blocks.h"
#include "actors/monitor/mounts/callers.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/tree/operations.h"
#include "messages/crypto/customer_key.h"
#include "messages/packs/pack_format.h"

namespace dfs {

namespace {

// An answer ends when it has so much. Each object costs the head a signature.
struct PageLimit {
  size_t slices;
  size_t objects;
  size_t bytes;
};
constexpr PageLimit kInRange{1024, 32, 512 * 1024};
constexpr PageLimit kBehindRange{32, 4, 16 * 1024};  // saves a sequential reader the next question

class SlicePage {
 public:
  SlicePage(Rows& rows, const ClusterView& cluster, const Unwrap& unwrap, SliceList& list)
      : rows_(rows), cluster_(cluster), unwrap_(unwrap), list_(list) {}

  bool has_reached(const PageLimit& limit) const {
    return list_.slices.size() >= limit.slices || objects_.size() >= limit.objects ||
           bytes_ >= limit.bytes;
  }

  Result<void> add(const Slice& slice) {
    if (is_small_object(slice.object)) {
      DFS_VALUE(auto row, rows_.get<SmallBytesRow>(keys::small_bytes(slice.object)));
      return row ? add_bytes(slice, std::move(*row)) : add_member(slice);
    }
    if (objects_.insert(slice.object).second) DFS_CHECK(add_object(slice.object));
    const auto successor = successors_.find(slice.object);
    const ObjectId stored = successor == successors_.end() ? slice.object : successor->second;
    list_.slices.push_back({{slice.file_offset, slice.length}, stored, slice.object_offset});
    return {};
  }

  Result<void> add_bytes(const Slice& slice, SmallBytesRow row) {
    std::string& all = row.bytes.bytes;
    if (row.wrapped) {
      DFS_VALUE(all, unwrap_(std::string(kContentPurpose), all));
    }
    Blob bytes{all.substr(slice.object_offset, slice.length)};
    list_.slices.push_back({{slice.file_offset, slice.length}, 0, 0, std::move(bytes)});
    bytes_ += slice.length;
    return {};
  }

  const AbsentObjects& absent() const { return absent_; }
  // The last slice has brought the only absent object.
  void take_back() {
    list_.slices.pop_back();
    list_.objects.pop_back();
    absent_ = {};
  }

 private:
  // A grant opens the whole pack. So the reader gets only the key of this member.
  Result<void> add_member(const Slice& slice) {
    DFS_VALUE(const ObjectRow row, rows_.require<ObjectRow>(keys::object(slice.object)));
    if (objects_.insert(row.pack).second) {
      DFS_VALUE(pack_keys_[row.pack], key_of_pack(rows_, row.pack, unwrap_));
      DFS_CHECK(add_object(row.pack));
    }
    list_.slices.push_back(
        {{slice.file_offset, slice.length},
         row.pack,
         slice.object_offset,
         {},
         member_at(pack_keys_[row.pack], row.pack_offset, row.size, row.frames)});
    return {};
  }

  Result<void> add_object(ObjectId id) {
    DFS_VALUE(ObjectRow row, rows_.require<ObjectRow>(keys::object(id)));
    if (is_forwarder(id, row)) return add_object(successors_[id] = row.slices.front().object);
    absent_.note(id, row);
    if (has_customer_key(row.seal)) {
      row.seal.key.bytes.assign(kKeyBytes, '\0');
    } else if (row.seal.cipher != Cipher::none) {
      DFS_VALUE(row.seal.key.bytes, unwrap_(object_key_purpose(id), row.seal.key.bytes));
    }
    Layout layout = row.layout(id);
    for (const GroupId group : layout.named_groups()) add_route(group);
    list_.objects.push_back({std::move(layout), row.size, row.crc32c, std::move(row.seal)});
    bytes_ += encode(list_.objects.back()).size();
    return {};
  }

  void add_route(GroupId group) {
    if (!groups_.insert(group).second) return;
    list_.routes.push_back(cluster_.route(group));
    bytes_ += encode(list_.routes.back()).size();
  }

  Rows& rows_;
  const ClusterView& cluster_;
  const Unwrap& unwrap_;
  SliceList& list_;
  std::set<ObjectId> objects_;
  std::map<ObjectId, ObjectId> successors_;  // of the forwarders among them
  std::set<GroupId> groups_;
  std::map<ObjectId, std::string> pack_keys_;
  AbsentObjects absent_;
  size_t bytes_ = 0;
};

// Else such a mount would truncate the file, and then fail to write the new content.
Result<void> check_old_writer(Rows& rows, const ClusterView& cluster, const Located& file) {
  const auto is_coded = [](const PoolView& pool) { return pool.code.is_set(); };
  if (std::ranges::none_of(cluster.map().pools, is_coded)) return {};
  DFS_VALUE(const std::string pool, pool_of_file(rows, file));
  const PoolView& view = cluster.pool_or_default(pool);
  return is_coded(view) ? needs_shard_writer(view) : Result<void>();
}

// A kernel reads a program for a local user who may only run it. The open for that asks for the
// right to execute, and later reads ask for none.
Result<Located> locate_to_read(Rows& rows, const ReadSlices& request, const Requester& who,
                               uint32_t needed) {
  Result<Located> file = locate_content(rows, request.file, who, needed);
  const bool may_run = request.as.named && (request.rights & ~kMaySearch) == 0;
  if (file.code() != Code::denied || !may_run) return file;
  return locate_content(rows, request.file, who, kMaySearch);
}

}  // namespace

Result<SliceList> read_slices(Rows& rows, const ClusterView& cluster, const ReadSlices& request,
                              const Requester& who, const Unwrap& unwrap) {
  const FileRange& range = request.range;
  const uint32_t needed = (range.length > 0 ? kMayRead : 0) | (request.rights & kMayWrite);
  DFS_VALUE(const Located file, locate_to_read(rows, request, who, needed));
  const InodeRow& inode = file.inode;
  DFS_CHECK(check_rights(who, inode, request.rights, file.path));
  DFS_CHECK(check_content_kept(inode, file.path));
  if ((request.rights & kMayWrite) != 0 && !request.codes && !cluster.serves_whole_blocks()) {
    DFS_CHECK(check_old_writer(rows, cluster, file));
  }
  if (needed != 0 && !request.locates) DFS_CHECK(check_no_customer_key(inode, file.path));
  DFS_VALUE(SliceList list, slices_of(rows, cluster, file, range, unwrap));
  DFS_VALUE(list.info.has_xattrs, has_xattrs(rows, file.ino));
  // Rights of the past give no permit.
  const MountId mount = request.at.is_now() ? request.mount : 0;
  DFS_VALUE(list.permit, make_permit(rows, who, mount, file.ino, request.rights));
  list.path = file.path;
  return list;
}

Result<SmallFileList> read_small_files(Rows& rows, const ClusterView& cluster,
                                       const ReadSmallFiles& request, const Requester& who,
                                       const Unwrap& unwrap) {
  constexpr size_t kGrantBytes = 256;
  SmallFileList reply;
  size_t bytes = 0;
  for (const Ino ino : request.inos) {
    const ReadSlices one{{ino}, {}, {0, kSmallWriteBytesMax}, kMayRead, false, {}, request.mount};
    Result<SliceList> file = read_slices(rows, cluster, one, who, unwrap);
    if (file.code() == Code::corrupt || file.code() == Code::io_error) return file.error();
    if (!file || file->info.size > kSmallWriteBytesMax) continue;
    if (!request.packs && std::ranges::any_of(file->slices, &SliceView::is_packed)) continue;
    if (!request.codes && file->has_coded_objects()) continue;
    if (!request.frames && file->has_frames()) continue;
    // A reader names the path only in its errors, and needs it only for objects on the nodes.
    if (file->objects.empty()) file->path.clear();
    bytes += encode(*file).size() + file->objects.size() * kGrantBytes;
    if (bytes > kBytesAheadMax + kSmallWriteBytesMax) break;
    reply.files.push_back(std::move(*file));
  }
  return reply;
}

Result<std::string> key_of_pack(Rows& rows, ObjectId pack, const Unwrap& unwrap) {
  DFS_VALUE(PackRow row, rows.require<PackRow>(keys::pack(pack)));
  if (!row.is_encrypted()) return std::move(row.key.bytes);
  return unwrap(object_key_purpose(pack), row.key.bytes);
}

Result<SliceList> slices_of_pack(Rows& rows, const ClusterView& cluster, ObjectId pack) {
  DFS_VALUE(const ObjectRow row, rows.require<ObjectRow>(keys::object(pack)));
  SliceList list{.info = {}, .until = UINT64_MAX, .path = "pack " + std::to_string(pack)};
  list.info.size = row.size;
  const Unwrap unused;
  SlicePage page(rows, cluster, unused, list);
  DFS_CHECK(page.add({0, row.size, pack, 0}));
  DFS_CHECK(page.absent().check());
  return list;
}

Result<SliceList> slices_of(Rows& rows, const ClusterView& cluster, const Found& file,
                            const FileRange& range, const Unwrap& unwrap) {
  const InodeRow& inode = file.inode;
  SliceList list{.info = info_of(file.ino, inode), .until = range.offset, .parent = inode.parent};
  if (range.length == 0) return list;
  list.until = UINT64_MAX;
  SlicePage page(rows, cluster, unwrap, list);
  if (!inode.content.bytes.empty() && range.offset < inode.size) {
    const Slice rest{range.offset, inode.size - range.offset, 0, range.offset};
    DFS_CHECK(page.add_bytes(rest, {inode.content, inode.encrypted}));
  }
  const auto add = [&](const Slice& slice) -> Result<bool> {
    const bool is_in_range = slice.file_offset < range.end();
    if (is_in_range ? !page.has_reached(kInRange)
                    : !page.has_reached(kBehindRange) && !page.absent().any()) {
      DFS_CHECK(page.add(slice));
      if (is_in_range || !page.absent().any()) return true;
      page.take_back();  // the reader does not wait for what it has not asked for
    }
    list.until = slice.file_offset;
    return false;
  };
  DFS_CHECK(visit_slices(rows, inode.slices, range.offset, UINT64_MAX, add));
  DFS_CHECK(page.absent().check());
  return list;
}

}  // namespace dfs
