// Changes any part of a file (messages/doors/slices.h).
#include <algorithm>
#include <set>

#include "actors/monitor/content/applier.h"
#include "actors/monitor/content/file_target.h"
#include "actors/monitor/content/operations.h"
#include "actors/monitor/content/packs.h"
#include "actors/monitor/content/replacement.h"
#include "actors/monitor/content/sharing_rule.h"
#include "actors/monitor/content/slice_tree.h"
#include "actors/monitor/mounts/callers.h"
#include "actors/monitor/mounts/inode_paths.h"
#include "actors/monitor/mounts/late_changes.h"
#include "actors/monitor/mounts/mount_sessions.h"
#include "actors/monitor/mounts/nameless.h"
#include "actors/monitor/mounts/operations.h"
#include "actors/monitor/tree/inode_rules.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/tree/under_locks.h"
#include "messages/blocks.h"
#include "messages/doors/moments.h"
#include "messages/encoding/crc32c.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

// A chunk is fragmented above one of these, and its rewrite is urgent at four times as much.
constexpr size_t kChunkSlices = 64;
constexpr uint64_t kChunkBytesOnHeads = 256 * 1024;
constexpr size_t kUrgent = 4;
constexpr size_t kChunksJudged = 64;  // by one commit

uint32_t crc_with_zeros(uint32_t crc, uint64_t zeros) {
  return ~crc32c_combine(~crc, 0, zeros);
}

class ContentEdit {
 public:
  ContentEdit(VersionedRows& rows, const CommitWrites& request, const Located& file, InBatch batch)
      : rows_(rows),
        applier_(batch.applier),
        is_part_(batch.is_part),
        request_(request),
        file_(file),
        old_(file.inode),
        inode_(file.inode),
        ranges_(request.ranges),
        tree_(std::in_place, rows, reasons_, old_.slices) {}

  Result<CommitWritesReply> run(uint64_t fence) {
    DFS_CHECK(check_version());
    if (is_part_ && old_.links == 0) return stale_inode(file_.ino);
    if (request_.edit != Edit::copy) DFS_CHECK(check_not_replaced(file_));
    DFS_CHECK(drop_customer_key());
    DFS_CHECK(drop_privileges());
    DFS_CHECK(take_inline_content());
    DFS_CHECK(edit());
    DFS_VALUE(inode_.slices, tree_->store());
    if (inode_.size == 0) set_checksum(0);
    if (inode_.crc32c_unknown) inode_.crc32c = 0;
    inode_.sliced = inode_.size > 0 && !one_object_;
    inode_.encrypted = inode_.encrypted && !inode_.slices.empty();
    inode_.unfinished = is_part_ || (request_.unfinished && request_.mount != 0);
    inode_.fence = std::max(inode_.fence, fence);
    inode_.changed_ms = info_of(file_.ino, old_).changed_ms;
    if (request_.edit != Edit::rewrite && !is_part_) DFS_CHECK(count_version());
    DFS_CHECK(store());
    CommitWritesReply reply{{}, ranges_.front(), {}, {}, rows_.receipt()};
    DFS_VALUE(reply.info, full_info_of(rows_, file_.ino, inode_));
    tell_of_rules(rows_, inode_, reply.info);
    DFS_CHECK(find_fragments(reply));
    find_waste(reply);
    return reply;
  }

 private:
  Result<void> check_version() const {
    const bool rewrite = request_.edit == Edit::rewrite;
    const uint64_t oldest = old_.version - (rewrite ? old_.appends : 0);
    const bool fits = request_.version >= oldest && request_.version <= old_.version &&
                      (!rewrite || ranges_.back().end() <= old_.size);
    if (fits || request_.version == UINT64_MAX) return {};
    return error_at(Code::conflict, "the file was changed by someone else", file_.path);
  }

  // The writer has read content that a put has replaced since.
  Result<void> check_not_replaced(const Located& file) const {
    if (file.inode.replaced <= request_.source_replaced) return {};
    return because(reason::kReplaced, error_at(Code::conflict, "a put has replaced", file.path));
  }

  // A file cannot mix such content with other bytes. It can only lose all of it.
  Result<void> drop_customer_key() {
    inode_.key_check = {};
    if (request_.edit == Edit::resize && ranges_.front().end() == 0) return {};
    return check_no_customer_key(old_, file_.path);
  }

  // The heads cannot tell whether a rewrite brings the same bytes, so it counts as a write here.
  Result<void> drop_privileges() {
    const Requester& who = rows_.requester();
    // An administrator could give them back anyway. The leader rewrites files as one.
    const bool is_trusted = who.admin && !request_.as.named && rows_.level() >= kSafeDefaultsLevel;
    if (is_trusted && request_.edit == Edit::rewrite) return {};
    if (!owns(who, inode_)) drop_set_id(inode_, who);
    // The kernel of a mount for all users may not know yet that the file has these bits.
    const bool is_stranger = request_.as.named && who.uid != kAdminUid && who.uid != inode_.uid;
    if (is_stranger && request_.edit != Edit::rewrite && rows_.level() >= kServersLevel) {
      constexpr uint32_t kGroupExecutes = 010;
      inode_.mode &= ~(kSetUid | ((inode_.mode & kGroupExecutes) != 0 ? kSetGid : 0));
    }
    return drop_capabilities(rows_, file_.ino);
  }

  Result<std::string> pool() {
    if (!pool_) {
      DFS_VALUE(pool_, pool_of_file(rows_, file_));
    }
    return *pool_;
  }

  // `file_offset` as in FileHint.
  Result<ObjectId> make_small(SmallBytesRow bytes, uint64_t file_offset) {
    const bool is_tiny = bytes.size() <= kTinyBytesMax;
    DFS_VALUE(const ObjectId id, reasons_.make_small_object(std::move(bytes)));
    if (is_tiny) return id;
    DFS_VALUE(const std::string name, pool());
    DFS_CHECK(queue_for_packing(
        rows_, id, name,
        {.path = file_.path, .ino = file_.ino, .mode = old_.mode, .file_offset = file_offset}));
    return id;
  }

  Result<void> take_inline_content() {
    if (old_.content.bytes.empty()) return {};
    DFS_VALUE(const ObjectId id,
              make_small({std::exchange(inode_.content, {}), old_.encrypted}, 0));
    return tree_->write({0, old_.size, id, 0});
  }

  Result<void> edit() {
    FileRange& range = ranges_.front();
    switch (request_.edit) {
      case Edit::append:
        range.offset = old_.size;
        if (range.end() <= kFileBytesMax) return write();
        return error_at(Code::too_large, "a file has at most 1 PiB", file_.path);
      case Edit::punch:
        inode_.crc32c_unknown = true;
        return tree_->erase(range.offset, range.end());
      case Edit::resize:
        return resize(range.end());
      case Edit::extend:
        return resize(std::max(old_.size, range.end()));
      case Edit::copy:
        return copy(range);
      default:
        return write();
    }
  }

  void set_checksum(uint32_t crc) {
    inode_.crc32c = crc;
    inode_.crc32c_unknown = false;
  }

  Result<void> resize(uint64_t size) {
    inode_.size = size;
    one_object_ = size == old_.size && !old_.sliced && !old_.slices.empty();
    if (size < old_.size) inode_.crc32c_unknown = true;
    if (size > old_.size) inode_.crc32c = crc_with_zeros(old_.crc32c, size - old_.size);
    return tree_->erase(size, UINT64_MAX);
  }

  // Plain bytes stay out of encrypted pools. A file is encrypted if all its bytes are.
  Result<void> take_bytes(bool encrypted, bool replaces_all) {
    const bool had_bytes = !old_.slices.empty() || !old_.content.bytes.empty();
    inode_.encrypted = encrypted && (old_.encrypted || !had_bytes || replaces_all);
    if (encrypted) return {};
    DFS_VALUE(const std::string name, pool());
    DFS_VALUE(const auto row, rows_.get<PoolRow>(keys::pool(name.empty() ? kDefaultPool : name)));
    if (!row || row->key == 0) return {};
    Error error = error_at(Code::conflict, "plain bytes stay out of an encrypted pool", file_.path);
    error.cause["reason"] = reason::kPool;
    return error;
  }

  Result<ObjectId> take_object(bool replaces_all) {
    if (request_.is_packed()) {
      if (applier_ == nullptr || !applier_->has_pack()) {
        return Error{Code::invalid, "the commit has no pack for its bytes"};
      }
      DFS_CHECK(take_bytes(applier_->is_encrypted(), replaces_all));
      return applier_->make_member(reasons_, {request_.pack_offset, request_.bytes()});
    }
    if (request_.objects.empty()) {
      DFS_CHECK(take_bytes(request_.content_wrapped, replaces_all));
      return make_small({request_.content, request_.content_wrapped},
                        hinted_offset(ranges_, old_.size));
    }
    CommitFile upload = upload_in(request_, file_.path);
    if (request_.edit == Edit::rewrite) {
      DFS_VALUE(upload, with_all_copies(rows_, std::move(upload), Replacement::repack));
    }
    DFS_CHECK(take_bytes(upload.seal.cipher != Cipher::none, replaces_all));
    DFS_CHECK(accept_object(rows_, upload, file_.ino));
    reasons_.drop(upload.layout.object);
    inode_.block_bytes = upload.layout.block_bytes;
    one_object_ = replaces_all;
    return upload.layout.object;
  }

  Result<void> write() {
    const FileRange& first = ranges_.front();
    const bool replaces_all = ranges_.size() == 1 && first.offset == 0 && first.length >= old_.size;
    DFS_VALUE(const ObjectId object, take_object(replaces_all));
    uint64_t object_offset = 0;
    for (const FileRange& range : ranges_) {
      DFS_CHECK(tree_->write({range.offset, range.length, object, object_offset}));
      object_offset += range.length;
    }
    inode_.size = std::max(old_.size, ranges_.back().end());
    if (replaces_all) {
      set_checksum(request_.crc32c);
    } else if (ranges_.size() == 1 && first.offset >= old_.size) {
      const uint32_t before = crc_with_zeros(old_.crc32c, first.offset - old_.size);
      inode_.crc32c = crc32c_combine(before, request_.crc32c, first.length);
    } else if (request_.edit != Edit::rewrite) {
      inode_.crc32c_unknown = true;
    }
    return {};
  }

  // Shortens `range` to what was copied.
  Result<void> copy(FileRange& range) {
    DFS_VALUE(Located found,
              locate_content(rows_, At{request_.source}, rows_.requester(), kMayRead));
    InodeRow& source = found.inode;
    DFS_CHECK(check_not_replaced(found));
    DFS_CHECK(check_no_customer_key(source, found.path));
    const uint64_t from = std::min(request_.source_offset, source.size);
    range.length = std::min(range.length, source.size - from);
    if (range.length == 0) return resize(old_.size);
    const bool all = range.offset == 0 && range.length == source.size && source.size >= old_.size;
    one_object_ = all && !source.sliced && !source.slices.empty();
    if (all || !source.content.bytes.empty()) DFS_CHECK(check_sharing(source, source.slices));
    if (!source.content.bytes.empty()) {
      DFS_VALUE(const ObjectId id, make_small({source.content, source.encrypted},
                                              all ? FileHint::kWhole : FileHint::kScattered));
      source.slices = {{0, source.size, id, 0}};
    }
    if (!source.slices.empty()) DFS_CHECK(take_bytes(source.encrypted, all));
    inode_.crc32c = source.crc32c;
    inode_.crc32c_unknown = source.crc32c_unknown || !all;
    if (all) {
      inode_.block_bytes = source.block_bytes;
      tree_.emplace(rows_, reasons_, source.slices);
    } else {
      DFS_CHECK(copy_slices(source, from, range));
    }
    inode_.size = std::max(old_.size, range.end());
    return {};
  }

  Result<void> copy_slices(const InodeRow& source, uint64_t from, FileRange& range) {
    std::vector<Slice> slices;
    DFS_CHECK(visit_slices(rows_, source.slices, from, from + range.length, [&](Slice slice) {
      slice.file_offset = slice.file_offset - from + range.offset;
      slices.push_back(slice);
      return slices.size() < kWritesMax;
    }));
    if (slices.size() == kWritesMax) range.length = slices.back().end() - range.offset;
    DFS_CHECK(check_sharing(source, slices));
    DFS_CHECK(tree_->erase(range.offset, range.end()));
    for (const Slice& slice : slices) DFS_CHECK(tree_->write(slice));
    return {};
  }

  Result<void> check_sharing(const InodeRow& source, const std::vector<Slice>& slices) {
    if (rows_.level() < kSafeDefaultsLevel) return {};
    DFS_VALUE(const std::string name, pool());
    SharingRule rule(rows_);
    DFS_CHECK(rule.check(source, slices, name, file_.path));
    return rule.note_copy(file_.ino);
  }

  Result<bool> may_amend() {
    if (old_.links == 0 || rows_.has_new_content(keys::inode(file_.ino))) return true;
    const bool same_period = version_period_of(old_.since_ms) == version_period_of(rows_.time_ms());
    if (!same_period && rows_.level() >= kWholeMomentsLevel) return false;
    const bool own = request_.amends == old_.version;
    if (!old_.unfinished || !own) return false;
    DFS_VALUE(const TreeRow tree, rows_.require<TreeRow>(keys::tree()));
    return old_.since > tree.kept_at && rows_.time_ms() - old_.since_ms < kUnfinishedMsMax;
  }

  // The former version keeps its objects by itself. So a later commit can amend this one and drop
  // its objects without a look at history.
  Result<void> store() {
    const std::string key = keys::inode(file_.ino);
    DFS_VALUE(const bool amends, may_amend());
    if (amends) {
      reasons_.drop(old_.slices);
      if (request_.edit != Edit::rewrite) rows_.note_writer(inode_);
    } else {
      rows_.erase<InodeRow>(key);
      rows_.let_former_hold(key);
      rows_.date_version(inode_);
    }
    rows_.amend(key, inode_);
    reasons_.add(inode_.slices);
    return reasons_.settle();
  }

  Result<void> count_version() {
    const int64_t now_ms = rows_.time_ms();
    const bool plausible = request_.written_ms > now_ms - kWriterClockMs &&
                           request_.written_ms < now_ms + kWriterClockMs;
    inode_.touch(plausible ? request_.written_ms : now_ms);
    rows_.date_content(inode_);
    inode_.changed_ms = std::max(inode_.modified_ms, inode_.changed_ms);
    const bool appended = request_.has_bytes() && ranges_.front().offset >= old_.size;
    inode_.appends = appended ? old_.appends + 1 : 0;
    ++inode_.version;
    DFS_CHECK(drop_etag(rows_, file_.ino, inode_));
    if (old_.links == 0) {
      return charge_nameless(rows_, file_.ino, static_cast<int64_t>(inode_.size - old_.size));
    }
    std::map<std::string, std::string> fields = {{"path", file_.path},
                                                 {"ino", std::to_string(file_.ino)},
                                                 {"size", std::to_string(inode_.size)},
                                                 {"version", std::to_string(inode_.version)}};
    if (inode_.unfinished) fields["unfinished"] = "1";
    rows_.note("file-committed", std::move(fields));
    return {};
  }

  Result<void> find_fragments(CommitWritesReply& reply) {
    if (request_.edit == Edit::rewrite) return {};
    std::set<uint64_t> chunks;
    // Each commit begins at another range, so that all chunks of a large file have their turn.
    for (size_t i = 0; i < ranges_.size() && chunks.size() < kChunksJudged; ++i) {
      const FileRange& range = ranges_[(inode_.version * kChunksJudged + i) % ranges_.size()];
      chunks.insert(range.offset / kChunkBytes * kChunkBytes);
    }
    for (const uint64_t chunk : chunks) {
      size_t slices = 0;
      uint64_t on_heads = 0;
      const auto count = [&](const Slice& slice) {
        if (is_small_object(slice.object)) on_heads += slice.length;
        return ++slices < kUrgent * kChunkSlices && on_heads < kUrgent * kChunkBytesOnHeads;
      };
      DFS_VALUE(const bool can_wait,
                visit_slices(rows_, inode_.slices, chunk, chunk + kChunkBytes, count));
      if (slices <= kChunkSlices && on_heads <= kChunkBytesOnHeads) continue;
      (can_wait ? reply.fragmented : reply.urgent).push_back(chunk);
    }
    return {};
  }

  // An object lives while one of its bytes is in use. A file that shrank a lot should let it go.
  void find_waste(CommitWritesReply& reply) const {
    const uint64_t size = inode_.size;
    if (old_.sliced || old_.size < 2 * size + kChunkBytes) return;
    if (size > kChunksJudged * kChunkBytes) return;
    for (uint64_t chunk = 0; chunk < size; chunk += kChunkBytes) reply.fragmented.push_back(chunk);
  }

  VersionedRows& rows_;
  Applier* const applier_;  // of the batch; or null
  const bool is_part_;
  std::optional<std::string> pool_;
  const CommitWrites& request_;
  const Located& file_;
  const InodeRow& old_;
  InodeRow inode_;
  std::vector<FileRange> ranges_;
  bool one_object_ = false;  // the content is one whole upload, as after a put
  Reasons reasons_{rows_};
  std::optional<SliceTree> tree_;
};

// They belong to the version that the commit has made or amended.
Result<InodeInfo> change_attributes(VersionedRows& rows, const CommitWrites& request, Ino ino) {
  const std::string key = keys::inode(ino);
  const bool amended = !rows.ends_version(key);
  DFS_VALUE(const InodeRow committed, rows.require<InodeRow>(key));
  // invalid() cannot check `then`: heads of level 5 take such a request, and ignore the field.
  if (request.then.size() > kAttributeChangesMax) {
    return Error{Code::malformed, "a commit has more than 4 changes of attributes"};
  }
  rows.begin_step(request.then_ms);
  for (ChangeInode change : request.then) {
    if (const char* const why = change.invalid()) return Error{Code::malformed, why};
    change.at = {ino};
    change.as = {};
    DFS_CHECK(change_inode(rows, change));
  }
  DFS_VALUE(InodeRow inode, rows.require<InodeRow>(key));
  if (amended) {
    inode.since = committed.since;
    inode.since_ms = committed.since_ms;
    inode.written_ms = committed.written_ms;
    rows.note_writer(inode);
    rows.keep_version(key);
    rows.amend(key, inode);
  }
  DFS_VALUE(InodeInfo info, full_info_of(rows, ino, inode));
  tell_of_rules(rows, inode, info);
  return info;
}

}  // namespace

CommitFile upload_in(const CommitWrites& request, const std::string& path) {
  const StoredObject& object = request.objects.front();
  CommitFile upload;
  upload.path = path;
  upload.size = request.bytes();
  upload.crc32c = request.crc32c;
  upload.layout = object.layout;
  upload.writes = object.writes;
  upload.copies = object.copies;
  upload.seal = object.seal;
  return upload;
}

Result<CommitWritesReply> commit_writes(VersionedRows& rows, const CommitWrites& request) {
  return commit_writes_of_batch(rows, request, {});
}

Result<CommitWritesReply> commit_writes_of_batch(VersionedRows& rows, const CommitWrites& request,
                                                 InBatch batch) {
  // A batch outlives its session, and has no writes that were made under a lock.
  if (request.mount != 0 && !rows.has_steps()) {
    DFS_CHECK(session_of(rows, request.mount, rows.requester()));
  }
  DFS_CHECK(act_for(rows, request.as));
  DFS_VALUE(const Located file, locate_content(rows, request.file, rows.requester(), kMayWrite));
  DFS_CHECK(check_no_later_work(rows, file.inode, file.path));
  DFS_VALUE(const uint64_t fence, pass_locks(rows, request.under, {{file.path}}, 0));
  DFS_VALUE(CommitWritesReply reply, ContentEdit(rows, request, file, batch).run(fence));
  if (request.then.empty() || rows.level() < kLeasesLevel) return reply;
  DFS_VALUE(reply.info, change_attributes(rows, request, file.ino));
  return reply;
}

}  // namespace dfs
