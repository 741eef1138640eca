#include "actors/monitor/jobs/file_rewriter.h"

#include "actors/monitor/cluster/pool_room.h"
#include "actors/monitor/content/slice_tree.h"
#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/rows/safety_rows.h"
#include "actors/monitor/tree/names.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {

constexpr size_t kRewriteSlicesAtOnce = 4096;
// A write by a user undoes the commit under way. So that of a sliced file stays short.
constexpr uint64_t kRewriteBytesEnough = 64 << 20;

class FileRewrite {
 public:
  FileRewrite(const Rewriter& tools, FileMove move, Rewriter::Gate gate)
      : tools_(tools),
        head_(tools.head),
        move_(std::move(move)),
        pool_(tools.head.cluster.pool(move_.pool)),
        gate_(std::move(gate)) {}

  Task<Result<uint64_t>> run() {
    DFS_AWAIT_OK(know_paths());
    uint64_t stored = 0;
    for (uint64_t offset = 0; offset != UINT64_MAX;) {
      DFS_AWAIT(sleep(head_.bus, Duration::zero()));
      Rows rows(head_.table);
      Result<Located> file = locate(rows, At{move_.ino}, superuser());
      if (!file && !is_stale(file.error())) co_return file.error();
      if (!file || file->inode.links == 0) break;
      file_ = std::move(*file);
      DFS_CO_VALUE(offset, choose_ranges(rows, offset));
      if (writes_.ranges.empty()) continue;
      DFS_CO_VALUE(const bool is_small, may_wait_for_pack(rows));
      DFS_AWAIT_OK(is_small ? send_bytes() : upload());
      stored += writes_.bytes();
    }
    co_return stored;
  }

 private:
  // The commit and the first block need the path of the file.
  Task<Result<void>> know_paths() {
    DFS_CO_VALUE(const TreeRow tree, Rows(head_.table).require<TreeRow>(keys::tree()));
    const BeginNameIndex command;
    if (!tree.names) DFS_AWAIT_OK(apply_command(head_, command));
    while (true) {
      Rows rows(head_.table);
      DFS_CO_VALUE(const bool indexes, is_indexing_names(rows));
      if (!indexes) co_return Result<void>();
      DFS_AWAIT_OK(gate_(0));
      DFS_AWAIT_OK(apply_command(head_, IndexNames()));  // the job "index" may be paused
    }
  }

  // Returns where the next commit begins; UINT64_MAX: there is none.
  Result<uint64_t> choose_ranges(Rows& rows, uint64_t offset) {
    const InodeRow& inode = file_.inode;
    writes_ = {{move_.ino}, {}, Edit::rewrite};
    writes_.version = inode.version;
    std::vector<FileRange>& ranges = writes_.ranges;
    if (move_.objects.empty() && !inode.content.bytes.empty()) ranges.push_back({0, inode.size});
    size_t slices = 0;
    uint64_t bytes = 0;
    const auto add = [&](const Slice& slice) {
      offset = slice.end();
      if (move_.objects.contains(slice.object)) {
        if (ranges.empty() || ranges.back().end() != slice.file_offset) {
          ranges.push_back({slice.file_offset, 0});
        }
        ranges.back().length += slice.length;
        bytes += slice.length;
      }
      return ++slices < kRewriteSlicesAtOnce && ranges.size() < kWritesMax &&
             bytes < kRewriteBytesEnough;
    };
    DFS_VALUE(const bool has_ended, visit_slices(rows, inode.slices, offset, UINT64_MAX, add));
    return has_ended ? UINT64_MAX : offset;
  }

  // The grants and keys of the next part of a range. The commit tells if the file has changed.
  Result<SliceList> slices_now(FileRange range) const {
    Rows rows(head_.table);
    DFS_VALUE(auto inode, rows.get<InodeRow>(keys::inode(move_.ino)));
    if (!inode || inode->size < range.end()) {
      return error_at(Code::conflict, "the file was changed while it moved", file_.path);
    }
    DFS_VALUE(SliceList list, slices_of(rows, head_.cluster, {move_.ino, std::move(*inode)}, range,
                                        tools_.pool_keys.unwrapper(rows)));
    list.path = file_.path;
    for (ObjectView& object : list.objects) {
      object.grant =
          tools_.grants.make(object.layout.object, BlockRight::read, superuser(), list.routes);
    }
    return list;
  }

  Task<Result<void>> append_range(FileRange range, std::string* bytes) {
    for (uint64_t at = range.offset; at < range.end();) {
      DFS_CO_VALUE(SliceList list, slices_now({at, range.end() - at}));
      const FileRange part{at, std::min(list.until, range.end()) - at};
      DFS_AWAIT_VALUE(const auto pieces, tools_.store.read(std::move(list), part));
      for (const Payload& piece : pieces) *bytes += piece.view();
      at = part.end();
    }
    co_return Result<void>();
  }

  // `wanted` counts in the new object, which has the ranges one after the other.
  Task<Result<std::string>> read(FileRange wanted) {
    DFS_AWAIT_OK(gate_(wanted.length));
    std::string bytes;
    uint64_t begin = 0;
    for (const FileRange& range : writes_.ranges) {
      const uint64_t from = std::max(wanted.offset, begin);
      const uint64_t until = std::min(wanted.end(), begin + range.length);
      const FileRange part{range.offset + from - begin, until - from};
      if (from < until) DFS_AWAIT_OK(append_range(part, &bytes));
      begin += range.length;
    }
    co_return bytes;
  }

  // Few bytes wait on the heads for a pack. That has the present key of its pool.
  Result<bool> may_wait_for_pack(Rows& rows) const {
    DFS_VALUE(const PoolRow pool, rows.require<PoolRow>(keys::pool(pool_.name)));
    return writes_.bytes() <= kSmallWriteBytesMax && move_.key == pool.key;
  }

  Task<Result<void>> send_bytes() {
    const FileRange all{0, writes_.bytes()};
    DFS_AWAIT_VALUE(std::string bytes, read(all));
    CommitWrites writes = writes_;
    writes.crc32c = crc32c(bytes);
    writes.content_wrapped = move_.key != 0;
    if (writes.content_wrapped) {
      DFS_CO_VALUE(bytes, tools_.pool_keys.wrap_bytes(pool_, bytes));
    }
    writes.content.bytes = std::move(bytes);
    co_return DFS_AWAIT(commit(std::move(writes)));
  }

  Task<Result<void>> upload() {
    DFS_CO_CHECK(PoolRoom(head_.cluster, head_.members, pool_, false).check_fits(writes_.bytes()));
    DFS_CO_VALUE(const ObjectId id, tools_.uploads.begin_own_upload());
    ObjectArrival order{id, {file_.path}, pool_.name};
    order.grant = tools_.grants.make(id, BlockRight::write, superuser());
    order.read = std::bind_front(&FileRewrite::read, this);
    order.commit = std::bind_front(&FileRewrite::commit_upload, this);
    Result<void> stored = describe(order);
    if (stored) stored = DFS_AWAIT(tools_.store.store(std::move(order)));
    stored ? tools_.uploads.end_own_upload(id) : tools_.uploads.give_up(id, pool_.id);
    co_return stored;
  }

  // With the server key the path stays plain, as in any upload.
  Result<void> describe(ObjectArrival& order) const {
    FileHint& hint = order.label.hint;
    hint = {writes_.bytes(), kBlockBytesDefault, file_.inode.mode, head_.bus.wall_ms()};
    hint.ino = move_.ino;
    hint.file_offset = hinted_offset(writes_.ranges, file_.inode.size);
    const bool has_frames = pool_.frames && head_.cluster.serves_frames();
    NewFormat& format = order.format.emplace(has_frames && pool_.compress);
    if (order.label.path.size() > kPathBytesMax) order.label.path.clear();
    if (move_.key == 0) return {};
    const RandomBytes& random = head_.settings.random_bytes;
    Rows rows(head_.table);
    DFS_VALUE(const WrappingKey key, tools_.pool_keys.pool_key(rows, move_.key));
    format.framed = has_frames;
    format.key = random(kKeyBytes);
    format.wrapped_key.bytes = wrap(key, object_key_purpose(order.object), format.key, random);
    if (move_.key == kServerKeyId) return {};
    hint.sealed_path.bytes = wrap(key_of_paths(format.key), path_purpose(order.object),
                                  std::exchange(order.label.path, {}), random);
    return {};
  }

  Task<Result<void>> commit_upload(CommitFile upload) {
    CommitWrites writes = writes_;
    writes.crc32c = upload.crc32c;
    writes.objects = {{upload.layout, upload.writes, upload.copies, {}, upload.seal}};
    return commit(std::move(writes));
  }

  // Nobody has read the new bytes back. So those of a whole file must have its checksum.
  Task<Result<void>> commit(CommitWrites writes) {
    const InodeRow& inode = file_.inode;
    if (writes.bytes() == inode.size && !inode.crc32c_unknown && writes.crc32c != inode.crc32c) {
      co_return error_at(Code::corrupt, "the file was changed while it moved, or is damaged",
                         file_.path);
    }
    FinishFileRewrite command{std::move(writes), pool_.id, move_.placed};
    co_return DFS_AWAIT(apply_command(head_, std::move(command)));
  }

  const Rewriter& tools_;
  const Leadership& head_;
  const FileMove move_;
  const PoolView pool_;
  const Rewriter::Gate gate_;
  Located file_;
  CommitWrites writes_;  // under way, without its bytes
};

}  // namespace

Task<Result<uint64_t>> rewrite_file(const Rewriter& tools, FileMove move, Rewriter::Gate gate) {
  FileRewrite one(tools, std::move(move), std::move(gate));
  const Result<uint64_t> stored = DFS_AWAIT(one.run());
  DFS_AWAIT(sleep(tools.head.bus, Duration::zero()));  // not on the stack of one of its flows
  co_return stored;
}

}  // namespace dfs
