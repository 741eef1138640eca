#include "actors/monitor/vault/vault_jobs.h"

#include "actors/monitor/cluster/pool_room.h"
#include "actors/monitor/rows/safety_rows.h"
#include "actors/monitor/rows/sealing_row.h"
#include "actors/monitor/vault/doubts.h"
#include "actors/monitor/vault/saved_kit.h"
#include "actors/monitor/vault/shapes.h"
#include "messages/clocks.h"
#include "messages/cluster/following.h"
#include "messages/feature_levels.h"

namespace dfs {

namespace {

Error vault_jobs_wait() {
  return {Code::busy, "the heads are being restored; the vault waits for that", {}, 1000};
}

std::string counted_text(uint64_t count, const std::string& noun) {
  return std::to_string(count) + " " + noun + (count == 1 ? "" : "s");
}

SymptomList ailments_of(const VaultStatus& vault, MemberId leader) {
  SymptomList reasons;
  const std::string age = span_text(static_cast<int64_t>(vault.age_ms));
  const std::string why = vault.trouble.empty() ? "" : " (" + vault.trouble + ")";
  if (!vault.doubt.empty()) reasons.push_back({Ailment::vault_in_doubt, vault.doubt});
  if (vault.age_ms > vault.patience_ms) {
    const std::string lag = vault.point_index == 0 ? "the vault has no point after " + age
                                                   : "the vault is " + age + " behind";
    reasons.push_back({.ailment = Ailment::vault_behind,
                       .text = lag + why,
                       .head = leader,
                       .age_ms = vault.age_ms});
  }
  if (vault.unreadable_objects > 0) {
    reasons.push_back(
        {Ailment::vault_in_doubt, "the newest point of the vault lacks " +
                                      counted_text(vault.unreadable_objects, "object") +
                                      " that no node gives; dfsctl fsck names the files"});
  }
  return reasons;
}

}  // namespace

void VaultJobs::begin(JobRunner& runner) {
  runner_ = &runner;
  writer_.lag().begin();
  runner.run(writer_);
  runner.run(fetcher_);
}

void VaultJobs::stop() {
  runner_ = nullptr;
  writer_.lag().stop();
  fetcher_.stop();
  errands_.stop();
  connection_.cancel();
}

void VaultJobs::applied(const Command& command) {
  if (command.type == UseSealingKey::kType) connection_.renew();  // its stores have the former key
  if (runner_ == nullptr) return;
  switch (command.type == ResumeVault::kType ? Type::KeepVault : command.type) {
    case Type::RemoveVault:
      connection_.cancel();
      [[fallthrough]];
    case Type::KeepVault:
      writer_.checks().end_rest();
      writer_.lag().begin();
      runner_->wake(job::kVault, VaultWriter::kPoints);
      runner_->wake(job::kVault, VaultWriter::kChecks);
      runner_->wake(job::kFetch, Fetcher::kLosses);
      [[fallthrough]];
    case Type::NoteLost:
      return runner_->wake(job::kFetch, Fetcher::kContent);
    case Type::NotePoint:
      writer_.lag().stop();
      return writer_.lag().begin();
    case Type::RegisterNode:
      runner_->wake(job::kFetch, Fetcher::kContent);
      [[fallthrough]];
    case Type::SetClasses:
    case Type::SetStanding:
      return runner_->wake(job::kFetch, Fetcher::kShapes);
    default:
      break;
  }
}

bool VaultJobs::is_rehearsal() const {
  Rows rows(world_.head.table);
  const Result<VaultRow> vault = require_vault(rows);
  return vault && vault->role == VaultRole::rehearsal;
}

Result<void> VaultJobs::want(const std::vector<ObjectId>& objects) {
  if (runner_ == nullptr) return vault_jobs_wait();
  return fetcher_.want(objects);
}

Result<VaultCheck> VaultJobs::check(const CheckVault& request) {
  if (runner_ == nullptr) return vault_jobs_wait();
  Result<VaultCheck> found = writer_.checks().ask(request);
  if (found && !found->done) runner_->wake(job::kVault, VaultWriter::kChecks);
  return found;
}

Result<VaultStatus> VaultJobs::status_of(Rows& rows, const std::optional<VaultRow>& row) const {
  VaultStatus status;
  DFS_VALUE(const auto left_out, rows.get<LeftOutRow>(keys::kVaultLeftOut));
  for (const PoolId pool : left_out ? left_out->pools : std::vector<PoolId>()) {
    status.pools_left_out.push_back(world_.head.cluster.pool(pool).name);
  }
  const Leadership& head = world_.head;
  DFS_VALUE(status.doubt,
            doubt_about_vault(rows, head.replica.time_ms(), head.settings.vault.check_period));
  if (!row) return status;
  DFS_VALUE(const ProofRow proof, proof_of(rows));
  status.timeline = row->writer;
  status.lost_points = proof.lost.count;
  status.rehearsed_ms = proof.rehearsed_ms;
  status.rehearsal_failure = proof.rehearsal_failure;
  DFS_VALUE(const auto settings, rows.require<VaultSettingsRow>(keys::kVaultSettings));
  const bool writes = row->role == VaultRole::writer;
  status.role = writes                             ? kVaultWriter
                : row->role == VaultRole::replaced ? kVaultReplaced
                                                   : kVaultRehearsal;
  status.address = settings.place.address;
  status.endpoint = settings.place.endpoint;
  status.keep_ms = settings.keep_ms;
  status.every_ms = settings.every_ms;
  status.patience_ms = settings.patience_ms;
  status.history = row->history;
  status.point_index = row->point.index;
  status.point_ms = row->point.time_ms;
  status.objects = row->whole.objects;
  status.bytes = row->whole.bytes;
  status.checked_ms = row->checked_ms == settings.begun_ms ? 0 : row->checked_ms;
  status.away_objects = row->away.objects;
  status.away_bytes = row->away.bytes;
  status.lost_objects = row->lost.objects;
  status.bytes_per_second = connection_.bytes_per_second();
  status.trouble = fetcher_.trouble();
  if (writes && row->away.objects > 0 && settings_of(world_.head.table, job::kFetch).paused) {
    status.trouble = "the job fetch is paused";
  }
  if (!writes) return status;
  status.age_ms = writer_.age_ms(*row);
  status.current = status.age_ms == 0 && status.doubt.empty() && row->unreadable == 0 &&
                   writer_.lag().has_seen_all_after(row->point.index);
  status.backlog_objects = row->queued.objects;
  status.backlog_bytes = row->queued.bytes;
  status.unreadable_objects = row->unreadable;
  if (status.trouble.empty()) status.trouble = writer_.trouble();
  if (settings_of(world_.head.table, job::kVault).paused) {
    status.trouble = "the job vault is paused";
  }
  DFS_CHECK(add_followers(rows, status));
  return status;
}

// No point has a file that still has to come from a pool outside the vault.
Result<void> VaultJobs::add_followers(Rows& rows, VaultStatus& status) const {
  DFS_VALUE(const auto marks, rows.first_keys(keys::kFollows, 1));
  if (marks.empty() || status.pools_left_out.empty()) {
    follower_ = {};
    return {};
  }
  const Instant now = world_.head.bus.now();
  DFS_VALUE(const auto known, rows.table().get(follower_.first));
  if (follower_.first.empty() || !known) follower_ = {marks.front(), now};
  const auto waited_ms = (now - follower_.second) / std::chrono::milliseconds(1);
  status.age_ms = std::max(status.age_ms, static_cast<uint64_t>(waited_ms) + 1);
  status.current = false;
  const bool is_paused = settings_of(world_.head.table, job::kMove).paused;
  status.trouble = kFilesFollow + std::string(is_paused ? ", but the job move is paused" : "") +
                   (status.trouble.empty() ? "" : "; " + status.trouble);
  return {};
}

Result<SymptomList> VaultJobs::add_to(Rows& rows, ClusterStatus& status) const {
  DFS_VALUE(const auto row, vault_of(rows));
  DFS_VALUE(status.vault, status_of(rows, row));
  DFS_VALUE(const ShapesRow shapes, shapes_of(rows));
  SymptomList found = ailments_of(status.vault, status.heads.leader);
  if (status.vault.role == kVaultWriter && status.vault.doubt.empty() &&
      world_.head.cluster.level() >= kSafeDefaultsLevel) {
    DFS_VALUE(status.vault.doubt, doubt_about_kit(rows, world_.head.settings.vault.secret));
    if (!status.vault.doubt.empty()) found.push_back({Ailment::kit_outdated, status.vault.doubt});
  }
  const auto warn = [&found](Ailment ailment, std::string text) {
    found.push_back({ailment, std::move(text), ToldAs::warning});
  };
  // A snapshot may name such an object for a year. The health must tell of new troubles meanwhile.
  if (status.vault.lost_objects > 0) {
    warn(Ailment::vault_damaged, "the restore could not bring " +
                                     counted_text(status.vault.lost_objects, "object") +
                                     " back; dfsctl vault check names the files");
  }
  const bool is_drill = row && row->role == VaultRole::rehearsal;
  if (is_drill) {
    warn(Ailment::vault_restoring,
         "this cluster is a rehearsal; nothing saves what is written here");
    return found;
  }
  for (const WantedShape& wanted : shapes.wanted) {
    warn(Ailment::vault_restoring, shape_text(world_.head.cluster, wanted));
  }
  if (row && row->away.objects > 0) {
    warn(Ailment::vault_restoring,
         amount(row->away.bytes) +
             " are still on their way from the vault; see dfsctl vault status");
  }
  if (status.vault.lost_points > 0) {
    warn(Ailment::vault_damaged, "the vault has lost " +
                                     counted_text(status.vault.lost_points, "point") +
                                     "; dfsctl vault points lists those that remain");
  }
  if (row && row->beyond_repair > 0) {
    warn(Ailment::vault_damaged, "the last check of the vault has found " +
                                     counted_text(row->beyond_repair, "bad key") +
                                     " that the cluster cannot send again; see dfsctl vault check");
  }
  if (status.vault.away_objects > 0 && !fetcher_.trouble().empty()) {
    found.push_back({Ailment::vault_fetch_fails,
                     "some content does not come from the vault: " + fetcher_.trouble()});
  }
  return found;
}

}  // namespace dfs
