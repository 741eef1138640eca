// Gives buckets the settings and the versions that they had in a point.
#include "actors/monitor/buckets/key_files.h"
#include "actors/monitor/retrieval/placing.h"
#include "actors/monitor/rows/lease_guard.h"
#include "actors/monitor/tree/bucket_rows.h"
#include "actors/monitor/tree/former_rules.h"

namespace dfs::retrieval {

namespace {

// The settings of the past must not endanger the keys that the bucket has got since.
void keep_protection(const Bucket& bucket, BucketRow& row) {
  const Versioning former = std::exchange(row.settings, bucket.settings).versioning;
  if (former == Versioning::enabled || !bucket.has_versions()) row.settings.versioning = former;
  row.rules_belong = bucket.rules_belong;
  row.documents.erase(document::kLifecycle);
  for (const char* const name :
       {document::kLifecycle, document::kEncryption, document::kObjectGrants}) {
    if (bucket.documents.contains(name)) row.documents[name] = bucket.documents.at(name);
  }
}

Result<void> give_free_id(Placing& placing, const KeyVersions& all, const RetrievedItem& item,
                          VersionFate fate, KeyVersion& version) {
  const bool is_imported =
      version.id != kNullVersion && sequence_in_id(version.id) != version.sequence;
  if (fate == VersionFate::new_id) {
    if (!placing.keys_with_new_id.insert(path_of_item(item)).second) {
      return {Code::conflict, "a log entry has only one sequence for each key"};
    }
    version.sequence = 2 * placing.rows.index();
  }
  if (fate != VersionFate::new_id || is_imported) {
    DFS_VALUE(const auto other, all.find(version.id));
    if (!other || !other->recorded) return {};
  }
  DFS_VALUE(version.id, all.unused_id(id_of(placing.rows, version.sequence)));
  placing.add_note("some versions have new ids, because their own ones are not free here");
  return {};
}

// The version keeps all but its objects, also under a lock.
Result<void> mend_version(Placing& placing, const KeyVersions& all, const RetrievedItem& item,
                          const KeyVersion& kept) {
  if (!kept.recorded) return placing.mend_file(item, *kept.file);
  DFS_VALUE(std::vector<KeyVersion> stored, all.recorded_up_to(kept.sequence, 1));
  KeyVersion& version = stored.front();
  placing.reasons.drop(version.file->inode.slices);
  DFS_CHECK(placing.take_objects(item, version.file->inode));
  version.recorded = false;
  version.latest = !version.counted;  // so quotas count it as before
  all.record(placing.rows, placing.reasons, version);
  return {};
}

}  // namespace

Result<void> place_bucket(Placing& placing, const RetrievedItem& item) {
  VersionedRows& rows = placing.rows;
  const OrderRow& order = placing.order;
  if (!stays_bucket(order, item.path)) {
    placing.add_note("a bucket has become a plain directory, without settings and versions");
    return {};
  }
  DFS_VALUE(const Found former, file_of(item));
  DFS_VALUE(const Bucket bucket, find_bucket(rows, order.target(item.path), superuser()));
  DFS_VALUE(BucketRow row, decode<BucketRow>(item.row.bytes));
  row.ino = bucket.ino;
  // Nobody can turn versioning off. So an earlier restore has ended before this step.
  const bool is_unfinished = has_come_back(bucket, former) && bucket.documents.empty() &&
                             row.settings.versioning != bucket.settings.versioning;
  if ((!is_made_for(order, bucket, former.inode) && !is_unfinished) || bucket.has_versions()) {
    if (!order.overwrites || !is_within(item.path, order.view.path)) return {};
    keep_protection(bucket, row);
  }
  if (row.documents.contains(document::kNotification) ||
      bucket.documents.contains(document::kNotification)) {
    DFS_CHECK(keep_former_rules(rows, bucket.path));
  }
  LeaseGuard::note_new_rules(rows, bucket.path);
  rows.put(bucket_key(bucket.path), row);
  rows.note(
      "bucket-set",
      {{"path", bucket.path}, {"changed", "settings"}, {"public", publicity_of(row.documents)}});
  return {};
}

Result<void> place_version(Placing& placing, const RetrievedItem& item) {
  VersionedRows& rows = placing.rows;
  KeyVersion kept;
  DFS_VALUE(const VersionFate fate, fate_of_version(rows, placing.order, item, &kept));
  if (fate == VersionFate::no_bucket) {
    placing.add_note("former versions are left out, because their bucket has no versioning now");
    return {};
  }
  const bool stays = fate == VersionFate::is_there && !item.mends;
  ++(stays ? placing.order.view.kept : placing.order.view.versions);
  if (stays) return {};
  const RetrievedVersion& old = item.version;
  DFS_VALUE(const Bucket bucket, find_bucket(rows, placing.order.target(item.path), superuser()));
  DFS_VALUE(const KeyVersions all, KeyVersions::load(rows, bucket, old.key, superuser()));
  if (fate == VersionFate::is_there) return mend_version(placing, all, item, kept);
  KeyVersion version{old.id, old.sequence, {}, old.metadata, old.lock, old.made_ms};
  if (!bucket.settings.object_lock && std::exchange(version.lock, {}) != ObjectLock()) {
    placing.add_note(
        "some versions have lost their locks, because their bucket has no object lock");
  }
  DFS_CHECK(give_free_id(placing, all, item, fate, version));
  DFS_VALUE(const auto newest, all.recorded_up_to(UINT64_MAX, 1));
  const bool is_newest = newest.empty() || newest.front().sequence < version.sequence;
  if (is_newest) all.date_former(rows, placing.reasons);
  if (item.ino != 0) {
    DFS_VALUE(const Found former, file_of(item));
    DFS_VALUE(InodeRow inode, placing.new_inode(item));
    const std::optional<Found> file = all.file();
    version.latest =
        old.latest && is_newest && file && has_same_content(placing.order, *file, former);
    version.file = {version.latest ? file->ino : item.ino, std::move(inode)};
    // With its former age, a lifecycle rule would end it again at once.
    if (!version.latest) version.replaced_ms = rows.time_ms();
  }
  // A quota that came back with the bucket may have been exceeded before.
  if (bucket.ino > placing.order.last_ino) rows.waive_quotas();
  all.record(rows, placing.reasons, version);
  return {};
}

}  // namespace dfs::retrieval
