#include "actors/monitor/rescue/file_copy.h"

#include "actors/monitor/content/slice_tree.h"

namespace dfs::rescue {

namespace {

constexpr uint64_t kHoleKeptBytes = 1 << 20;  // a shorter one becomes zeros

}  // namespace

Result<FileCopy::Stretch> FileCopy::stretch_from(Rows& rows, const InodeRow& inode, uint64_t from) {
  Stretch stretch;
  if (inode.type != FileType::file) return stretch;
  const bool is_opaque = !inode.key_check.bytes.empty();
  Slice& all = stretch.slice;
  if (from == 0 && !inode.content.bytes.empty()) all.length = inode.size;
  const auto add = [&](const Slice& slice) -> Result<bool> {
    if (all.length == 0) all = slice;
    stretch.is_last = slice.file_offset == all.file_offset ||
                      (!is_opaque && slice.file_offset < all.end() + kHoleKeptBytes);
    if (stretch.is_last) all.length = std::max(all.length, slice.end() - all.file_offset);
    return stretch.is_last;
  };
  DFS_CHECK(visit_slices(rows, inode.slices, from, inode.size, add));
  if (is_opaque && all.length > 0) {
    DFS_VALUE(stretch.object, rows.require<ObjectRow>(keys::object(all.object)));
  }
  return stretch;
}

Task<Result<void>> FileCopy::run(uint64_t from) {
  while (from != kWholeFile) {
    command_ = {source_.facts().applied.hash, file_.file, from};
    const auto find = [inode = file_.inode, from](Table& table) {
      Rows rows(table);
      return stretch_from(rows, inode, from);
    };
    Result<Stretch> found = DFS_AWAIT(source_.with_table(find));
    if (!found) co_return unreadable_.emplace(found.error());
    stretch_ = std::move(*found);
    command_.until = from = stretch_.is_last ? kWholeFile : stretch_.slice.end();
    command_.file_offset = stretch_.slice.file_offset;
    command_.length = stretch_.slice.length;
    DFS_AWAIT_OK(command_.length == 0                  ? send()
                 : file_.inode.key_check.bytes.empty() ? copy_content()
                                                       : copy_stored());
    DFS_AWAIT(sleep(world_.head.bus, Duration::zero()));  // not on the stack of the upload
  }
  co_return Result<void>();
}

Task<Result<void>> FileCopy::give_up() {
  command_.gives_up = true;
  command_.uploads.clear();
  return send();
}

// A rebuild must not put these bytes over the file that has their former path.
std::string FileCopy::path_of_upload(const char* kind) const {
  return directory_ + "/" + kind + "-" + std::to_string(file_.file.content.digest) + "-" +
         std::to_string(command_.file_offset);
}

Task<Result<void>> FileCopy::copy_content() {
  return world_.nodes.store(ContentArrival{
      path_of_upload("new"), path_of_upload("rescued"), command_.length, file_.inode.encrypted,
      std::bind_front(&FileCopy::read, this), std::bind_front(&FileCopy::commit, this)});
}

// Only the customer can open these bytes. So they stay as they are, bound to their former number.
Task<Result<void>> FileCopy::copy_stored() {
  const Leadership& head = world_.head;
  ObjectRow& object = stretch_.object;
  object.seal.made_for = object.seal.bound_to(stretch_.slice.object);
  command_.object_offset = stretch_.slice.object_offset;
  PlanFile plan;
  plan.path = path_of_upload("new");
  plan.parents = plan.codes = plan.frames = true;
  plan.key.bytes = head.settings.random_bytes(kKeyBytes);
  DFS_AWAIT_VALUE(const PlanFileReply planned, ask_cluster(head, plan));
  ObjectArrival order{.object = planned.object, .grant = planned.grant};
  order.label = {path_of_upload("rescued"),
                 {.size = object.size, .block_bytes = object.block_bytes, .seal = object.seal}};
  order.read = std::bind_front(&FileCopy::read, this);
  order.commit = std::bind_front(&FileCopy::commit, this);
  co_return DFS_AWAIT(world_.nodes.store(std::move(order)));
}

Task<Result<std::string>> FileCopy::read(FileRange range) {
  const Found file{file_.file.content.ino, file_.inode};
  const FileRange in_file{command_.file_offset + range.offset, range.length};
  Result<std::string> bytes = DFS_AWAIT(file_.inode.key_check.bytes.empty()
                                            ? source_.read_content(file, in_file)
                                            : source_.read_stored(stretch_.slice.object, range));
  if (!bytes) unreadable_ = bytes.error();
  co_return bytes;
}

Task<Result<void>> FileCopy::commit(CommitFile upload) {
  const InodeRow& inode = file_.inode;
  const ObjectRow& object = stretch_.object;
  const bool is_opaque = !inode.key_check.bytes.empty();
  const bool has_sum = is_opaque || (!inode.crc32c_unknown && command_.length == inode.size);
  if (has_sum && upload.crc32c != (is_opaque ? object.crc32c : inode.crc32c)) {
    co_return unreadable_.emplace(Code::corrupt, "the nodes have other bytes for it");
  }
  if (is_opaque) {
    upload.size = object.seal.content_size(object.size);
    upload.seal = object.seal;
    upload.seal.crc32c = std::exchange(upload.crc32c, 0);
  }
  upload.path = "/";
  upload.grant = {};
  command_.uploads.assign(1, upload);
  co_return DFS_AWAIT(send());
}

Task<Result<void>> FileCopy::send() {
  DFS_AWAIT_OK(ask_cluster(world_.head, command_));
  co_return Result<void>();
}

}  // namespace dfs::rescue
