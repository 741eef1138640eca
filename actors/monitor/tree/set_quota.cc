#include "actors/monitor/rows/lease_guard.h"
#include "actors/monitor/tree/operations.h"
#include "actors/monitor/tree/quota_paths.h"
#include "actors/monitor/tree/version_use.h"

namespace dfs {

namespace {

constexpr size_t kPage = 100;  // of a list; a path may have 4096 bytes

// What a quota is for: its key, and where what it counts begins.
struct Subject {
  std::string key;
  std::string name;
  Ino top = kRootIno;
  bool empty = false;
};

Result<Subject> subject_of(VersionedRows& rows, const SetQuota& request) {
  if (request.path.empty()) {
    return Subject{keys::quota_of_user(request.uid), "user " + std::to_string(request.uid),
                   kRootIno, false};
  }
  auto found = find(rows, request.path, rows.requester());
  if (!found) return found.error();
  if (found->inode.type != FileType::directory) {
    return error_at(Code::not_directory, "a quota is of a directory or a user, not of a file",
                    request.path);
  }
  return Subject{keys::quota_of_directory(found->ino), request.path, found->ino,
                 found->inode.entries == 0};
}

Result<void> change_number(VersionedRows& rows, int64_t by) {
  auto tree = rows.require<TreeRow>(keys::tree());
  if (!tree) return tree.error();
  const size_t most = rows.level() < kServersLevel ? kFormerQuotasMax : kQuotasMax;
  if (by > 0 && tree->quotas >= most) {
    return Error{Code::too_large,
                 "there are " + std::to_string(most) +
                     " quotas, which is the most that there may be; remove one that is not needed",
                 {{"limit", std::to_string(most)}}};
  }
  tree->quotas += static_cast<uint64_t>(by);
  rows.put(keys::tree(), *tree);
  return {};
}

Result<SetQuotaReply> remove_quota(VersionedRows& rows, const Subject& subject,
                                   const std::optional<QuotaRow>& known) {
  if (!known) {
    return Error{
        Code::not_found,
        "there is no quota of " + shown(subject.name) + "; dfsctl quota show tells which there are",
        {{"at", subject.name}}};
  }
  DFS_CHECK(change_number(rows, -1));
  rows.erase<QuotaRow>(subject.key);
  DFS_CHECK(unindex_quota(rows, subject.key, known->path));
  rows.note("quota-removed", {{"at", subject.name}});
  return SetQuotaReply{rows.receipt()};
}

QuotaView view_of(const std::string& key, const QuotaRow& row) {
  const auto used = [](int64_t count) {
    return static_cast<uint64_t>(std::max<int64_t>(count, 0));
  };
  const auto uid = row.path.empty() ? static_cast<uint32_t>(read_u64(key, 2)) : 0;
  return {row.path,        uid,          row.bytes_max,          row.files_max, used(row.bytes),
          used(row.files), row.counting, row.by_uid != kAdminUid};
}

Result<QuotaList> quotas_for(Rows& rows, const ListQuotas& request, const Requester& who) {
  DFS_CHECK(check_within(who, request.path));
  const auto found = find(rows, request.path, who);
  if (!found) return found.error();
  const bool directory = found->inode.type == FileType::directory;
  const auto above = quotas_above(rows, directory ? found->ino : found->inode.parent);
  if (!above) return above.error();
  QuotaList list;
  for (const Ino each : *above) {
    if (list.quotas.size() == kPage) break;
    const std::string key = keys::quota_of_directory(each);
    const auto row = rows.require<QuotaRow>(key);
    if (!row) return row.error();
    list.quotas.push_back(view_of(key, *row));
  }
  return list;
}

Result<QuotaList> quotas_below(Rows& rows, const std::string& path, const Blob& after) {
  DFS_VALUE(const std::vector<FoundQuota> found,
            find_quotas(rows, {path, false, after.bytes, kPage}));
  QuotaList list;
  for (const FoundQuota& quota : found) list.quotas.push_back(view_of(quota.key, quota.row));
  if (found.size() == kPage) list.next.bytes = found.back().place;
  return list;
}

}  // namespace

Result<SetQuotaReply> set_quota(VersionedRows& rows, const SetQuota& request) {
  const auto subject = subject_of(rows, request);
  if (!subject) return subject.error();
  LeaseGuard::note_whole_tree(rows, subject->top);  // queued changes must not meet a lower limit
  auto existing = rows.get<QuotaRow>(subject->key);
  if (!existing) return existing.error();
  if (request.remove) return remove_quota(rows, *subject, *existing);
  QuotaRow row = existing->value_or(QuotaRow());
  if (!*existing) {
    DFS_CHECK(change_number(rows, 1));
    row.path = request.path;
    DFS_CHECK(require_quota_index(rows));
    DFS_CHECK(index_quota(rows, subject->key, row.path));
    DFS_CHECK(finish_all_versions(rows));
    row.since = rows.index();
    row.since_ms = rows.time_ms();
    row.counting = !subject->empty;
    if (row.counting) {
      rows.put(keys::uncounted(subject->key, subject->top), UncountedRow{row.since, ""});
    }
    rows.put(subject->key, row);
    DFS_VALUE(const Usage versions, version_use_in(rows, subject->key));
    row.bytes = versions.bytes;
    row.files = versions.files;
  }
  row.by_uid = rows.requester().admin ? kAdminUid : rows.requester().uid;
  if (request.set_bytes) row.bytes_max = request.bytes;
  if (request.set_files) row.files_max = request.files;
  rows.note("quota-set", {{"at", subject->name},
                          {"bytes", std::to_string(row.bytes_max)},
                          {"files", std::to_string(row.files_max)}});
  rows.put(subject->key, std::move(row));
  return SetQuotaReply{rows.receipt()};
}

Result<QuotaList> list_quotas(Rows& rows, const ListQuotas& request, const Requester& who) {
  if (!request.path.empty()) return quotas_for(rows, request, who);
  const std::string& below = request.below.empty() ? who.below : request.below;
  if (who.admin && !below.empty()) {
    DFS_CHECK(check_within(who, below));
    return quotas_below(rows, below, request.after);
  }
  QuotaList list;
  if (!who.admin) {
    const std::string key = keys::quota_of_user(who.uid);
    const auto row = rows.get<QuotaRow>(key);
    if (!row) return row.error();
    if (*row) list.quotas.push_back(view_of(key, **row));
    return list;
  }
  std::optional<Error> failed;
  const std::string prefix(1, keys::kQuota);
  std::string last;
  const std::string from = std::max(prefix, request.after.bytes + '\0');
  DFS_CHECK(rows.scan(from, after_prefix(prefix), [&](auto key, auto value) {
    if (list.quotas.size() == kPage) {
      list.next.bytes = last;
      return false;
    }
    const auto row = decode<QuotaRow>(value);
    if (!row) failed = row.error();
    last = key;
    if (row) list.quotas.push_back(view_of(last, *row));
    return !failed;
  }));
  if (failed) return *failed;
  return list;
}

}  // namespace dfs
