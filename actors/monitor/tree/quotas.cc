#include "actors/monitor/tree/quotas.h"

#include <algorithm>

#include "actors/monitor/rows/lease_guard.h"
#include "actors/monitor/tree/quota_paths.h"
#include "messages/quotas.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

std::string name_of(const std::string& key, const QuotaRow& row) {
  if (!row.path.empty()) return row.path;
  return "user " + std::to_string(read_u64(key, 2));
}

Error over_quota(const std::string& key, const QuotaRow& row, bool of_bytes) {
  const std::string what = of_bytes ? "bytes" : "files";
  const uint64_t limit = of_bytes ? row.bytes_max : row.files_max;
  const int64_t used = of_bytes ? row.bytes : row.files;
  const std::string at = name_of(key, row);
  return Error{Code::over_quota,
               "the quota of " + shown(at) + " is " + std::to_string(limit) + " " + what +
                   ", and " + std::to_string(used) +
                   " are used; remove something, or ask an administrator for more (dfsctl quota "
                   "set)",
               {{"quota", what},
                {"limit", std::to_string(limit)},
                {"used", std::to_string(used)},
                {"at", at}}};
}

Result<void> check_limits(const std::string& key, const QuotaRow& row, Usage more) {
  const auto outgrows = [](int64_t used, int64_t added, uint64_t limit) {
    return added > 0 && limit != 0 && used + added > static_cast<int64_t>(limit);
  };
  if (outgrows(row.bytes, more.bytes, row.bytes_max)) return over_quota(key, row, true);
  if (outgrows(row.files, more.files, row.files_max)) return over_quota(key, row, false);
  return {};
}

// What a command owes to each quota, by its key.
class Bill {
 public:
  Bill(VersionedRows& rows, const std::vector<InodeChange>& changes) : rows_(rows) {
    for (const InodeChange& change : changes) {
      if (!change.after && !change.is_pruned) former_parents_[change.ino] = change.before->parent;
    }
  }

  Result<void> allow(const QuotaCredit& credit) {
    if (credit.unlimited) enforced_ = false;
    if (credit.bytes == 0) return {};
    credits_[keys::quota_of_user(credit.uid)] = credit.bytes;
    DFS_VALUE(const auto* const quotas, above(credit.directory));
    for (const Ino each : *quotas) credits_[keys::quota_of_directory(each)] = credit.bytes;
    return {};
  }

  Result<void> take(const InodeChange& change) {
    const auto& [ino, before, after, ended, counted_in, is_pruned] = change;
    if (ino == kRootIno) return {};  // is in nothing
    if ((before ? before : after)->links == 0) {
      // nameless.h charges a file until it gets a name.
      return after && after->links > 0 ? add(*after, usage_of(*after)) : Result<void>();
    }
    if (before && after) {
      // A file that loses a name may move to the quota of another name. That must not fail.
      // The names of a file in a batch have the same quotas.
      const bool loses_name = before->type != FileType::directory && after->links < before->links;
      if (loses_name && !rows_.has_steps()) enforced_ = false;
      const bool same_place = before->parent == after->parent && before->uid == after->uid;
      if (same_place && usage_of(*before) == usage_of(*after)) return {};
      DFS_CHECK(check_move(*before, *after));
    }
    if (before) {
      const Usage usage = usage_of(*before);
      const Usage less{-usage.bytes, -usage.files};
      DFS_CHECK(is_pruned ? add_pruned(change, less) : add(*before, less));
    }
    if (after) return add(*after, usage_of(*after));
    return before->type == FileType::directory ? drop_quota(ino) : Result<void>();
  }

  Result<void> add(Ino directory, uint32_t uid, Usage usage) {
    owe(keys::quota_of_user(uid), usage);
    DFS_VALUE(const auto* const quotas, above(directory));
    for (const Ino each : *quotas) owe(keys::quota_of_directory(each), usage);
    return {};
  }

  Result<void> pay() {
    for (const auto& [key, usage] : owed_) {
      if (usage == Usage()) continue;
      auto row = rows_.get<QuotaRow>(key);
      if (!row) return row.error();
      if (!*row) continue;
      const Usage growth{usage.bytes - credits_[key], usage.files};
      if (enforced_) DFS_CHECK(check_limits(key, **row, growth));
      (*row)->bytes += usage.bytes;
      (*row)->files += usage.files;
      rows_.put(key, std::move(**row));
    }
    return {};
  }

 private:
  void owe(const std::string& key, Usage usage) {
    owed_[key].bytes += usage.bytes;
    owed_[key].files += usage.files;
  }

  Result<const std::vector<Ino>*> above(Ino directory) {
    while (former_parents_.contains(directory)) directory = former_parents_[directory];
    const auto known = above_.find(directory);
    if (known != above_.end()) return &known->second;
    auto quotas = quotas_above(rows_, directory);
    if (!quotas) return quotas.error();
    return &(above_[directory] = std::move(*quotas));
  }

  Result<void> add(const InodeRow& inode, Usage usage) {
    return add(inode.parent, inode.uid, usage);
  }

  // Only those quotas counted it that were there when its tree was removed.
  Result<void> add_pruned(const InodeChange& change, Usage usage) {
    std::vector<std::string> quotas = {keys::quota_of_user(change.before->uid)};
    for (const Ino each : change.counted_in) quotas.push_back(keys::quota_of_directory(each));
    for (const std::string& key : quotas) {
      const auto row = rows_.get<QuotaRow>(key);
      if (!row) return row.error();
      if (*row && (*row)->since < change.ended) owe(key, usage);
    }
    return {};
  }

  Result<void> check_move(const InodeRow& before, const InodeRow& after) {
    if (before.parent == after.parent || before.entries == 0) return {};
    const auto from = above(before.parent);
    if (!from) return from.error();
    const auto to = above(after.parent);
    if (!to) return to.error();
    if (**from == **to) return {};
    Error error{Code::invalid,
                "a directory that is not empty does not move into or out of a directory with a "
                "quota; copy it (dfsctl cp -r moves no bytes) and remove the old one",
                {{"reason", reason::kQuota}}};
    if (rows_.level() < kSafeDefaultsLevel) return error;
    // The rename takes quotas or the settings of buckets along. A copy would lack them.
    const auto note = [&](const auto&...) { error.cause["moves_rules"] = "yes"; };
    rows_.visit_changes(keys::kQuota, note);
    rows_.visit_changes(keys::kBucket, note);
    return error;
  }

  Result<void> drop_quota(Ino directory) {
    const std::string key = keys::quota_of_directory(directory);
    const auto row = rows_.get<QuotaRow>(key);
    if (!row) return row.error();
    if (!*row) return {};
    rows_.erase<QuotaRow>(key);
    DFS_CHECK(unindex_quota(rows_, key, (*row)->path));
    auto tree = rows_.require<TreeRow>(keys::tree());
    if (!tree) return tree.error();
    --tree->quotas;
    rows_.put(keys::tree(), *tree);
    return {};
  }

  VersionedRows& rows_;
  bool enforced_ = true;
  std::map<std::string, Usage> owed_;
  std::map<std::string, int64_t> credits_;
  std::map<Ino, std::vector<Ino>> above_;
  std::map<Ino, Ino> former_parents_;  // of the inodes that the command removes
};

}  // namespace

Usage usage_of(const InodeRow& inode) {
  return {inode.type == FileType::directory ? 0 : static_cast<int64_t>(inode.size), 1};
}

Result<void> charge_quotas(VersionedRows& rows, const std::vector<InodeChange>& changes,
                           const VersionUse& versions, const QuotaCredit& credit) {
  Bill bill(rows, changes);
  DFS_CHECK(bill.allow(credit));
  for (const InodeChange& change : changes) DFS_CHECK(bill.take(change));
  for (const auto& [owner, more] : versions) DFS_CHECK(bill.add(owner.first, owner.second, more));
  return bill.pay();
}

Result<void> charge_quota(VersionedRows& rows, const std::string& key, LogIndex since, Usage more,
                          bool enforced) {
  DFS_VALUE(auto row, rows.get<QuotaRow>(key));
  if (!row || row->since > since) return {};
  if (enforced) DFS_CHECK(check_limits(key, *row, more));
  row->bytes += more.bytes;
  row->files += more.files;
  rows.put(key, std::move(*row));
  return {};
}

Result<bool> any_quota(Rows& rows) {
  const auto tree = rows.get<TreeRow>(keys::tree());
  if (!tree) return tree.error();
  return *tree && (*tree)->quotas != 0;
}

Result<std::vector<Ino>> quotas_above(Rows& rows, Ino directory) {
  std::vector<Ino> quotas;
  for (Ino at = directory; at != 0;) {
    const auto row = rows.get<QuotaRow>(keys::quota_of_directory(at));
    if (!row) return row.error();
    if (*row) quotas.push_back(at);
    if (at == kRootIno) break;
    DFS_VALUE(auto removed, rows.get<OrphanRow>(keys::orphan(at)));
    if (removed) return std::move(removed->quotas);
    const auto inode = rows.get<InodeRow>(keys::inode(at));
    if (!inode) return inode.error();
    at = *inode ? (*inode)->parent : 0;
  }
  return quotas;
}

Result<void> check_room(Rows& rows, Ino directory, uint32_t uid, Usage more) {
  const auto any = any_quota(rows);
  if (!any) return any.error();
  if (!*any) return {};
  const auto above = quotas_above(rows, directory);
  if (!above) return above.error();
  std::vector<std::string> quotas = {keys::quota_of_user(uid)};
  for (const Ino each : *above) quotas.push_back(keys::quota_of_directory(each));
  for (const std::string& key : quotas) {
    const auto row = rows.get<QuotaRow>(key);
    if (!row) return row.error();
    if (*row) DFS_CHECK(check_limits(key, **row, more));
  }
  return {};
}

Result<void> rename_quotas(VersionedRows& rows, const std::string& from, const std::string& to) {
  const auto any = any_quota(rows);
  if (!any) return any.error();
  if (!*any) return {};
  DFS_VALUE(std::vector<FoundQuota> moved,
            find_quotas(rows, {.path = from, .limit = kMovedQuotasMax + 1}));
  if (moved.size() > kMovedQuotasMax) {
    return error_at(Code::too_large,
                    "a rename moves at most " + std::to_string(kMovedQuotasMax) +
                        " quotas; move the directories one by one that are in",
                    from);
  }
  for (auto& [place, key, row] : moved) {
    DFS_CHECK(unindex_quota(rows, key, row.path));
    row.path = to + row.path.substr(from.size());
    DFS_CHECK(index_quota(rows, key, row.path));
    rows.put(key, std::move(row));
  }
  if (!moved.empty()) LeaseGuard::note_new_rules(rows, to);
  return {};
}

std::string quota_of_uncounted(std::string_view key) {
  return keys::kQuota + std::string(key.substr(1, key.size() - 1 - sizeof(Ino)));
}

// Each quota that is being counted has rows of uncounted directories.
Result<int64_t> counted_since(Rows& rows) {
  int64_t since_ms = INT64_MAX;
  const std::string prefix(1, keys::kUncounted);
  for (std::string from = prefix;;) {
    std::string quota;
    DFS_CHECK(rows.scan(from, after_prefix(prefix), [&](auto key, auto) {
      quota = quota_of_uncounted(key);
      return false;
    }));
    if (quota.empty()) break;
    DFS_VALUE(const auto row, rows.get<QuotaRow>(quota));
    if (row && row->counting) since_ms = std::min(since_ms, row->since_ms);
    from = after_prefix(keys::uncounted_for(quota));
  }
  return since_ms;
}

}  // namespace dfs
