#include "actors/monitor/tree/versioned_rows.h"

#include <algorithm>

#include "actors/monitor/rows/audiences.h"
#include "actors/monitor/tallies/tallies.h"
#include "actors/monitor/tallies/vault_ledger.h"
#include "actors/monitor/tree/followers.h"
#include "actors/monitor/tree/names.h"
#include "actors/monitor/tree/quotas.h"
#include "actors/monitor/tree/sharing_index.h"
#include "actors/monitor/tree/version_use.h"
#include "messages/doors/slices.h"
#include "messages/raft.h"

namespace dfs {

namespace {

// As much of a versioned row as tells which log entry made it.
struct MadeBy {
  LogIndex since = 0;
  DFS_FIELDS(since)
};

bool is_made_by(const std::string& row, LogIndex index) {
  const auto made = decode<MadeBy>(row);
  return made && made->since == index;
}

}  // namespace

Requester requester_in(const Command& command) {
  if (command.requester.empty()) return superuser();
  auto requester = decode<Requester>(command.requester);
  return requester ? std::move(*requester) : Requester();
}

void VersionedRows::note(std::string topic, std::map<std::string, std::string> fields) {
  if (!requester_.user.empty()) fields.emplace("by", requester_.user);
  PendingRows::note(std::move(topic), std::move(fields));
}

void VersionedRows::date_content(InodeRow& file) const {
  if (level_ >= kServersLevel) file.written_ms = time_ms();
  file.origin_ms = file.imported_ms = 0;
  if (level_ >= kSafeDefaultsLevel) file.stamp = content_stamp(index(), time_ms(), file.crc32c);
}

// Most files never change again. Their rows need no second time.
void VersionedRows::date_version(InodeRow& inode) const {
  if (level_ >= kServersLevel && inode.type == FileType::file) {
    inode.written_ms = inode.content_ms() < time_ms() ? inode.content_ms() : 0;
  }
  note_writer(inode);
  inode.amended = 0;
  inode.since = index();
  inode.since_ms = time_ms();
}

void VersionedRows::note_writer(InodeRow& inode) const {
  if (level_ < kFencingLevel) return;
  if (origin_.writer == 0) {
    inode.foreign = 0;
  } else if (inode.writer != origin_.writer && inode.last_change() < index()) {
    inode.foreign = inode.last_change();
  }
  inode.writer = origin_.writer;
  inode.amended = inode.since == index() ? 0 : index();
}

void VersionedRows::begin_step(int64_t stamp_ms, Ino new_ino) {
  const bool plausible = stamp_ms > 0 && stamp_ms > time_ms() - kWriterClockMs &&
                         stamp_ms < time_ms() + kWriterClockMs;
  stamp_ms_ = plausible ? stamp_ms : std::max<int64_t>(time_ms(), 1);
  new_ino_ = new_ino;
}

Result<void> VersionedRows::end_step() {
  if (std::ranges::count(involved_, requester_.uid) == 0) involve(requester_.uid);
  return set_parents(std::exchange(placed_, {}));
}

bool VersionedRows::has_new_content(const std::string& key) const {
  const auto end = ends_.find(key);
  return has_steps() && (is_added(key) || (end != ends_.end() && end->second.holds));
}

Result<void> VersionedRows::settle() {
  if (!has_steps()) DFS_CHECK(set_parents(placed_entries()));
  DFS_VALUE(const InodeChanges changes, inode_changes());
  drop_retentions(changes);
  if (level_ >= kSharingLevel) DFS_CHECK(index_shares(changes));
  DFS_CHECK(charge_quotas(changes));
  if (level_ >= kSafeDefaultsLevel) DFS_CHECK(mark_new_followers(*this, changes, placed_entries()));
  DFS_CHECK(keep_tallies(changes));
  DFS_CHECK(follow_for_vault(*this, level_));
  involve(requester_.uid);
  DFS_CHECK(list_for_audience(*this, level_, involved_));
  const auto kept = get<KeptRow>(keys::kept());
  if (!kept) return kept.error();
  forgotten_ms_ = kept->value_or(KeptRow()).history_ms;
  return {};
}

void VersionedRows::act_with_all_rights() {
  requester_ = with_all_rights(requester_);
}

VersionedRows::Placed VersionedRows::placed_entries() const {
  Placed placed;
  visit_changes(keys::kEntry, [&](auto& key, auto&, auto& now) {
    const auto entry = now ? decode<EntryRow>(*now) : Result<EntryRow>(EntryRow());
    if (entry && entry->ino != 0) placed.emplace_back(entry->ino, key);
  });
  return placed;
}

// Inodes learn their directory and name here, whatever operation gave it. names.h looks after files
// with several names.
Result<void> VersionedRows::set_parents(const Placed& placed) {
  if (placed.empty()) return {};
  DFS_VALUE(const auto tree, get<TreeRow>(keys::tree()));
  for (const auto& [ino, key] : placed) {
    DFS_VALUE(auto inode, get<InodeRow>(keys::inode(ino)));
    if (!inode || has_several_names(*inode)) continue;
    const Ino parent = read_u64(key, 1);
    const bool named = (tree && tree->names) || !inode->name.empty();
    if (named) inode->name = key.substr(1 + sizeof(Ino));
    // A rename in place would overwrite `amended`, which tells since when the content is whole.
    const bool was_amended = level_ >= kSafeDefaultsLevel && inode->since != index() &&
                             inode->type == FileType::file && inode->written_ms >= inode->since_ms;
    if (inode->parent != parent || was_amended) {
      inode->parent = parent;
      put(keys::inode(ino), std::move(*inode));
    } else if (named) {
      if (inode->since != index() || has_steps()) inode->changed_ms = stamp_ms();
      note_writer(*inode);
      amend(keys::inode(ino), *inode);
    }
  }
  return {};
}

Result<VersionedRows::InodeChanges> VersionedRows::inode_changes() const {
  InodeChanges changes;
  std::optional<Error> failed;
  const auto read = [&](const std::optional<std::string>& value, std::optional<InodeRow>& inode) {
    if (!value) return;
    Result<InodeRow> row = decode_row<InodeRow>(*value);
    if (row) inode = std::move(*row);
    if (!row) failed = row.error();
  };
  visit_changes(keys::kInode, [&](auto& key, auto& before, auto& now) {
    InodeChange& change = changes.emplace_back();
    change.ino = read_u64(key, 1);
    read(before, change.before);
    read(now, change.after);
    const auto end = ends_.find(key);
    if (end == ends_.end()) return;
    change.ended = end->second.removed;
    change.is_pruned = change.ended != 0;
    change.counted_in = end->second.quotas;
  });
  if (failed) return *failed;
  return changes;
}

void VersionedRows::drop_retentions(const InodeChanges& changes) {
  for (const InodeChange& change : changes) {
    const bool is_gone = !change.after && change.before->retention_ms != 0;
    if (is_gone) erase<RetentionTimeRow>(keys::retention(change.ino));
  }
}

Result<void> VersionedRows::index_shares(const InodeChanges& changes) {
  const auto shared = [](const std::optional<InodeRow>& inode) {
    return inode ? SharedInode{inode->uid, inode->links, inode->parent, inode->acl} : SharedInode();
  };
  std::vector<SharingChange> shares;
  for (const InodeChange& change : changes) {
    SharingChange share{change.ino, shared(change.before), shared(change.after)};
    if (concerns_sharing(share)) shares.push_back(std::move(share));
  }
  return update_sharing_index(*this, shares);
}

Result<void> VersionedRows::charge_quotas(const InodeChanges& changes) {
  VersionUse versions;
  Result<void> counted;
  visit_changes(keys::kKeyVersion, [&](auto& key, auto& before, auto& now) {
    if (before && counted) counted = add_version_use(versions, key, *before, -1);
    if (now && counted) counted = add_version_use(versions, key, *now, 1);
  });
  DFS_CHECK(counted);
  DFS_CHECK(store_version_use(*this, versions));
  const auto any = any_quota(*this);
  if (!any) return any.error();
  if (!*any) return {};
  return dfs::charge_quotas(*this, changes, versions, credit_);
}

// The history rows of this command come only with its commit, by the rules of ending().
Result<void> VersionedRows::keep_tallies(const InodeChanges& changes) {
  DFS_VALUE(auto totals, get<TotalsRow>(keys::kTotals));
  if (!totals) return {};
  Tallies tallies(*this, std::move(*totals));
  for (const InodeChange& change : changes) {
    tallies.note_inode(change.ino, change.before, change.after);
    if (!change.before || change.before->type != FileType::file) continue;
    const std::string key = keys::inode(change.ino);
    const auto end = ends_.find(key);
    if (end == ends_.end() || (follows_ && change.before->since == index())) continue;
    const std::optional<std::string>& amended = end->second.amended;
    DFS_VALUE(const InodeRow version, amended ? decode<InodeRow>(*amended) : *change.before);
    if (!version.content.bytes.empty()) {
      tallies.note_history(keys::history(key, end->second.index), version);
    }
  }
  return tallies.finish();
}

// Found again by the time of this command, though what was pruned may have ended earlier. When time
// went back, history before a later time may be forgotten already, and nobody looks there again.
void VersionedRows::ending(const std::string& key, std::string before, Batch& batch) {
  const auto end = ends_.find(key);
  if (end == ends_.end() || (follows_ && is_made_by(before, index()))) return;
  if (end->second.amended) before = std::move(*end->second.amended);
  const std::string history = keys::history(key, end->second.index);
  batch.put(history, encode_row(HistoryRow{end->second.time_ms, Blob{std::move(before)},
                                           end->second.holds}));
  const int64_t time_ms = std::max(command_.time_ms, forgotten_ms_);
  batch.put(keys::history_by_time(time_ms, history), encode_row(MarkRow()));
}

}  // namespace dfs
