#include "actors/monitor/retrieval/fates.h"

#include "actors/monitor/buckets/key_files.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/tree/names.h"

namespace dfs::retrieval {

namespace {

constexpr size_t kVersionsCompared = 256;

// The file with that name, if it has the content of the point.
Result<std::optional<Found>> with_same_content(Rows& rows, const OrderRow& order,
                                               const Place& place, const Found& former) {
  if (!place.entry) return std::optional<Found>();
  Found present{place.entry->ino, {}};
  DFS_VALUE(present.inode, rows.require<InodeRow>(keys::inode(present.ino)));
  if (!has_same_content(order, present, former)) return std::optional<Found>();
  return std::optional(std::move(present));
}

Result<bool> is_as_in_point(Rows& rows, const OrderRow& order, const Place& place,
                            const Found& former, const std::vector<Xattr>& xattrs) {
  DFS_VALUE(const auto present, with_same_content(rows, order, place, former));
  if (!present) return false;
  DFS_VALUE(const auto row, rows.get<XattrRow>(keys::xattrs(present->ino)));
  const auto attributes = [](const InodeRow& each) {
    return std::tuple(each.mode, each.uid, each.gid, each.acl, each.modified_ns());
  };
  return attributes(present->inode) == attributes(former.inode) &&
         same(XattrRow{row.value_or(XattrRow()).xattrs}, XattrRow{xattrs});
}

// A name that the restore has made, or one that has never left.
Result<std::optional<Place>> find_twin(Rows& rows, const OrderRow& order, const Found& former,
                                       const std::vector<Xattr>& xattrs) {
  DFS_VALUE(auto linked, rows.get<LinkedRow>(key_in(kLinked, order.view.number, former.ino)));
  if (!linked && order.is_in_place()) {
    const Result<Located> living = locate(rows, At{former.ino}, superuser());
    if (living) linked = LinkedRow{living->path};
  }
  if (!linked) return std::optional<Place>();
  const Result<Place> place = find_place(rows, linked->path, superuser());
  if (!place) return std::optional<Place>();
  DFS_VALUE(const bool is_same, is_as_in_point(rows, order, *place, former, xattrs));
  return is_same ? std::optional(*place) : std::nullopt;
}

}  // namespace

Result<Found> file_of(const RetrievedItem& item) {
  Found file{item.ino, {}};
  if (item.ino == 0) return file;
  DFS_VALUE(file.inode, decode<InodeRow>(item.inode.bytes));
  return file;
}

bool is_made_for(const OrderRow& order, const Found& present, const InodeRow& former) {
  return present.ino > order.last_ino && present.inode.created_ms == former.created_ms;
}

bool has_come_back(const Found& present, const Found& former) {
  return present.ino != former.ino && present.inode.created_ms == former.inode.created_ms;
}

uint32_t stamp_of_content(const InodeRow& file) {
  return file.stamp != 0 ? file.stamp : content_stamp(file.last_change(), file.since_ms, 0);
}

// A writer may have amended an unfinished version, and kept all these marks. Without a checksum,
// they also fit other bytes that another timeline has written. A rewrite of the whole file gives it
// a checksum, and keeps its content.
bool has_same_content(const OrderRow& order, const Found& present, const Found& former) {
  const auto marks = [](const InodeRow& each) {
    return std::tie(each.type, each.created_ms, each.version, each.size, each.device);
  };
  if (marks(present.inode) != marks(former.inode)) return false;
  const bool has_sums = !present.inode.crc32c_unknown && !former.inode.crc32c_unknown;
  if ((has_sums || !order.proves) && present.inode.crc32c != former.inode.crc32c) return false;
  if (former.inode.type != FileType::file) return present.inode.content == former.inode.content;
  const bool may_be_amended = former.inode.unfinished && present.ino == former.ino &&
                              present.inode.last_change() != former.inode.last_change();
  if (may_be_amended || etag_of(present) != etag_of(former)) return false;
  const bool is_own_file = order.is_own_point && present.ino == former.ino;
  return !order.proves || has_sums || is_own_file ||
         stamp_of_content(present.inode) == stamp_of_content(former.inode);
}

Result<FileFate> fate_of_file(Rows& rows, const OrderRow& order, const RetrievedItem& item) {
  DFS_VALUE(const Found former, file_of(item));
  FileFate fate;
  DFS_VALUE(fate.place, find_place(rows, order.target(item.path), superuser()));
  if (fate.place.is_directory()) {
    return Error{Code::is_directory, "a directory has its name; move that away"};
  }
  if (fate.place.entry && !order.merges) {
    return Error{Code::exists, "another file has got its name meanwhile"};
  }
  DFS_VALUE(fate.is_same, is_as_in_point(rows, order, fate.place, former, item.xattrs));
  fate.stays = fate.is_same || (fate.place.entry && !order.overwrites);
  if (!fate.stays && has_several_names(former.inode)) {
    DFS_VALUE(fate.twin, find_twin(rows, order, former, item.xattrs));
  }
  if (fate.stays || fate.twin) {
    DFS_VALUE(fate.kept, with_same_content(rows, order, fate.twin.value_or(fate.place), former));
  }
  return fate;
}

bool stays_bucket(const OrderRow& order, const std::string& path) {
  const std::string to = order.final_path(path);
  const std::string above = to.substr(0, to.rfind('/'));
  const bool is_served = above == kBucketsRoot || above == path.substr(0, path.rfind('/'));
  return to == path || (is_served && bad_bucket(to.substr(above.size() + 1)) == nullptr);
}

Result<VersionFate> fate_of_version(Rows& rows, const OrderRow& order, const RetrievedItem& item,
                                    KeyVersion* kept) {
  const RetrievedVersion& version = item.version;
  DFS_VALUE(const Found former, file_of(item));
  DFS_VALUE(const Bucket bucket, find_bucket(rows, order.target(item.path), superuser()));
  if (!bucket.has_versions()) return VersionFate::no_bucket;
  DFS_VALUE(const KeyVersions all, KeyVersions::load(rows, bucket, version.key, superuser()));
  bool is_missing = false;
  const auto is_it = [&](const KeyVersion& each) {
    if (is_missing || each.made_ms != version.made_ms) return false;
    return each.file ? former.ino != 0 && etag_of(*each.file) == etag_of(former) : former.ino == 0;
  };
  const auto keep = [kept](const KeyVersion& each) {
    if (kept != nullptr) *kept = each;
    return VersionFate::is_there;
  };
  if (version.id != kNullVersion && sequence_in_id(version.id) != version.sequence) {
    // Only its id tells a version from another store, whose times may have whole seconds.
    DFS_VALUE(const auto named, all.find(version.id));
    if (named && is_it(*named)) return keep(*named);
    is_missing = !named;
  }
  DFS_VALUE(const auto next, all.recorded_up_to(version.sequence, 1));
  const bool is_taken = !next.empty() && next.front().sequence == version.sequence;
  if (is_taken && is_it(next.front())) return keep(next.front());
  if (!order.is_own_point) {
    // An earlier restore may have given it a new id.
    DFS_VALUE(const auto newest, all.recorded_up_to(UINT64_MAX, kVersionsCompared));
    const auto is_its_copy = [&](const KeyVersion& each) {
      return each.sequence < 2 * order.view.number && is_it(each);
    };
    const auto copy = std::ranges::find_if(newest, is_its_copy);
    if (copy != newest.end()) return keep(*copy);
  }
  const bool is_free = !is_taken && version.sequence < 2 * order.view.number;
  return is_free ? VersionFate::own_id : VersionFate::new_id;
}

}  // namespace dfs::retrieval
