#include "actors/monitor/buckets/expiry.h"

#include "actors/monitor/buckets/key_versions.h"
#include "actors/monitor/buckets/operations.h"
#include "actors/monitor/tree/bucket_rows.h"
#include "actors/monitor/tree/quotas.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {

// In the place of a state: the command only makes quotas count a former version.
constexpr const char* kUncountedState = "uncounted";

std::string text_in(const std::map<std::string, std::string>& texts, const char* name) {
  const auto found = texts.find(name);
  return found == texts.end() ? std::string() : found->second;
}

// It changes with all that a rule looks at.
std::string state_of(const KeyVersion& version) {
  std::string state = version.id + (version.latest ? " latest " : " former ");
  if (!version.file) return state + (version.recorded ? "marker" : "removed");
  const InodeRow& inode = version.file->inode;
  return state + std::to_string(version.file->ino) + " " + std::to_string(inode.version) + " " +
         std::to_string(inode.modified_ms) + " " +
         std::to_string(crc32c(text_in(version.metadata, kTagsMetadata)));
}

// `cp -a` gives a new file an old time. The file must not expire at once.
int64_t born_ms(const InodeRow& inode) {
  return std::max(inode.modified_ms, inode.created_ms);
}

// Another client has removed the file, and nobody has noted when.
bool is_undated(const KeyVersion& version) {
  return !version.file && !version.recorded;
}

Result<bool> hides_nothing(const KeyVersions& versions, const KeyVersion& marker) {
  DFS_VALUE(const auto older, versions.older_than(marker.id, 1));
  return older.empty();
}

// Only the id of another client's version has a hyphen.
Result<bool> hides_uncounted(Rows& rows, const Bucket& bucket, const KeyEntry& entry) {
  if (!entry.latest || entry.version.find('-') == std::string::npos) return false;
  DFS_VALUE(const auto versions, KeyVersions::load(rows, bucket, entry.key, superuser()));
  return versions.has_uncounted();
}

// The heads do not know the groups of an absent user.
Requester owner_of(const Bucket& bucket) {
  Requester owner;
  owner.uid = bucket.inode.uid;
  owner.gid = bucket.inode.gid;
  owner.admin = owner.uid == kAdminUid;
  owner.rules = kRulesNow;
  return owner;
}

}  // namespace

class ExpiryPass::Judge {
 public:
  // `cold` gets the versions that transitions want to move. It may be null.
  Judge(Rows& rows, const Bucket& bucket, const Lifecycle& lifecycle, const LifecycleClock& clock,
        std::vector<ColdFile>* cold)
      : rows_(rows), bucket_(bucket), lifecycle_(lifecycle), clock_(clock), cold_(cold) {}

  bool ends_upload(const KeyEntry& upload) const {
    return any_rule(upload.key, [&](const LifecycleRule& rule) {
      return is_over(upload.modified_ms, rule.upload_days);
    });
  }

  // The state of the version if it has expired, or needs a date. Else an empty text.
  Result<std::string> judge(const KeyEntry& entry, Newer& newer) const {
    if (!any_rule(entry.key, [](const LifecycleRule&) { return true; })) return std::string();
    DFS_VALUE(const auto versions, KeyVersions::load(rows_, bucket_, entry.key, superuser()));
    DFS_VALUE(const auto version, versions.find(entry.version));
    if (!version) return std::string();
    if (newer.key != entry.key || version->latest) newer = {entry.key, clock_.now_ms};
    DFS_VALUE(const bool due, is_due(entry.key, versions, *version, newer));
    if (cold_ != nullptr && !due && version->file) find_transition(entry.key, *version, newer);
    // The row of another client's version has no time of its own.
    const bool is_foreign = !version->recorded || version->id.find('-') != std::string::npos;
    newer.made_ms = version->file && is_foreign ? version->file->inode.since_ms : version->made_ms;
    if (is_undated(*version)) newer.made_ms = clock_.now_ms;
    if (version->file && !version->latest) ++newer.former;
    return due ? state_of(*version) : std::string();
  }

 private:
  bool any_rule(const std::string& key, const auto& holds) const {
    return std::ranges::any_of(lifecycle_.rules, [&](const LifecycleRule& rule) {
      return rule.enabled && key.starts_with(rule.filter.prefix) && holds(rule);
    });
  }

  bool is_over(int64_t from_ms, uint32_t days) const {
    return days > 0 && days_after(from_ms, days, clock_.day_ms) <= clock_.now_ms;
  }

  // The last transition that is due wins. A version that is in the pool of a later one stays there.
  void find_transition(const std::string& key, const KeyVersion& version,
                       const Newer& newer) const {
    const InodeRow& inode = version.file->inode;
    const int64_t from_ms = version.latest ? born_ms(inode) : newer.made_ms;
    ColdFile file{0, inode.slices};
    int64_t last_ms = INT64_MIN;
    for (const LifecycleRule& rule : lifecycle_.rules) {
      if (!rule.enabled || !rule.filter.fits(key, inode.size)) continue;
      if (!rule.filter.fits_tags(text_in(version.metadata, kTagsMetadata))) continue;
      for (const Transition& each : rule.transitions) {
        if (each.former == version.latest || newer.former < each.kept) continue;
        const int64_t due_ms =
            each.date_ms != 0 ? each.date_ms : days_after(from_ms, each.days, clock_.day_ms);
        if (due_ms > clock_.now_ms) {
          file.colder.push_back(each.pool);
        } else if (due_ms >= last_ms) {
          last_ms = due_ms;
          file.pool = each.pool;
        }
      }
    }
    if (!file.pool.empty() && !file.slices.empty()) cold_->push_back(std::move(file));
  }

  Result<bool> is_due(const std::string& key, const KeyVersions& versions,
                      const KeyVersion& version, const Newer& newer) const {
    if (is_undated(version)) return true;
    const auto fits = [&](const LifecycleRule& rule) {
      return rule.filter.fits(key, version.file ? version.file->inode.size : 0) &&
             rule.filter.fits_tags(text_in(version.metadata, kTagsMetadata));
    };
    if (!version.latest) {
      if (version.lock.legal_hold || version.lock.until_ms > clock_.now_ms) return false;
      return any_rule(key, [&](const LifecycleRule& rule) {
        return is_over(newer.made_ms, rule.former_days) && newer.former >= rule.former_kept &&
               fits(rule);
      });
    }
    if (!version.file) {
      DFS_VALUE(const bool is_alone, hides_nothing(versions, version));
      return is_alone && any_rule(key, [&](const LifecycleRule& rule) {
               return (rule.lone_markers || is_over(version.made_ms, rule.days)) && fits(rule);
             });
    }
    const InodeRow& inode = version.file->inode;
    if (inode.type == FileType::directory && inode.etag.empty()) return false;  // by mkdir
    return any_rule(key, [&](const LifecycleRule& rule) {
      const bool has_date = rule.date_ms > 0 && rule.date_ms <= clock_.now_ms;
      return (has_date || is_over(born_ms(inode), rule.days)) && fits(rule);
    });
  }

  Rows& rows_;
  const Bucket& bucket_;
  const Lifecycle& lifecycle_;
  const LifecycleClock& clock_;
  std::vector<ColdFile>* const cold_;
};

ExpiryPass ExpiryPass::for_transitions() {
  ExpiryPass pass;
  pass.finds_cold_ = true;
  return pass;
}

void ExpiryPass::leave_bucket() {
  row_ += '\0';
  next_ = ExpiryPass().next_;
  newer_ = {};
}

Result<std::vector<ExpireKey>> ExpiryPass::next_page(Rows& rows, const LifecycleClock& clock) {
  std::string found;
  const std::string end = after_prefix(std::string(1, keys::kBucket));
  const Result<void> scanned = rows.scan(row_, end, [&](std::string_view key, std::string_view) {
    found = key;
    return false;
  });
  ended_ = found.empty();
  if (!scanned) return scanned.error();
  if (ended_) return std::vector<ExpireKey>();
  if (found != row_) leave_bucket();
  row_ = std::move(found);
  Result<std::vector<ExpireKey>> page = read_page(rows, clock);
  if (!page) leave_bucket();
  return page;
}

Result<std::vector<ExpireKey>> ExpiryPass::read_page(Rows& rows, const LifecycleClock& clock) {
  std::vector<ExpireKey> expired;
  DFS_VALUE(const BucketRow row, rows.require<BucketRow>(row_));
  const std::string text = text_in(row.documents, document::kLifecycle);
  next_.bucket = row_.substr(1, row_.size() - 2);
  DFS_VALUE(const Bucket bucket, find_bucket(rows, next_.bucket, superuser()));
  DFS_VALUE(const bool has_quotas, any_quota(rows));
  if (text.empty() && !(has_quotas && bucket.has_versions() && bucket.counts_versions())) {
    leave_bucket();
    return expired;
  }
  DFS_VALUE(const Lifecycle lifecycle, text.empty() ? Lifecycle() : decode<Lifecycle>(text));
  const auto moves = [](const LifecycleRule& rule) { return !rule.transitions.empty(); };
  if (finds_cold_ && std::ranges::none_of(lifecycle.rules, moves)) {
    leave_bucket();
    return expired;
  }
  DFS_VALUE(KeyList page, list_keys(rows, next_, superuser()));
  const Judge judge(rows, bucket, lifecycle, clock, finds_cold_ ? &cold_ : nullptr);
  const bool uploads = next_.listed == Listed::uploads;
  for (const KeyEntry& entry : page.entries) {
    ExpireKey command{bucket.path, entry.key, entry.version, uploads, "", crc32c(text)};
    if (!uploads) {
      DFS_VALUE(command.state, judge.judge(entry, newer_));
      DFS_VALUE(const bool is_uncounted, hides_uncounted(rows, bucket, entry));
      if (is_uncounted && command.state.empty()) command.state = kUncountedState;
    }
    if (uploads ? judge.ends_upload(entry) : !command.state.empty()) expired.push_back(command);
  }
  next_.from = page.more ? std::move(page.from) : "";
  next_.after_version = page.more ? std::move(page.after_version) : "";
  if (!page.more) next_.listed = Listed::uploads;
  if (!page.more && uploads) leave_bucket();
  return expired;
}

Result<KeyChanged> expire_key(VersionedRows& rows, const ExpireKey& command) {
  const KeyChanged nothing{{}, false, rows.receipt()};
  DFS_VALUE(const Bucket bucket, find_bucket(rows, command.bucket, superuser()));
  if (crc32c(text_in(bucket.documents, document::kLifecycle)) != command.rules) return nothing;
  KeyName name{command.bucket, command.key};
  rows.act_as(owner_of(bucket));
  if (command.upload) return abort_upload(rows, {name, command.version});
  DFS_VALUE(const auto versions, KeyVersions::load(rows, bucket, command.key, superuser()));
  Reasons reasons(rows);
  rows.waive_quotas();
  if (command.state == kUncountedState) {
    versions.count_former(rows, reasons);
    return nothing;
  }
  DFS_VALUE(std::optional<KeyVersion> version, versions.find(command.version));
  if (!version || state_of(*version) != command.state) return nothing;
  if (is_undated(*version)) {
    version->made_ms = rows.time_ms();
    versions.record(rows, reasons, *version);
    return nothing;
  }
  if (version->latest && !version->file) {
    DFS_VALUE(const bool is_alone, hides_nothing(versions, *version));
    if (!is_alone) return nothing;
  }
  if (!version->latest || !version->file) name.version = command.version;
  return delete_key(rows, {name});
}

}  // namespace dfs
