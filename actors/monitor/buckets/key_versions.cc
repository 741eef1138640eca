#include "actors/monitor/buckets/key_versions.h"
#include "actors/monitor/buckets/key_labels.h"
#include "messages/raft.h"
#include "messages/reasons.h"

#include <algorithm>
#include <charconv>
#include <tuple>
#include "messages/doors/lent_ticket.h"

namespace dfs {

namespace {

// ZDFS begins an id with its sequence in 16 digits, and the first of them are zeros.
constexpr const char* kStartOfOwnIds = "000000";

struct KeyVersionRow {
  static constexpr bool kVersioned = false;
  std::string id;
  Ino ino = 0;  // 0: a delete marker
  Blob inode;
  Metadata metadata;
  ObjectLock lock;
  int64_t made_ms = 0;
  bool counted = false;  // in quotas (version_use.h)
  int64_t replaced_ms = 0;
  DFS_FIELDS(id, ino, inode, metadata, lock, made_ms, counted, replaced_ms)
};

// Of an id that does not begin with its sequence: "null", or one from another store.
struct VersionIdRow {
  static constexpr bool kVersioned = false;
  uint64_t sequence = 0;
  DFS_FIELDS(sequence)
};

bool needs_id_row(const KeyVersion& version) {
  return !version.id.empty() && sequence_in_id(version.id) != version.sequence;
}

// Only a version from the other store was replaced at the time that its successor had there.
int64_t replaced_ms_of(const KeyVersion& former, const KeyVersion& next, int64_t now_ms) {
  const int64_t origin_ms = former.file ? former.file->inode.origin_ms : 0;
  return origin_ms == 0 ? now_ms : std::min(std::max(next.made_ms, origin_ms), now_ms);
}

bool same_content(const std::optional<Found>& a, const std::optional<Found>& b) {
  return a && b ? a->ino == b->ino && a->inode.version == b->inode.version : !a && !b;
}

// An undelete gives the same bytes to another inode.
bool same_bytes(const InodeRow& a, const InodeRow& b) {
  const auto place = [](const Slice& slice) {
    return std::tie(slice.file_offset, slice.length, slice.object, slice.object_offset);
  };
  return a.size == b.size && a.content == b.content &&
         std::ranges::equal(a.slices, b.slices, {}, place, place);
}

}  // namespace

// The newest version comes first.
std::string KeyVersions::row_key(uint64_t sequence) const {
  std::string key = keys::with_u64(keys::kKeyVersion, bucket_.ino) + name_.key + '\0';
  append_u64(key, ~sequence);
  return key;
}

Result<RecordedVersion> recorded_version(std::string_view row_key, std::string_view value) {
  constexpr size_t kAround = 1 + sizeof(uint64_t);  // the bytes before the key, and behind it
  DFS_VALUE(const KeyVersionRow row, decode<KeyVersionRow>(value));
  RecordedVersion version{read_u64(row_key, 1),
                          std::string(row_key.substr(kAround, row_key.size() - 2 * kAround))};
  version.ino = row.ino;
  version.id = row.id;
  if (row.ino == 0) return version;
  DFS_VALUE(version.file, decode<InodeRow>(row.inode.bytes));
  return version;
}

uint64_t sequence_in_id(const std::string& id) {
  constexpr ptrdiff_t kDigits = 16;
  uint64_t sequence = UINT64_MAX;
  const char* const end = std::from_chars(id.data(), id.data() + id.size(), sequence, 16).ptr;
  return end - id.data() == kDigits ? sequence : UINT64_MAX;
}

std::string KeyVersions::id_key(const std::string& id) const {
  const std::string key = keys::with_u64(keys::kNullKeyVersion, bucket_.ino) + name_.key;
  return id == kNullVersion ? key : key + '\0' + id;
}

Result<std::string> KeyVersions::unused_id(std::string id) const {
  for (;; id += 'z') {
    DFS_VALUE(const auto taken, rows_.get<VersionIdRow>(id_key(id)));
    if (!taken) return id;
  }
}

Result<KeyVersions> KeyVersions::load(Rows& rows, const Bucket& bucket, const std::string& key,
                                      const Requester& who) {
  KeyVersions versions(rows, bucket, key);
  DFS_CHECK(versions.find_latest(who));
  return versions;
}

Result<void> KeyVersions::find_latest(const Requester& who) {
  DFS_VALUE(std::optional<Found> file, find_key_file(rows_, name_, who));
  DFS_VALUE(std::vector<KeyVersion> newest, recorded_up_to(UINT64_MAX, 1));
  if (newest.empty() && !file) return {};
  if (newest.empty()) {
    latest_ = {bucket_.has_versions() ? kNullVersion : "", 1};
  } else if (same_content(newest[0].file, file) && newest[0].replaced_ms == 0) {
    latest_ = std::move(newest[0]);
  } else {
    const uint64_t sequence = newest[0].sequence + 1;
    const std::string content =
        file ? std::to_string(file->ino) + "-" + std::to_string(file->inode.version) : "0";
    DFS_VALUE(std::string id, unused_id(hex_digits(sequence) + "-" + content));
    latest_ = {std::move(id), sequence};
    latest_->made_ms = newest[0].made_ms;
    overtaken_ = std::move(newest[0]);
    if (file) {
      DFS_VALUE(overtaken_ms_, born_ms(rows_, name_.path(), file->inode));
    }
  }
  latest_->latest = true;
  if (!file) return {};
  // Object lock also covers the time and the metadata, which may hold the key to the content.
  if (latest_->lock == ObjectLock()) {
    DFS_VALUE(latest_->metadata, metadata_of_key(rows_, *file));
  } else {
    file->inode.set_modified_ns(latest_->file->inode.modified_ns());
  }
  // A mount may have rewritten the same bytes. The row goes on holding its own objects.
  if (latest_->recorded) take_content(file->inode, content_in(latest_->file->inode));
  latest_->file = std::move(file);
  return {};
}

Result<std::vector<KeyVersion>> KeyVersions::recorded_up_to(uint64_t sequence, size_t limit) const {
  std::vector<KeyVersion> versions;
  if (!are_kept() || limit == 0 || sequence == 0) return versions;
  std::vector<std::pair<uint64_t, std::string>> found;
  DFS_CHECK(rows_.scan(row_key(sequence), row_key(0), [&](auto key, auto value) {
    found.emplace_back(~read_u64(key, key.size() - sizeof(uint64_t)), value);
    return found.size() < limit;
  }));
  for (const auto& [number, value] : found) {
    DFS_VALUE(KeyVersionRow row, decode<KeyVersionRow>(value));
    versions.push_back({row.id, number, {}, std::move(row.metadata), row.lock, row.made_ms});
    versions.back().recorded = true;
    versions.back().counted = row.counted;
    versions.back().replaced_ms = row.replaced_ms;
    if (row.ino == 0) continue;
    DFS_VALUE(InodeRow inode, decode<InodeRow>(row.inode.bytes));
    versions.back().file = {row.ino, std::move(inode)};
  }
  return versions;
}

// UINT64_MAX if the id tells none.
Result<uint64_t> KeyVersions::sequence_of(const std::string& id) const {
  if (id.empty()) return uint64_t{UINT64_MAX};
  if (latest_ && (latest_->id == id || (id == kNullVersion && !are_kept())))
    return latest_->sequence;
  DFS_VALUE(const auto row, rows_.get<VersionIdRow>(id_key(id)));
  return row ? row->sequence : sequence_in_id(id);
}

// The version may be gone. Its id then tells its place, unless it can be one of another cluster.
Result<uint64_t> KeyVersions::place_of_marker(const std::string& id) const {
  DFS_VALUE(const uint64_t sequence, sequence_of(id));
  if (sequence == UINT64_MAX) return sequence;
  DFS_VALUE(const auto version, find(id));
  if (version) return sequence;
  DFS_VALUE(const auto alike, rows_.first_keys(id_key(kStartOfOwnIds), 1));
  return alike.empty() ? sequence : uint64_t{UINT64_MAX};
}

Result<std::optional<KeyVersion>> KeyVersions::find(const std::string& id) const {
  const bool only_version = id == kNullVersion && !are_kept();
  if (id.empty() || !latest_ || id == latest_->id || only_version) return latest_;
  DFS_VALUE(const uint64_t sequence, sequence_of(id));
  DFS_VALUE(std::vector<KeyVersion> found, recorded_up_to(sequence, 1));
  return !found.empty() && found[0].id == id ? std::optional(std::move(found[0])) : std::nullopt;
}

Result<KeyVersion> KeyVersions::open(const std::string& id, const Requester& who,
                                     uint32_t rights) const {
  DFS_VALUE(std::optional<KeyVersion> version, find(id));
  const std::string path = name_.path();
  if (!version && !id.empty()) {
    return because(reason::kVersion, error_at(Code::not_found, "no such version", path));
  }
  if (!version) return error_at(Code::not_found, "no such key", path);
  if (!version->file) {
    Error deleted = error_at(Code::not_found, "the version is a delete marker", path);
    deleted.cause["version"] = version->id;
    return because(reason::kMarker, std::move(deleted));
  }
  if (!version->latest) {
    // Nobody can change the mode of a former version, so it must not shut its owner out.
    if (owns(who, version->file->inode)) return std::move(*version);
    // The directories that protected it may be gone.
    DFS_CHECK(check_bucket_owner(who, bucket_, "may not use former versions of others in"));
  }
  DFS_CHECK(check_rights(who, version->file->inode, rights, path));
  return std::move(*version);
}

Result<std::vector<KeyVersion>> KeyVersions::older_than(const std::string& id, size_t limit) const {
  DFS_VALUE(const uint64_t sequence, place_of_marker(id));
  if (!latest_ || sequence == 0 || limit == 0) return std::vector<KeyVersion>();
  if (sequence <= latest_->sequence) return recorded_up_to(sequence - 1, limit);
  DFS_VALUE(auto versions, recorded_up_to(latest_->sequence - 1, limit - 1));
  versions.insert(versions.begin(), *latest_);
  return versions;
}

KeyEntry KeyVersions::entry(const KeyVersion& version) const {
  KeyEntry entry{name_.key, KeyKind::marker, 0, version.made_ms, "", bucket_.inode.uid};
  if (version.file) entry = entry_of(name_.key, *version.file);
  entry.version = version.id;
  entry.latest = version.latest;
  return entry;
}

void KeyVersions::record(VersionedRows& rows, Reasons& reasons, const KeyVersion& version) const {
  KeyVersionRow row{version.id, 0, {}, version.metadata, version.lock, version.made_ms};
  if (version.file) {
    InodeRow inode = version.file->inode;
    inode.etag = etag_of(*version.file);  // it stays when another inode gets the content
    inode.unfinished = false;
    row.counted = !version.latest && bucket_.counts_versions();
    row.replaced_ms = version.replaced_ms;
    row.ino = version.file->ino;
    row.inode.bytes = encode_row(inode);
    if (!version.recorded) reasons.add(inode.slices);
  }
  rows.put(row_key(version.sequence), std::move(row));
  if (needs_id_row(version)) rows.put(id_key(version.id), VersionIdRow{version.sequence});
  if (latest_ && version.sequence == latest_->sequence) date_former(rows, reasons);
}

bool KeyVersions::has_uncounted() const {
  return bucket_.counts_versions() && overtaken_ && overtaken_->file && !overtaken_->counted;
}

void KeyVersions::count_former(VersionedRows& rows, Reasons& reasons) const {
  if (has_uncounted()) record(rows, reasons, *overtaken_);
}

bool KeyVersions::has_undated() const {
  return overtaken_ && overtaken_->file && overtaken_->replaced_ms == 0;
}

// From now on the version stays a former one, even if its file comes back.
void KeyVersions::date_former(VersionedRows& rows, Reasons& reasons) const {
  if (!has_undated() || rows.level() < kServersLevel) return count_former(rows, reasons);
  KeyVersion former = *overtaken_;
  former.replaced_ms = overtaken_ms_ != 0 ? overtaken_ms_ : rows.time_ms();
  record(rows, reasons, former);
}

// The note of a removal may lie between the two.
Result<bool> KeyVersions::has_returned() const {
  if (!file() || !overtaken_) return false;
  DFS_VALUE(const std::vector<KeyVersion> newest, recorded_up_to(UINT64_MAX, 2));
  return std::ranges::any_of(newest, [&](const KeyVersion& former) {
    return former.file && same_bytes(former.file->inode, latest_->file->inode);
  });
}

void KeyVersions::erase(VersionedRows& rows, Reasons& reasons, const KeyVersion& version) const {
  if (!version.recorded) return;
  if (version.file) reasons.drop(version.file->inode.slices);
  rows.erase<KeyVersionRow>(row_key(version.sequence));
  if (needs_id_row(version)) rows.erase<VersionIdRow>(id_key(version.id));
}

Result<KeyEntry> KeyVersions::add(VersionedRows& rows, Reasons& reasons, KeyVersion next,
                                  const KeyOrigin& origin) const {
  next.latest = true;
  if (!are_kept()) return entry(next);
  const bool suspended = bucket_.settings.versioning == Versioning::suspended && !origin.is_set();
  next.sequence = 2 * rows.index();  // leaves a number for a version of another client
  next.id = suspended ? kNullVersion : origin.version;
  if (next.id.empty()) {
    DFS_VALUE(next.id, unused_id(id_of(rows, next.sequence)));
  }
  next.made_ms = origin.is_set() ? origin.made_ms : rows.time_ms();
  if (latest_ && latest_->id != next.id) {
    KeyVersion former = *latest_;
    former.latest = false;
    // Lifecycle rules count from this time, so it must not lie before the removal.
    const bool is_undated = !former.file && !former.recorded;
    if (is_undated && rows.level() >= kBucketRulesLevel) former.made_ms = rows.time_ms();
    if (rows.level() >= kServersLevel) {
      former.replaced_ms = replaced_ms_of(former, next, rows.time_ms());
    }
    record(rows, reasons, former);
  }
  if (suspended) {
    DFS_VALUE(const auto replaced, find(kNullVersion));
    if (replaced) erase(rows, reasons, *replaced);
  }
  record(rows, reasons, next);
  return entry(next);
}

Result<std::string> next_versioned_key(Rows& rows, const Bucket& bucket, const std::string& from) {
  const std::string prefix = keys::with_u64(keys::kKeyVersion, bucket.ino);
  std::string found;
  DFS_CHECK(rows.scan(prefix + from, after_prefix(prefix), [&](std::string_view key, auto) {
    key.remove_prefix(prefix.size());
    found = key.substr(0, key.find('\0'));
    return false;
  }));
  return found;
}

Result<void> check_retention_over(const VersionedRows& rows, const KeyName& name,
                                  const ObjectLock& lock, bool bypass) {
  if (lock.until_ms <= rows.time_ms()) return {};
  // A backup program has a key for one directory. Its thief must not lift the protection.
  const bool may_bypass =
      lock.mode == RetentionMode::governance && governs_bucket(rows.requester(), name.bucket);
  if (may_bypass && bypass) return {};
  return because(
      reason::kRetention,
      error_at(Code::denied, "object lock protects this version until its retention ends",
               name.path()));
}

}  // namespace dfs
