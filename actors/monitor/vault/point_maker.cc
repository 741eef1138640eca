#include "actors/monitor/vault/point_maker.h"

#include "actors/monitor/jobs/proposal.h"
#include "actors/monitor/rows/tally_rows.h"
#include "actors/monitor/vault/doubts.h"
#include "messages/feature_levels.h"

namespace dfs {

namespace {
constexpr Duration kClaimTrusted = std::chrono::seconds(10);
constexpr Duration kIdleLookAtBucket = std::chrono::minutes(15);
}  // namespace

// After a failure the next pass chooses a later entry. So nothing is held for a bucket that is
// away.
Task<Result<JobStep>> PointMaker::step(OpenVault open, JobGate* gate) {
  const Result<bool> more = DFS_AWAIT(advance(&open, gate));
  if (more) co_return JobStep{*more};
  pass_.reset();
  if (more.code() == Code::expired) co_return JobStep{true};
  trouble_ = more.error().text;
  if (!failing_since_) failing_since_ = head_.bus.now();
  co_return more.error();
}

// Returns whether the next step follows at once.
Task<Result<bool>> PointMaker::advance(const OpenVault* open, JobGate* gate) {
  const VaultRow& row = open->row;
  if (pass_ && (pass_->token != open->settings.token || pass_->name.index < row.revised)) {
    pass_.reset();
  }
  if (!row.stamps && head_.cluster.level() >= kFencingLevel) {
    const BeginStamps begin{open->settings.token};
    DFS_AWAIT_OK(apply_command(head_, begin));
    co_return true;
  }
  if (!world_.connection.has_claim(row)) {
    DFS_AWAIT_OK(world_.connection.claim(*open));
    co_return true;
  }
  DFS_CO_VALUE(const bool lacks_tallies, must_build_tallies());
  if (lacks_tallies) {
    DFS_AWAIT_OK(apply_command(head_, BuildTallies()));
    co_return true;
  }
  if (row.walk_from != 0) {
    Rows rows(head_.table);
    DFS_CO_VALUE(const auto totals, complete_totals(rows));
    if (!totals) co_return false;
    const WalkForVault walk{open->settings.token};
    DFS_AWAIT_OK(apply_command(head_, walk));
    co_return true;
  }
  if (!pass_ && row.must_check) co_return false;
  if (!pass_ && !is_due(*open)) {
    DFS_AWAIT_OK(look_at_bucket(open));
    co_return false;
  }
  if (!pass_) co_return DFS_AWAIT(begin_pass(open, gate));
  DFS_AWAIT_OK(confirm_claim(open));
  if (pass_->objects.has_ended) {
    DFS_AWAIT_OK(write_point(open));
    co_return false;
  }
  DFS_AWAIT_VALUE(const uint64_t bytes, world_.objects.send_some(open, &pass_->objects, gate));
  // The runner forgets a failure only at the end of a pass, and this one may take weeks.
  const bool has_recovered = bytes > 0 && pass_->objects.unreadable == 0 && !trouble_.empty();
  if (has_recovered) trouble_.clear();
  co_return !has_recovered;
}

bool PointMaker::is_due(const OpenVault& open) const {
  const VaultPoint& last = open.row.point;
  if (last.writer != open.row.writer || is_ahead(last.time_ms, head_.replica.time_ms()))
    return true;
  const int64_t since_ms = head_.replica.time_ms() - last.time_ms;
  if (since_ms >= 0 && static_cast<uint64_t>(since_ms) < open.settings.every_ms) return false;
  return last.index < open.row.revised || open.row.unreadable > 0 ||
         world_.lag.has_change_after(last.index);
}

// The queue follows from the tallies. A pause of the job that builds them must not stop the points.
Result<bool> PointMaker::must_build_tallies() const {
  if (!settings_of(head_.table, job::kIndex).paused) return false;
  Rows rows(head_.table);
  DFS_VALUE(const auto totals, complete_totals(rows));
  return !totals || totals->has_late_indexes;
}

// Whether the queue has each object that the present table needs, and that the vault lacks.
Result<bool> PointMaker::knows_all_needs() const {
  Rows rows(head_.table);
  DFS_VALUE(const VaultRow row, require_vault(rows));
  DFS_VALUE(const auto totals, complete_totals(rows));
  return row.walk_from == 0 && totals && !totals->has_late_indexes;
}

Task<Result<void>> PointMaker::look_at_bucket(const OpenVault* open) {
  const Duration pause =
      std::min<Duration>(kIdleLookAtBucket, std::chrono::milliseconds(open->settings.patience_ms));
  if (!failing_since_ && confirmed_at_ && head_.bus.now() - *confirmed_at_ < pause)
    co_return Result<void>();
  DFS_AWAIT_OK(confirm_claim(open));
  if (std::exchange(failing_since_, std::nullopt)) trouble_.clear();
  co_return Result<void>();
}

Task<Result<void>> PointMaker::confirm_claim(const OpenVault* open) {
  const Duration trusted =
      std::min<Duration>(kClaimTrusted, std::chrono::milliseconds(open->settings.every_ms / 2));
  const Instant now = head_.bus.now();
  if (pass_ && confirmed_at_ && now - *confirmed_at_ < trusted) co_return Result<void>();
  DFS_AWAIT_OK(world_.connection.confirm_claim(*open, !pass_));
  confirmed_at_ = now;
  co_return Result<void>();
}

Task<Result<bool>> PointMaker::begin_pass(const OpenVault* open, JobGate* gate) {
  DFS_CO_VALUE(const bool may_begin, knows_all_needs());
  if (!may_begin) co_return false;
  DFS_AWAIT_OK(confirm_claim(open));
  DFS_AWAIT_VALUE(const auto base, world_.table.make_base_if_due(open->settings.cluster));
  DFS_CO_VALUE(const bool may_choose, knows_all_needs());
  if (!may_choose) co_return false;
  const Replica& replica = head_.replica;
  const AppliedRow at{replica.applied(), replica.term(), replica.logged_ms(), replica.state_hash()};
  pass_ = Pass{open->settings.token,
               {open->row.writer, at.index, replica.time_ms()},
               {head_.cluster.incarnation(), at, {}, head_.settings.head_keys},
               {at.index},
               head_.bus.now() + std::chrono::milliseconds(open->settings.patience_ms)};
  pass_->point.keys.sealing_ring.clear();  // it may have the next key, and a thief the present one
  pass_->point.release = head_.settings.vault.release;
  pass_->point.origin = open->proof.origin;
  for (const Member& each : replica.members().members) pass_->point.brokers.push_back(each.broker);
  DFS_AWAIT_VALUE(pass_->point.chain, world_.table.send(open, base, at.index, gate));
  co_return true;
}

// One object that is lost for good must not end all backups.
Task<Result<void>> PointMaker::write_point(const OpenVault* open) {
  const ObjectSender::Pass& objects = pass_->objects;
  const Instant now = head_.bus.now();
  if (objects.unreadable <= open->row.unreadable) {
    unreadable_since_.reset();
  } else {
    if (!unreadable_since_) unreadable_since_ = now;
    if (now - *unreadable_since_ < head_.settings.vault.unreadable_patience) {
      co_return Error{Code::unavailable, objects.trouble};
    }
  }
  pass_->point.unreadable = objects.unreadable;
  const PlanPoint plan{open->settings.token, pass_->name, pass_->point.at.hash};
  if (open->row.stamps) DFS_AWAIT_OK(apply_command(head_, plan));
  const auto put = [name = vault::point_name(pass_->name), bytes = encode(pass_->point)](
                       vault::Store& store) { return store.put(name, {bytes}); };
  DFS_AWAIT_VALUE(const uint64_t stored, open->call(put));
  const NotePoint written{open->settings.token, pass_->name, objects.unreadable, stored};
  DFS_AWAIT_OK(apply_command(head_, written));
  trouble_ = objects.trouble;
  failing_since_.reset();
  unreadable_since_.reset();
  pass_.reset();
  co_return Result<void>();
}

bool PointMaker::holds(ObjectId id) const {
  if (!pass_ || head_.bus.now() >= pass_->holds_until) return false;
  const auto row = Rows(head_.table).get<SavedRow>(keys::saved(id));
  return row && *row && (*row)->is_due_at(pass_->name.index);
}

}  // namespace dfs
