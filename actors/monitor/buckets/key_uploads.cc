#include "actors/monitor/buckets/key_uploads.h"

#include <algorithm>
#include <charconv>

#include "actors/monitor/buckets/key_page.h"
#include "actors/monitor/buckets/operations.h"
#include "actors/monitor/rows/read_ahead.h"
#include "actors/monitor/tree/operations.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr const char* kBegunMetadata = "begun";  // the encoded BeginUpload
constexpr int64_t kAbandonedMs = 7 * 24 * 3'600'000LL;
constexpr size_t kOldestUploadsChecked = 16;
constexpr size_t kUploadPageBytesMax = 512 * 1024;

std::string uploads_path(const Bucket& bucket) {
  return bucket.path + "/" + kUploadsDirectory;
}

// Users can also change these directories as files. One that makes no sense is no upload.
Result<std::optional<KeyUpload>> read_upload(Rows& rows, const Bucket& bucket,
                                             const std::string& id) {
  const std::optional<KeyUpload> none;
  if (bad_name(id) != nullptr) return none;
  const std::string path = uploads_path(bucket) + "/" + id;
  Result<Found> found = find(rows, path, superuser());
  if (!found && !leads_nowhere(found.code())) return found.error();
  if (!found || found->inode.type != FileType::directory || found->inode.links > 2) return none;
  DFS_VALUE(Metadata metadata, metadata_of(rows, found->ino));
  Result<BeginUpload> begun = decode<BeginUpload>(metadata[kBegunMetadata]);
  if (!begun) return none;
  return std::optional(KeyUpload{std::move(*found), path, std::move(*begun)});
}

// The oldest first.
Result<std::vector<std::string>> upload_ids(Rows& rows, const Bucket& bucket, size_t limit) {
  DFS_VALUE(const auto entry, rows.get<EntryRow>(keys::entry(bucket.ino, kUploadsDirectory)));
  if (!entry) return std::vector<std::string>();
  const std::string prefix = keys::entries(entry->ino);
  DFS_VALUE(std::vector<std::string> ids, rows.first_keys(prefix, limit));
  for (std::string& id : ids) id.erase(0, prefix.size());
  return ids;
}

Result<void> end_abandoned_uploads(VersionedRows& rows, const Bucket& bucket) {
  DFS_VALUE(const auto ids, upload_ids(rows, bucket, kOldestUploadsChecked));
  for (const std::string& id : ids) {
    DFS_VALUE(const auto upload, read_upload(rows, bucket, id));
    if (upload && rows.time_ms() - upload->inode.since_ms > kAbandonedMs) {
      // A user may have made it a bucket with versions. That must not stop new uploads.
      const Result<void> ended = end_upload(rows, *upload);
      if (!ended && ended.code() != Code::not_empty) return ended;
    }
  }
  return {};
}

// It belongs to the owner of the bucket, whoever begins the first upload.
Result<void> make_uploads_directory(VersionedRows& rows, const Bucket& bucket) {
  const Result<Found> known = find(rows, uploads_path(bucket), superuser());
  if (known && known->inode.entries >= kUploadsMax) {
    return error_at(Code::too_large, "the bucket has 10000 unfinished uploads; abort some",
                    bucket.path);
  }
  if (known) return {};
  const GivenAttributes owner{.set_owner = true, .uid = bucket.inode.uid};
  DFS_CHECK(make_dir(rows, MakeDir{uploads_path(bucket), false, 0755, owner}));
  return {};
}

// 0 if the name is not that of a part.
uint32_t part_named(std::string_view name) {
  uint32_t part = 0;
  std::from_chars(name.data(), name.data() + name.size(), part);
  return part <= kPartsMax && name == part_name(part) ? part : 0;
}

// The inodes of up to `limit` parts, by their numbers.
Result<std::map<uint32_t, Ino>> parts_after(Rows& rows, const KeyUpload& upload, uint32_t after,
                                            size_t limit) {
  const std::string prefix = keys::entries(upload.ino);
  std::map<uint32_t, Ino> parts;
  std::vector<Ino> inos;
  size_t seen = 0;
  DFS_CHECK(
      rows.scan(prefix + part_name(after + 1), after_prefix(prefix), [&](auto key, auto value) {
        const uint32_t part = part_named(key.substr(prefix.size()));
        const Result<EntryRow> entry = decode<EntryRow>(value);
        if (part != 0 && entry && entry->type == FileType::file) {
          parts[part] = inos.emplace_back(entry->ino);
        }
        return parts.size() < limit && ++seen < kPartsMax;
      }));
  DFS_CHECK(read_inodes_ahead(rows, inos));
  return parts;
}

Result<Found> read_part(Rows& rows, const KeyUpload& upload, Ino ino, const Requester& who) {
  DFS_VALUE(InodeRow inode, rows.require<InodeRow>(keys::inode(ino)));
  DFS_CHECK(check_rights(who, inode, kMayRead, upload.path));
  return Found{ino, std::move(inode)};
}

}  // namespace

Result<KeyUpload> find_upload(Rows& rows, const Bucket& bucket, const KeyName& name,
                              const std::string& id, const Requester& who) {
  DFS_CHECK(check_rights(who, bucket.inode, kMaySearch, bucket.path));
  DFS_VALUE(std::optional<KeyUpload> upload, read_upload(rows, bucket, id));
  if (!upload || upload->begun.name.key != name.key) {
    return because(
        reason::kUpload,
        error_at(Code::not_found, "no such upload; it may be complete or aborted", name.path()));
  }
  if (!owns(who, upload->inode)) {
    DFS_CHECK(check_bucket_owner(who, bucket, "may not use the uploads of others in"));
  }
  return std::move(*upload);
}

Result<KeyChanged> begin_upload(VersionedRows& rows, const BeginUpload& request) {
  const KeyName& name = request.name;
  DFS_CHECK(check_changes(rows.requester(), name.path()));
  DFS_VALUE(const Bucket bucket, find_bucket(rows, name.bucket, rows.requester()));
  DFS_CHECK(check_may_put(rows, name.path(), rows.requester()));
  if (request.lock != ObjectLock()) DFS_CHECK(check_has_lock(bucket));
  const bool by_default = bucket.encrypts() && !request.metadata.contains(kKeyCheckMetadata);
  const bool encrypted = request.encrypted || by_default;
  if (encrypted) DFS_CHECK(check_encrypts(rows, name));
  rows.act_with_all_rights();
  DFS_CHECK(end_abandoned_uploads(rows, bucket));
  DFS_CHECK(make_uploads_directory(rows, bucket));
  const std::string id = id_of(rows, rows.index());
  DFS_VALUE(const auto made, make_dir(rows, MakeDir{uploads_path(bucket) + "/" + id, false, 0700}));
  // The gateway may not know the default yet.
  BeginUpload begun = request;
  if (by_default && rows.level() >= kFencingLevel) {
    begun.metadata.emplace(kEncryptedMetadata, "yes");
    if (const char* why = begun.invalid()) return error_at(Code::invalid, why, name.path());
  }
  DFS_CHECK(set_metadata(rows, made.ino, {{kBegunMetadata, encode(begun)}}));
  return KeyChanged{{.key = name.key, .version = id}, encrypted, rows.receipt()};
}

Result<void> end_upload(VersionedRows& rows, const KeyUpload& upload) {
  rows.act_with_all_rights();
  DFS_CHECK(remove(rows, Remove{upload.path, true}));
  DFS_VALUE(const InodeRow all, rows.require<InodeRow>(keys::inode(upload.inode.parent)));
  if (all.entries > 0) return {};
  DFS_CHECK(remove(rows, Remove{upload.path.substr(0, upload.path.rfind('/'))}));
  return {};
}

Result<KeyChanged> abort_upload(VersionedRows& rows, const AbortUpload& request) {
  const Requester& who = rows.requester();
  DFS_CHECK(check_changes(who, request.name.path()));
  DFS_VALUE(const Bucket bucket, find_bucket(rows, request.name.bucket, who));
  DFS_VALUE(const KeyUpload upload, find_upload(rows, bucket, request.name, request.upload, who));
  DFS_CHECK(end_upload(rows, upload));
  return KeyChanged{{.key = request.name.key, .version = request.upload}, false, rows.receipt()};
}

Result<PartList> list_parts(Rows& rows, const ListParts& request, const Requester& who) {
  DFS_CHECK(check_within(who, request.name.path()));
  DFS_VALUE(const Bucket bucket, find_bucket(rows, request.name.bucket, who));
  DFS_VALUE(const KeyUpload upload, find_upload(rows, bucket, request.name, request.upload, who));
  DFS_VALUE(const auto parts, parts_after(rows, upload, request.after, request.limit + 1));
  PartList list{upload.begun, upload.inode.uid};
  size_t bytes = 0;
  for (const auto& [number, ino] : parts) {
    list.more = list.parts.size() == request.limit || bytes > kUploadPageBytesMax;
    if (list.more) break;
    DFS_VALUE(const Found part, read_part(rows, upload, ino, who));
    DFS_VALUE(Metadata metadata, metadata_of(rows, ino));
    for (const auto& [name, value] : metadata) bytes += name.size() + value.size();
    list.parts.push_back(
        {number, part.inode.size, part.inode.modified_ms, etag_of(part), std::move(metadata)});
  }
  return list;
}

Result<std::vector<InodeRow>> parts_to_join(Rows& rows, const KeyUpload& upload,
                                            std::string_view list, const Requester& who) {
  const Error changed = because(
      reason::kPart, error_at(Code::invalid, "a part is missing or was sent again", upload.path));
  const size_t name_bytes = part_name(0).size();
  DFS_VALUE(auto unused, parts_after(rows, upload, 0, kPartsMax));
  std::vector<InodeRow> parts;
  for (; !list.empty(); list.remove_prefix(name_bytes + kPartEtagBytes)) {
    const auto named = unused.extract(part_named(list.substr(0, name_bytes)));
    if (!named) return changed;
    DFS_VALUE(Found part, read_part(rows, upload, named.mapped(), who));
    if (etag_of(part) != list.substr(name_bytes, kPartEtagBytes)) return changed;
    parts.push_back(std::move(part.inode));
  }
  return parts;
}

Result<KeyList> list_uploads(Rows& rows, const Bucket& bucket, const ListKeys& request,
                             const Requester& who) {
  DFS_CHECK(check_rights(who, bucket.inode, kMaySearch, bucket.path));
  DFS_VALUE(const auto ids, upload_ids(rows, bucket, kUploadsMax));
  std::map<std::pair<std::string, std::string>, KeyEntry> sorted;
  for (const std::string& id : ids) {
    DFS_VALUE(const auto upload, read_upload(rows, bucket, id));
    if (!upload || !(owns(who, upload->inode) || owns(who, bucket.inode))) continue;
    const std::string& key = upload->begun.name.key;
    if (!key.starts_with(request.prefix)) continue;
    if (std::tie(key, id) <= std::tie(request.from, request.after_version)) continue;
    KeyEntry entry{common_prefix(key, request.prefix, request.delimiter), KeyKind::prefix};
    if (entry.key.empty()) {
      entry = {key, KeyKind::object, 0, upload->inode.created_ms, "", upload->inode.uid, id};
      const auto pool = upload->begun.metadata.find(kPoolMetadata);
      if (pool != upload->begun.metadata.end()) entry.pool = pool->second;
    }
    sorted[{entry.key, entry.version}] = entry;
  }
  KeyPage page(request);
  for (auto& [place, entry] : sorted) page.add(std::move(entry));
  return page.take();
}

}  // namespace dfs
