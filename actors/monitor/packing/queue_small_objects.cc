// Finds the small objects from before StartPacking. Their rows name neither file nor pool. So the
// search goes through the files first, and then through the objects that only history names.
#include "actors/monitor/content/packs.h"
#include "actors/monitor/content/slice_tree.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/packing/operations.h"
#include "messages/blocks.h"

namespace dfs {

namespace {

constexpr Ino kAllFilesDone = UINT64_MAX;

class SmallObjectSearch {
 public:
  SmallObjectSearch(VersionedRows& rows, const PackingRow& place, uint32_t limit)
      : rows_(rows), place_(place), left_(limit) {}

  Result<void> run() {
    DFS_CHECK(place_.next_ino == kAllFilesDone ? search_objects() : search_files());
    DFS_VALUE(const PackingRow now, packing_of(rows_));
    place_.state = now.state;
    place_.state.searching = !is_done_;
    rows_.put(keys::kPacking, place_);
    return {};
  }
  bool is_done() const { return is_done_; }

 private:
  // The numbers in the next keys of this kind.
  Result<std::vector<uint64_t>> next_numbers(char kind, uint64_t from) {
    std::vector<uint64_t> numbers;
    DFS_CHECK(rows_.scan(keys::with_u64(kind, from), after_prefix(std::string(1, kind)),
                         [&](auto key, auto) {
                           numbers.push_back(read_u64(key, 1));
                           return numbers.size() < left_;
                         }));
    return numbers;
  }

  Result<void> search_files() {
    DFS_VALUE(const std::vector<Ino> inos, next_numbers(keys::kInode, place_.next_ino));
    if (inos.empty()) place_.next_ino = kAllFilesDone;
    for (const Ino ino : inos) {
      if (std::exchange(place_.next_ino, ino) != ino) place_.next_offset = 0;
      DFS_VALUE(const bool whole, search_file(ino));
      if (!whole) break;
      place_.next_ino = ino + 1;
      place_.next_offset = 0;
    }
    return {};
  }

  // False if the rest of the file is for the next command.
  Result<bool> search_file(Ino ino) {
    DFS_VALUE(const InodeRow inode, rows_.require<InodeRow>(keys::inode(ino)));
    if (!inode.sliced) return true;
    // A file in a removed tree has no path.
    const Result<Located> file = locate(rows_, At{ino}, superuser());
    const Result<std::string> pool = file ? pool_of_file(rows_, *file) : file.error();
    const auto queue = [&](const Slice& slice) -> Result<bool> {
      if (left_ == 0) return false;
      --left_;
      place_.next_offset = slice.end();
      if (!is_small_object(slice.object)) return true;
      const uint64_t offset = slice.object_offset != 0     ? FileHint::kScattered
                              : slice.length == inode.size ? FileHint::kWhole
                                                           : slice.file_offset;
      DFS_CHECK(
          queue_for_packing(rows_, slice.object, pool ? *pool : "",
                            {0, file ? file->path : "", ino, inode.mode, inode.since_ms, offset}));
      return true;
    };
    return visit_slices(rows_, inode.slices, place_.next_offset, UINT64_MAX, queue);
  }

  Result<void> search_objects() {
    DFS_VALUE(const std::vector<ObjectId> objects,
              next_numbers(keys::kObject, std::max(place_.next_object, kSmallObjectBit)));
    is_done_ = objects.size() < left_ || is_index(objects.back());
    for (const ObjectId id : objects) {
      if (!is_index(id)) DFS_CHECK(queue_for_packing(rows_, id, {}, {}));
      place_.next_object = id + 1;
    }
    return {};
  }

  VersionedRows& rows_;
  PackingRow place_;
  size_t left_;
  bool is_done_ = false;
};

}  // namespace

Result<Pruned> queue_small_objects(VersionedRows& rows, const QueueSmallObjects& request) {
  DFS_VALUE(const PackingRow packing, packing_of(rows));
  if (!packing.state.searching) return Pruned{};
  SmallObjectSearch search(rows, packing, std::max(request.limit, 1u));
  DFS_CHECK(search.run());
  return Pruned{request.limit, !search.is_done()};
}

}  // namespace dfs
