// Gives content to a key or to a part: an upload, a copy, or joined parts.
#include "actors/monitor/buckets/key_origins.h"
#include "actors/monitor/buckets/key_steps.h"
#include "actors/monitor/buckets/key_uploads.h"
#include "actors/monitor/buckets/key_versions.h"
#include "actors/monitor/buckets/operations.h"
#include "actors/monitor/content/joined_pack.h"
#include "actors/monitor/content/object_pools.h"
#include "actors/monitor/content/operations.h"
#include "actors/monitor/content/packs.h"
#include "actors/monitor/content/sharing_rule.h"
#include "actors/monitor/content/slice_tree.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/tree/quotas.h"
#include "messages/encoding/crc32c.h"
#include "messages/encoding/hex.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

// A copied range has at most kCopiedSlicesMax slices. The limit of a join leaves room for such
// parts, and still keeps its log entry short.
constexpr size_t kCopiedSlicesMax = 1024;
constexpr size_t kJoinedSlicesMax = 65'536;

// Content that shares the objects of other files.
class JoinedContent {
 public:
  JoinedContent(VersionedRows& rows, Reasons& reasons, size_t slices_max, std::string path)
      : rows_(rows), reasons_(reasons), slices_max_(slices_max), path_(std::move(path)) {}

  Result<void> append(InodeRow file, FileRange range) {
    if (!file.content.bytes.empty()) {
      DFS_VALUE(const ObjectId id, reasons_.make_small_object({file.content, file.encrypted}));
      file.slices = {{0, file.size, id, 0}};
      DFS_CHECK(queue_piece(id));
    }
    const auto add = [&](Slice slice) {
      slice.file_offset += content_.size - range.offset;
      add_slice(slice);
      return ++visited_ <= slices_max_;
    };
    DFS_VALUE(const bool fits, visit_slices(rows_, file.slices, range.offset, range.end(), add));
    if (!fits || content_.size + range.length > kFileBytesMax) {
      return because(reason::kSlices,
                     {Code::too_large, "the content is too large or too fragmented"});
    }
    has_plain_bytes_ |= !file.encrypted && !file.slices.empty();
    content_.crc32c_unknown |= file.crc32c_unknown || range.length != file.size;
    content_.crc32c = crc32c_combine(content_.crc32c, file.crc32c, range.length);
    content_.block_bytes = std::max(content_.block_bytes, file.block_bytes);
    content_.size += range.length;
    return {};
  }

  Result<FileContent> finish() {
    if (content_.crc32c_unknown) content_.crc32c = 0;
    content_.encrypted = !has_plain_bytes_ && !content_.slices.empty();
    content_.sliced = content_.size > 0;
    DFS_VALUE(content_.slices, SliceTree(rows_, reasons_, content_.slices).store());
    return std::move(content_);
  }

 private:
  // The caller reports what is wrong with the path.
  Result<void> queue_piece(ObjectId id) {
    const Result<std::string> pool = pool_for(rows_, first_missing(rows_, path_));
    return pool ? queue_for_packing(rows_, id, *pool, {}) : Result<void>();
  }

  // A multipart copy cuts an object into ranges. Here they become one slice again.
  void add_slice(const Slice& slice) {
    std::vector<Slice>& slices = content_.slices;
    const bool continues =
        !slices.empty() && slices.back().object == slice.object &&
        slices.back().end() == slice.file_offset &&
        slices.back().object_offset + slices.back().length == slice.object_offset;
    if (continues) {
      slices.back().length += slice.length;
    } else {
      slices.push_back(slice);
    }
  }

  VersionedRows& rows_;
  Reasons& reasons_;
  const size_t slices_max_;
  const std::string path_;
  size_t visited_ = 0;
  bool has_plain_bytes_ = false;
  FileContent content_;
};

class KeyPut {
 public:
  KeyPut(VersionedRows& rows, const PutKey& request, const Bucket& bucket)
      : rows_(rows), request_(request), bucket_(bucket), path_(request.name.path()) {}

  Result<KeyChanged> run() {
    if (!request_.upload.empty()) {
      DFS_VALUE(upload_, find_upload(rows_, bucket_, request_.name, request_.upload, who()));
    }
    DFS_CHECK(check_key_of_upload(key_check_));
    DFS_VALUE(content_, gather_content());
    content_.etag = request_.etag;
    content_.key_check = key_check_;
    // A checksum would give short content away, so the writer tells none.
    content_.crc32c_unknown |= has_customer_key() && content_.size > 0;
    DFS_VALUE(KeyEntry entry, request_.part != 0 ? put_part() : put_version());
    if (request_.part == 0) mark_key_event(rows_, path_, kind_of_event(), entry);
    DFS_CHECK(reasons_.settle());
    return KeyChanged{std::move(entry), content_.encrypted || must_encrypt(), rows_.receipt()};
  }

 private:
  const Requester& who() const { return rows_.requester(); }

  bool has_customer_key() const { return !key_check_.bytes.empty(); }
  bool must_encrypt() const {
    return !has_customer_key() &&
           (request_.encrypted || (bucket_.encrypts() && !predates_default()));
  }
  bool predates_default() const {
    if (rows_.level() < kFencingLevel) return false;
    if (!upload_) return request_.predates_default;
    return !upload_->begun.encrypted && !upload_->begun.metadata.contains(kEncryptedMetadata);
  }

  const char* kind_of_event() const {
    if (upload_) return "CompleteMultipartUpload";
    if (!request_.copied.empty()) return "Copy";
    return request_.by_form && rows_.level() >= kServersLevel ? "Post" : "Put";
  }

  // All bytes of an object have one key, or none.
  Result<void> check_key_of_upload(const Blob& check) const {
    if (!upload_ || rows_.level() < kBucketRulesLevel) return {};
    const Metadata& begun = upload_->begun.metadata;
    const auto wanted = begun.find(kKeyCheckMetadata);
    if (to_hex(check.bytes) == (wanted == begun.end() ? "" : wanted->second)) return {};
    return because(
        reason::kPart,
        error_at(Code::invalid, "a part must have the key (SSE-C) of its upload", path_));
  }

  Result<FileContent> gather_content() {
    if (!request_.stored.empty()) return content_for(rows_, request_.stored.front());
    if (!request_.copied.empty()) return copy(request_.copied.front());
    DFS_VALUE(const auto parts, parts_to_join(rows_, *upload_, request_.joined.bytes, who()));
    for (const InodeRow& part : parts) DFS_CHECK(check_key_of_upload(part.key_check));
    if (parts.size() == 1) return content_in(parts.front());
    JoinedContent joined(rows_, reasons_, kJoinedSlicesMax, path_);
    for (const InodeRow& part : parts) DFS_CHECK(joined.append(part, {0, part.size}));
    return joined.finish();
  }

  Result<FileContent> copy(const KeySource& source) {
    DFS_VALUE(const KeyVersion version, version_to_read(rows_, source.name, who()));
    const InodeRow& file = version.file->inode;
    if (etag_of(*version.file) != source.etag || source.range.end() > file.size) {
      return because(
          reason::kSource,
          error_at(Code::conflict, "the source of the copy has just changed", source.name.path()));
    }
    if (file.key_check.bytes.empty() == has_customer_key()) {
      return because(reason::kPool,
                     error_at(Code::conflict, "the copy needs another encryption", path_));
    }
    DFS_CHECK(check_class_of_source(file));
    FileContent content = content_in(file);
    if (source.range.length != file.size || request_.part != 0) {
      JoinedContent cut(rows_, reasons_, kCopiedSlicesMax, path_);
      DFS_CHECK(cut.append(file, source.range));
      DFS_VALUE(content, cut.finish());
    }
    DFS_CHECK(check_sharing(file, content.slices));
    return content;
  }

  // A part may have become another file before the leader has settled a doubt about it.
  Result<void> check_sharing(const InodeRow& source, const std::vector<Slice>& slices) {
    if (rows_.level() < kSafeDefaultsLevel || source.size == 0) return {};
    std::string pool = pool_;
    if (pool.empty()) {
      DFS_VALUE(pool, pool_for(rows_, first_missing(rows_, path_)));
    }
    DFS_CHECK(sharing_.check(source, slices, pool, path_));
    if (sharing_.doubts_format() && request_.part != 0) return SharingRule::refusal(path_);
    return {};
  }

  // A copy shares the objects of its source, and so their pool.
  Result<void> check_class_of_source(const InodeRow& file) const {
    if (rows_.level() < kCodesLevel || file.size == 0) return {};
    ChosenPools pools(rows_);
    DFS_VALUE(const std::string has, pools.of(file, path_));
    DFS_VALUE(const std::string wanted, pools.unless_usual(pool_, path_));
    if (has == wanted) return {};
    return because(reason::kPool,
                   error_at(Code::conflict, "the copy needs another storage class", path_));
  }

  // An upload is in the pool of its class already. A small object gets there with its pack.
  Result<void> place(ObjectId id) {
    if (id == 0 || pool_.empty()) return {};
    DFS_VALUE(const PoolRow pool, other_pool_for(rows_, path_, pool_));
    DFS_VALUE(ObjectRow row, rows_.require<ObjectRow>(keys::object(id)));
    if (is_small_object(id)) DFS_CHECK(place_small_object(rows_, id, row, pool.id));
    mark_placed(rows_, row);
    rows_.put(keys::object(id), std::move(row));
    return {};
  }

  // The pool of the key decides, also for its parts.
  Result<void> check_encryption() {
    if (must_encrypt()) DFS_CHECK(check_encrypts(rows_, request_.name));
    if (content_.encrypted || content_.size == 0) return {};
    DFS_VALUE(const bool encrypts, goes_to_encrypted_pool(rows_, first_missing(rows_, path_)));
    if (!encrypts && !must_encrypt()) return {};
    if (!encrypts) {
      const char* const why =
          "the object must be encrypted, and its content is plain; upload it again, through a "
          "gateway of the present version";
      return because(reason::kPool, error_at(Code::unsupported, why, path_));
    }
    return because(reason::kPool,
                   error_at(Code::conflict, "plain bytes stay out of an encrypted pool", path_));
  }

  // A small part gets its pack in the pool of its key, and not in that of the bucket.
  Result<void> queue(ObjectId id, const std::string& path, const Found& file) {
    if (id == 0 || request_.part == 0 || rows_.level() < kSafeDefaultsLevel) {
      return queue_whole_file(rows_, id, path, file.ino);
    }
    DFS_VALUE(const std::string pool, pool_for(rows_, first_missing(rows_, path_)));
    return queue_for_packing(rows_, id, pool,
                             {.path = path, .ino = file.ino, .mode = file.inode.mode});
  }

  Result<Found> write(const std::string& path) {
    DFS_VALUE(const ObjectId spilled, spill_content(rows_, reasons_, content_, !pool_.empty()));
    DFS_VALUE(Found file, write_key_file(rows_, reasons_, path, content_, request_.metadata));
    DFS_CHECK(check_encryption());
    DFS_CHECK(sharing_.note_copy(file.ino));
    DFS_CHECK(place(spilled));
    DFS_CHECK(queue(spilled, path, file));
    for (const CommitFile& stored : request_.stored) {
      if (stored.layout.object == 0) continue;
      DFS_CHECK(accept_object(rows_, stored, file.ino));
      DFS_CHECK(place(stored.layout.object));
      reasons_.drop(stored.layout.object);
    }
    return file;
  }

  // The right to write the key covers its parts. An old part may be a hard link, so it goes first.
  Result<KeyEntry> put_part() {
    DFS_CHECK(check_may_put(rows_, path_, who()));
    rows_.act_with_all_rights();
    const std::string path = upload_->path + "/" + part_name(request_.part);
    const Result<RemoveReply> removed = remove(rows_, Remove{path});
    if (!removed && removed.code() != Code::not_found) return removed.error();
    DFS_VALUE(const Found part, write(path));
    return entry_of(request_.name.key, part);
  }

  Result<KeyEntry> put_version() {
    DFS_VALUE(const auto versions, KeyVersions::load(rows_, bucket_, request_.name.key, who()));
    DFS_VALUE(const KeyOrigin origin,
              admit_origin(rows_, bucket_, request_.name, versions, request_.origin));
    DFS_VALUE(Found file, request_.name.is_directory() ? mark_directory() : write(path_));
    date_by_origin(rows_, file, origin);
    // The rights come first. A refusal drops all changes of the command.
    DFS_CHECK(check_conditions(request_.conditions, versions.file(), path_));
    DFS_VALUE(const ObjectLock lock, choose_lock(origin));
    if (upload_) {
      rows_.credit_quotas(upload_->inode, content_.size);
      DFS_CHECK(end_upload(rows_, *upload_));
    }
    return versions.add(rows_, reasons_,
                        {.file = file, .metadata = request_.metadata, .lock = lock}, origin);
  }

  Result<Found> mark_directory() {
    if (content_.size > 0 || request_.lock != ObjectLock()) {
      return error_at(Code::invalid,
                      "a key that ends with / is a directory; it has no content and no object lock",
                      path_);
    }
    DFS_VALUE(const Ino ino, make_key_directory(rows_, path_));
    DFS_VALUE(InodeRow inode, rows_.require<InodeRow>(keys::inode(ino)));
    DFS_CHECK(check_may_set_xattrs(who(), inode, path_));
    DFS_CHECK(check_encryption());
    if (inode.since != rows_.index()) rows_.note("attributes-set", {{"path", path_}});
    inode.etag = request_.etag;
    rows_.put(keys::inode(ino), inode);
    DFS_CHECK(set_metadata(rows_, ino, request_.metadata));
    return Found{ino, std::move(inode)};
  }

  Result<ObjectLock> choose_lock(const KeyOrigin& origin) const {
    const BucketSettings& settings = bucket_.settings;
    ObjectLock lock = request_.lock;
    if (lock != ObjectLock()) DFS_CHECK(check_has_lock(bucket_));
    if (origin.is_set()) return lock;  // its retention may have ended in the other store
    if (lock.mode != RetentionMode::none || settings.mode == RetentionMode::none) return lock;
    const int64_t leap_days = (settings.years + 3) / 4;
    const int64_t days = settings.days + int64_t{settings.years} * 365 + leap_days;
    return ObjectLock{settings.mode, rows_.time_ms() + days * 24 * 3'600'000, lock.legal_hold};
  }

  VersionedRows& rows_;
  const PutKey& request_;
  const Bucket& bucket_;
  const std::string path_;
  const Blob key_check_ = rows_.level() >= kBucketRulesLevel ? request_.key_check : Blob();
  const std::string pool_ = rows_.level() >= kCodesLevel ? request_.pool : "";
  Reasons reasons_{rows_};
  SharingRule sharing_{rows_};
  std::optional<KeyUpload> upload_;
  FileContent content_;
};

}  // namespace

Result<KeyChanged> put_key(VersionedRows& rows, const PutKey& request) {
  DFS_CHECK(check_changes(rows.requester(), request.name.path()));
  DFS_VALUE(const Bucket bucket, find_bucket(rows, request.name.bucket, rows.requester()));
  return KeyPut(rows, request, bucket).run();
}

}  // namespace dfs
