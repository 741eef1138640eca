#include "actors/monitor/buckets/expiry.h"

#include "actors/monitor/buckets/key_versions.h"
#include "actors/monitor/buckets/operations.h"
#include "actors/monitor/buckets/rule_owner.h"
#include "actors/monitor/tree/bucket_rows.h"
#include "actors/monitor/tree/quotas.h"
#include "messages/encoding/crc32c.h"
#include "messages/raft.h"

namespace dfs {

namespace {

// In the place of a state: the command only makes quotas count a former version, or also notes when
// another client replaced it, or that its file is back.
constexpr const char* kUncountedState = "uncounted";
constexpr const char* kUndatedState = "undated";
constexpr const char* kReturnedState = "returned";
// The end of the state of a version that is_undated().
constexpr const char* kRemovedState = "removed";

// A command counts the newer versions again, up to these limits. Amazon keeps at most 100.
constexpr uint32_t kRecountedMax = 1024;
constexpr uint32_t kRecountedRowsMax = 8192;

std::string text_in(const std::map<std::string, std::string>& texts, const char* name) {
  const auto found = texts.find(name);
  return found == texts.end() ? std::string() : found->second;
}

// It changes with all that a rule looks at.
std::string state_of(const KeyVersion& version) {
  std::string state = version.id + (version.latest ? " latest " : " former ");
  if (!version.file) return state + (version.recorded ? "marker" : kRemovedState);
  const InodeRow& inode = version.file->inode;
  return state + std::to_string(version.file->ino) + " " + std::to_string(inode.version) + " " +
         std::to_string(inode.modified_ms) + " " +
         std::to_string(crc32c(text_in(version.metadata, kTagsMetadata)));
}

// Another client has removed the file, and nobody has noted when.
bool is_undated(const KeyVersion& version) {
  return !version.file && !version.recorded;
}

Result<bool> hides_nothing(const KeyVersions& versions, const KeyVersion& marker) {
  DFS_VALUE(const auto older, versions.older_than(marker.id, 1));
  return older.empty();
}

// Among the ids of ZDFS, only that of another client's version has a hyphen.
bool is_foreign(const std::string& id) {
  return id.contains('-') && sequence_in_id(id) != UINT64_MAX;
}

// Whether so many former versions with content are newer than this one. It reads a limited number
// of rows, and says no if these are mostly delete markers.
Result<bool> has_newer(const KeyVersions& versions, const KeyVersion& version, uint32_t kept) {
  uint32_t missing = std::min(kept, kRecountedMax);
  std::string after = versions.latest()->id;
  for (uint32_t read = 0; missing > 0 && read < kRecountedRowsMax;) {
    DFS_VALUE(const auto older, versions.older_than(after, missing));
    if (older.empty() || older.back().sequence <= version.sequence) return false;
    for (const KeyVersion& each : older) missing -= each.file ? 1 : 0;
    read += static_cast<uint32_t>(older.size());
    after = older.back().id;
  }
  return missing == 0;
}

// Checks what the state of a version does not tell: its age, its place among the others, and the
// rights of the owner.
Result<bool> is_still_due(Rows& rows, const ExpireKey& command, const RuleOwner& owner,
                          const KeyVersions& versions, const KeyVersion& version) {
  const bool takes_file = version.latest && version.file;
  DFS_VALUE(const bool allowed, owner.may_end(command.key, takes_file));
  if (!allowed || version.replaced_ms > command.from_ms) return false;
  if (!takes_file) return has_newer(versions, version, command.kept);
  const std::string path = KeyName{command.bucket, command.key}.path();
  DFS_VALUE(const int64_t from_ms, born_ms(rows, path, version.file->inode));
  return from_ms <= command.from_ms;
}

// Whether the command deletes a version, and does not only take a note.
bool deletes_version(const ExpireKey& command) {
  return !command.state.empty() && command.state != kUncountedState &&
         command.state != kUndatedState && command.state != kReturnedState &&
         !command.state.ends_with(kRemovedState);
}

// In a bucket without versions.
bool concerns_keys(const LifecycleRule& rule) {
  return rule.enabled && (rule.days > 0 || rule.date_ms > 0 || !rule.transitions.empty());
}

// The beginning of all keys that these rules may end. Nothing if no rule is enabled.
std::optional<std::string> prefix_of_rules(const Lifecycle& lifecycle) {
  std::optional<std::string> common;
  for (const LifecycleRule& rule : lifecycle.rules) {
    if (!rule.enabled) continue;
    std::string prefix = rule.filter.prefix;
    prefix.erase(0, prefix.find_first_not_of('/'));
    if (common) prefix.erase(std::ranges::mismatch(prefix, *common).in1, prefix.end());
    common = prefix.substr(0, kKeyNameBytesMax);
  }
  return common;
}

}  // namespace

class ExpiryPass::Judge {
 public:
  // `cold` gets the versions that transitions want to move. It may be null. `quiet` learns when the
  // others are due.
  Judge(Rows& rows, const Bucket& bucket, const RuleOwner& owner, const Lifecycle& lifecycle,
        const LifecycleClock& clock, bool notes_dates, std::vector<ColdFile>* cold,
        QuietBucket& quiet)
      : rows_(rows),
        bucket_(bucket),
        owner_(owner),
        lifecycle_(lifecycle),
        clock_(clock),
        notes_dates_(notes_dates),
        cold_(cold),
        quiet_(quiet) {}

  bool ends_upload(const KeyEntry& upload) const {
    return any_rule(upload.key, [&](const LifecycleRule& rule) {
      return is_over(upload.modified_ms, rule.upload_days);
    });
  }

  // Gives the command a state if the version has expired, or if its key needs a note.
  Result<void> judge(const KeyEntry& entry, Newer& newer, ExpireKey& command) const {
    // A directory is no content. It may carry a quota, rights, or the access key of a program.
    const bool has_rule =
        !entry.key.ends_with('/') && any_rule(entry.key, [](const LifecycleRule&) { return true; });
    const bool hides_former = entry.latest && is_foreign(entry.version);
    if (!has_rule && !hides_former) return {};
    DFS_VALUE(const auto versions, KeyVersions::load(rows_, bucket_, entry.key, superuser()));
    if (hides_former && versions.has_uncounted()) command.state = kUncountedState;
    if (!has_rule) return {};
    if (hides_former && notes_dates_) {
      DFS_VALUE(const bool has_returned, versions.has_returned());
      if (versions.has_undated()) command.state = kUndatedState;
      if (has_returned) command.state = kReturnedState;
    }
    DFS_VALUE(const auto version, versions.find(entry.version));
    if (!version) return {};
    if (newer.key != entry.key || version->latest) newer = {entry.key, clock_.now_ms};
    DFS_VALUE(const int64_t from_ms, ages_from(entry.key, *version, newer));
    const Aged aged{entry.key, *version, from_ms, newer.former};
    DFS_CHECK(decide(versions, aged, command));
    // The row of another client's version has no time of its own. The time of a newer one is safe.
    if (version->recorded && !is_foreign(version->id)) {
      newer.made_ms = version->made_ms;
    } else if (version->latest) {
      newer.made_ms = from_ms;
    }
    if (version->file && !version->latest) ++newer.former;
    return {};
  }

 private:
  struct Aged {
    const std::string& key;
    const KeyVersion& version;
    int64_t from_ms = 0;
    uint32_t newer = 0;  // former versions with content
  };

  bool any_rule(const std::string& key, const auto& holds) const {
    return std::ranges::any_of(lifecycle_.rules, [&](const LifecycleRule& rule) {
      return rule.enabled && rule.filter.fits_prefix(key) && holds(rule);
    });
  }

  static bool fits(const LifecycleRule& rule, const Aged& aged) {
    const KeyVersion& version = aged.version;
    return rule.enabled &&
           rule.filter.fits(aged.key, version.file ? version.file->inode.size : 0) &&
           rule.filter.fits_tags(text_in(version.metadata, kTagsMetadata));
  }

  bool is_over(int64_t from_ms, uint32_t days) const {
    return days > 0 && has_come(days_after(from_ms, days, clock_.day_ms));
  }

  bool has_come(int64_t time_ms) const {
    if (time_ms > clock_.now_ms) quiet_.wake_at(time_ms);
    return time_ms <= clock_.now_ms;
  }

  Result<int64_t> ages_from(const std::string& key, const KeyVersion& version,
                            const Newer& newer) const {
    if (!version.latest) return version.replaced_ms != 0 ? version.replaced_ms : newer.made_ms;
    if (!version.file) return is_undated(version) ? clock_.now_ms : version.made_ms;
    return born_ms(rows_, KeyName{bucket_.path, key}.path(), version.file->inode);
  }

  Result<void> decide(const KeyVersions& versions, const Aged& aged, ExpireKey& command) const {
    const KeyVersion& version = aged.version;
    if (is_undated(version)) {
      command.state = state_of(version);
      return {};
    }
    const std::optional<uint32_t> kept = version.latest ? std::nullopt : ends_former(aged);
    DFS_VALUE(const bool ends, version.latest ? ends_latest(versions, aged) : kept.has_value());
    std::optional<ColdFile> cold = ends ? std::nullopt : transition_of(aged);
    if (!ends && !cold) return {};
    DFS_VALUE(const bool allowed, owner_.may_end(aged.key, version.latest && version.file));
    if (!allowed) {
      quiet_.wake_at(clock_.now_ms);  // the owner may get the right outside of the bucket
      return {};
    }
    if (cold) {
      cold_->push_back(std::move(*cold));
      return {};
    }
    command.state = state_of(version);
    command.from_ms = aged.from_ms;
    command.kept = kept.value_or(0);
    return {};
  }

  // The last transition that is due wins. A version that is in the pool of a later one stays there.
  std::optional<ColdFile> transition_of(const Aged& aged) const {
    if (cold_ == nullptr || !aged.version.file) return std::nullopt;
    const auto& [ino, inode] = *aged.version.file;
    ColdFile file{0, inode.slices};
    const Ino directory = inode.links == 1 ? inode.parent : 0;
    file.mover = {ino, inode.version, directory, bucket_.ino, aged.version.latest};
    int64_t last_ms = INT64_MIN;
    for (const LifecycleRule& rule : lifecycle_.rules) {
      if (!fits(rule, aged)) continue;
      const bool names_size = rule.filter.size_min + rule.filter.size_below > 0;
      const bool is_small = aged.version.file->inode.size < kSmallKeyBytes;
      if (lifecycle_.spares_small && is_small && !names_size) continue;
      for (const Transition& each : rule.transitions) {
        if (each.former == aged.version.latest || aged.newer < each.kept) continue;
        const int64_t due_ms =
            each.date_ms != 0 ? each.date_ms : days_after(aged.from_ms, each.days, clock_.day_ms);
        if (!has_come(due_ms)) {
          file.colder.push_back(each.pool);
        } else if (due_ms >= last_ms) {
          last_ms = due_ms;
          file.pool = each.pool;
        }
      }
    }
    if (file.pool.empty() || file.slices.empty()) return std::nullopt;
    return file;
  }

  // If rules end the version: the fewest newer versions that one of them keeps.
  std::optional<uint32_t> ends_former(const Aged& aged) const {
    const ObjectLock& lock = aged.version.lock;
    if (lock.legal_hold || !has_come(lock.until_ms)) return std::nullopt;
    std::optional<uint32_t> kept;
    for (const LifecycleRule& rule : lifecycle_.rules) {
      const bool is_old =
          rule.former_days > 0 ? is_over(aged.from_ms, rule.former_days) : rule.former_kept > 0;
      if (!is_old || aged.newer < rule.former_kept || !fits(rule, aged)) continue;
      kept = std::min(kept.value_or(UINT32_MAX), rule.former_kept);
    }
    return kept;
  }

  Result<bool> ends_latest(const KeyVersions& versions, const Aged& aged) const {
    const bool is_marker = !aged.version.file;
    const bool ends = any_rule(aged.key, [&](const LifecycleRule& rule) {
      const bool at_any_age =
          is_marker ? rule.lone_markers : rule.date_ms > 0 && has_come(rule.date_ms);
      return (at_any_age || is_over(aged.from_ms, rule.days)) && fits(rule, aged);
    });
    return ends && is_marker ? hides_nothing(versions, aged.version) : ends;
  }

  Rows& rows_;
  const Bucket& bucket_;
  const RuleOwner& owner_;
  const Lifecycle& lifecycle_;
  const LifecycleClock& clock_;
  const bool notes_dates_;  // the feature level allows it
  std::vector<ColdFile>* const cold_;
  QuietBucket& quiet_;
};

ExpiryPass ExpiryPass::for_transitions(QuietBuckets known) {
  ExpiryPass pass(std::move(known));
  pass.finds_cold_ = true;
  return pass;
}

void ExpiryPass::leave_bucket() {
  row_ += '\0';
  next_ = ExpiryPass().next_;
  newer_ = {};
  present_.reset();
}

// Quotas need notes for the versions of all keys, whatever the rules say.
Result<bool> ExpiryPass::enter_bucket(Rows& rows, const LifecycleClock& clock, const Bucket& bucket,
                                      const Lifecycle& lifecycle, uint32_t rules) {
  if (const auto known = known_.find(row_); known != known_.end()) {
    DFS_VALUE(const bool is_quiet, known->second.still_holds(rows, clock, rules, bucket.ino));
    if (is_quiet) {
      quiet_.insert(*known);
      return false;
    }
  }
  present_ = QuietBucket::at(clock, rules, bucket, lifecycle);
  if (bucket.has_versions()) return true;
  const std::optional<std::string> prefix = prefix_of_rules(lifecycle);
  next_.prefix = prefix.value_or("");
  if (std::ranges::none_of(lifecycle.rules, concerns_keys)) next_.listed = Listed::uploads;
  return prefix.has_value();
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
  DFS_VALUE(const RuleOwner owner, RuleOwner::load(rows, bucket));
  DFS_VALUE(const bool has_rules, owner.has_rules());
  if (!has_rules && !(has_quotas && bucket.has_versions() && bucket.counts_versions())) {
    leave_bucket();
    return expired;
  }
  DFS_VALUE(const Lifecycle lifecycle, has_rules ? decode<Lifecycle>(text) : Lifecycle());
  const auto moves = [](const LifecycleRule& rule) { return !rule.transitions.empty(); };
  if (finds_cold_ && std::ranges::none_of(lifecycle.rules, moves)) {
    leave_bucket();
    return expired;
  }
  DFS_VALUE(const auto heads, rows.get<HeadsRow>(keys::heads()));
  const bool notes_dates = heads && heads->level >= kServersLevel;
  const uint32_t rules =
      crc32c(encode(row) + char{has_rules} + char{has_quotas} + char{notes_dates});
  if (!present_) {
    DFS_VALUE(const bool may_have_work, enter_bucket(rows, clock, bucket, lifecycle, rules));
    if (!may_have_work) {
      leave_bucket();
      return expired;
    }
  }
  if (present_->rules != rules) present_->wake_at(clock.now_ms);
  DFS_VALUE(KeyList page, list_keys(rows, next_, superuser()));
  const Judge judge(rows, bucket, owner, lifecycle, clock, notes_dates,
                    finds_cold_ ? &cold_ : nullptr, *present_);
  const bool uploads = next_.listed == Listed::uploads;
  for (const KeyEntry& entry : page.entries) {
    ExpireKey command{bucket.path, entry.key, entry.version, uploads, "", crc32c(text)};
    if (!uploads) DFS_CHECK(judge.judge(entry, newer_, command));
    if (uploads ? judge.ends_upload(entry) : !command.state.empty()) expired.push_back(command);
  }
  next_.from = page.more ? std::move(page.from) : "";
  next_.after_version = page.more ? std::move(page.after_version) : "";
  if (!page.more) next_.listed = Listed::uploads;
  if (!expired.empty() && !finds_cold_) present_->wake_at(clock.now_ms);
  if (!page.more && uploads) {
    quiet_.insert_or_assign(row_, *present_);
    leave_bucket();
  }
  return expired;
}

Result<ExpiryPreview> ExpiryPass::preview(Rows& rows, const PreviewExpiry& request,
                                          const Requester& who, LifecycleClock clock) {
  DFS_CHECK(check_within(who, request.bucket));
  DFS_VALUE(const Bucket bucket, find_bucket(rows, request.bucket, who));
  DFS_CHECK(check_bucket_owner(who, bucket, "may not preview rules for"));
  DFS_VALUE(const Lifecycle lifecycle, decode<Lifecycle>(request.lifecycle.bytes));
  if (lifecycle.rules.size() > kLifecycleRulesMax) return Error{Code::invalid, "over 1000 rules"};
  ExpiryPreview preview;
  const std::optional<std::string> prefix = prefix_of_rules(lifecycle);
  if (!prefix) return preview;
  const PreviewPlace& place = request.place;
  const ListKeys listing{bucket.path, place.uploads ? Listed::uploads : Listed::versions,
                         *prefix,     "",
                         place.from,  place.after_version,
                         kPageEntries};
  DFS_VALUE(KeyList page, list_keys(rows, listing, who));
  DFS_VALUE(const RuleOwner owner, RuleOwner::load(rows, bucket));
  clock.now_ms += request.days * clock.day_ms;
  QuietBucket unused;
  const Judge judge(rows, bucket, owner, lifecycle, clock, false, nullptr, unused);
  Newer newer{place.key, place.made_ms, place.former};
  for (const KeyEntry& entry : page.entries) {
    ExpireKey command;
    if (!place.uploads) DFS_CHECK(judge.judge(entry, newer, command));
    if (place.uploads ? judge.ends_upload(entry) : deletes_version(command))
      preview.due.push_back(entry);
  }
  preview.judged = static_cast<uint32_t>(page.entries.size());
  const auto ends_uploads = [](const LifecycleRule& rule) { return rule.upload_days > 0; };
  preview.more =
      page.more || (!place.uploads && std::ranges::any_of(lifecycle.rules, ends_uploads));
  preview.next = {true};
  if (page.more) {
    preview.next = {place.uploads, page.from,     page.after_version,
                    newer.key,     newer.made_ms, newer.former};
  }
  return preview;
}

Result<KeyChanged> expire_key(VersionedRows& rows, const ExpireKey& command) {
  const KeyChanged nothing{{}, false, rows.receipt()};
  const bool checks_all = rows.level() >= kServersLevel;
  const Result<Bucket> bucket = find_bucket(rows, command.bucket, superuser());
  if (checks_all && bucket.code() == Code::not_found) return nothing;
  if (!bucket) return bucket.error();
  if (crc32c(text_in(bucket->documents, document::kLifecycle)) != command.rules) return nothing;
  DFS_VALUE(const RuleOwner owner, RuleOwner::load(rows, *bucket));
  DFS_VALUE(const bool has_rules, owner.has_rules());
  if (checks_all && !has_rules && command.state != kUncountedState) return nothing;
  KeyName name{command.bucket, command.key};
  rows.act_as(owner_of(*bucket));
  if (command.upload) return abort_upload(rows, {name, command.version});
  DFS_VALUE(const auto versions, KeyVersions::load(rows, *bucket, command.key, superuser()));
  Reasons reasons(rows);
  rows.waive_quotas();
  if (command.state == kUncountedState) {
    versions.count_former(rows, reasons);
    return nothing;
  }
  if (command.state == kReturnedState) {
    DFS_VALUE(const bool has_returned, versions.has_returned());
    if (has_returned) versions.record(rows, reasons, *versions.latest());
    DFS_CHECK(reasons.settle());
    return nothing;
  }
  DFS_VALUE(std::optional<KeyVersion> version, versions.find(command.version));
  // Another client may have replaced the version again since the look.
  const bool needs_date = checks_all && version && !version->latest && versions.has_undated();
  if (command.state == kUndatedState || needs_date) {
    versions.date_former(rows, reasons);
    return nothing;
  }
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
  if (!checks_all) return delete_key(rows, {name});
  DFS_VALUE(const bool is_due, is_still_due(rows, command, owner, versions, *version));
  if (!is_due) return nothing;
  return delete_and_prune(rows, {name}, Pruning::only_by_put);
}

}  // namespace dfs
