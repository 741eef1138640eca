#include "actors/monitor/history/schedules.h"

#include <algorithm>
#include <cstdio>
#include <ctime>

#include "actors/monitor/history/periods.h"
#include "actors/monitor/history/snapshots.h"
#include "actors/monitor/tree/anchors.h"
#include "actors/monitor/tree/tree.h"
#include "messages/fair_share.h"
#include "messages/feature_levels.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr std::string_view kScheduleRows = "snapshot-schedule";
constexpr size_t kSchedulesPage = 50;  // each may have a long path, also in its trouble

// The path is in the key.
struct ScheduleRow {
  static constexpr bool kVersioned = false;
  LogIndex id = 0;  // the entry that began it
  std::vector<uint32_t> counts = {};
  // Who has set it.
  std::string by = {};
  uint32_t uid = 0;
  uint32_t gid = 0;
  std::vector<uint32_t> groups = {};
  bool admin = false;
  int64_t last_ms = 0;
  bool has_surplus = false;         // one command could not delete all that it keeps no longer
  std::vector<Anchor> anchor = {};  // one, from feature level 12 on
  DFS_FIELDS(id, counts, by, uid, gid, groups, admin, last_ms, has_surplus, anchor)

  KeptPeriods keep() const {
    KeptPeriods::Counts all = {};
    std::copy_n(counts.begin(), std::min(counts.size(), all.size()), all.begin());
    return KeptPeriods::of(all);
  }
  Requester setter() const { return {by, uid, gid, groups, admin, {}}; }
  bool is_due(int64_t now_ms) const {
    return last_ms == 0 || has_new_period(keep(), last_ms, now_ms);
  }
};
using PathSchedules = std::vector<std::pair<std::string, ScheduleRow>>;

std::string schedule_key(const std::string& path) {
  return std::string(kScheduleRows) + path;
}

Result<PathSchedules> schedules_after(Rows& rows, const std::string& path, size_t limit) {
  PathSchedules found;
  Result<void> read;
  const std::string from = schedule_key(path) + '\0';
  DFS_CHECK(rows.scan(from, after_prefix(kScheduleRows), [&](auto key, auto value) {
    Result<ScheduleRow> row = decode<ScheduleRow>(value);
    if (!row) read = row.error();
    if (row) found.emplace_back(key.substr(kScheduleRows.size()), std::move(*row));
    return read.ok() && found.size() < limit;
  }));
  DFS_CHECK(read);
  return found;
}

Result<void> check_room_for_schedule(VersionedRows& rows) {
  const Requester& who = rows.requester();
  DFS_VALUE(const PathSchedules all, schedules_after(rows, "", kSchedulesMax));
  const auto own = static_cast<size_t>(
      std::ranges::count_if(all, [&](const auto& each) { return each.second.uid == who.uid; }));
  if (has_fair_share(who.admin ? 0 : own, all.size(), kSchedulesMax)) return {};
  return Error{Code::too_large,
               "the cluster has " + std::to_string(all.size()) + " of " +
                   std::to_string(kSchedulesMax) + " schedules, and this user has " +
                   std::to_string(own) + "; use one schedule for a directory above several",
               {{"limit", std::to_string(kSchedulesMax)}}};
}

Result<void> check_may_change_schedule(const Requester& who, const ScheduleRow& row,
                                       const std::string& path) {
  if (who.admin || (who.uid == row.uid && !row.admin)) return {};
  const std::string why =
      row.by + " has set this schedule; ask them or an administrator to change it";
  return because(reason::kRights, error_at(Code::denied, why, path));
}

// The ending keeps apart the snapshots of one minute, as the console's random ending does.
std::string scheduled_name(const VersionedRows& rows) {
  const std::time_t seconds = rows.time_ms() / 1000;
  std::tm parts{};
  gmtime_r(&seconds, &parts);
  std::array<char, 64> text{};
  const size_t size = std::strftime(text.data(), text.size(), "auto-%Y-%m-%d-%H%MZ", &parts);
  std::snprintf(&text[size], text.size() - size, "~%08x", static_cast<uint32_t>(rows.index()));
  return text.data();
}

// Those that the schedule keeps no longer, the oldest first. `adds`: this command makes one more.
Result<std::vector<Snapshot>> surplus_of(VersionedRows& rows, const std::string& path,
                                         const ScheduleRow& schedule, bool adds) {
  DFS_VALUE(const std::vector<LogIndex> all, snapshots_of_path(rows, path));
  std::vector<Snapshot> own;
  std::vector<int64_t> times_ms;
  for (const LogIndex index : all) {
    DFS_VALUE(SnapshotRow row, rows.require<SnapshotRow>(keys::snapshot(index)));
    if (row.schedule != schedule.id) continue;
    times_ms.push_back(row.created_ms);
    own.push_back({index, std::move(row)});
  }
  if (adds) times_ms.push_back(rows.time_ms());
  const std::vector<bool> stays = snapshots_that_stay(schedule.keep(), times_ms);
  std::vector<Snapshot> surplus;
  for (size_t i = 0; i < own.size(); ++i) {
    if (!stays[i]) surplus.push_back(std::move(own[i]));
  }
  return surplus;
}

bool is_of_table(const Error& error) {
  return error.code == Code::corrupt || error.code == Code::io_error;
}

// An administrator may set a schedule first, and give the directory to its user then.
Result<bool> has_changed_hands(Rows& rows, const std::string& path, const ScheduleRow& row) {
  if (row.anchor.empty()) return false;
  DFS_VALUE(const std::optional<Occupant> now, occupant_of(rows, path));
  if (!now) return false;
  const Anchor& former = row.anchor.front();
  const bool was_to_give = row.admin && (former.owner == kAdminUid || former.owner == row.uid);
  return !now->is_at(former) || (now->anchor.owner != former.owner && !was_to_give);
}

Result<SnapshotRow> draft_scheduled(Rows& rows, const std::string& path, const ScheduleRow& row) {
  DFS_VALUE(const bool is_of_other, has_changed_hands(rows, path, row));
  if (!is_of_other) return draft_snapshot(rows, path, row.setter());
  return Error{Code::denied,
               shown(path) + " was replaced or has another owner; set its schedule again"};
}

// When the schedule made the oldest snapshot that it still has; INT64_MAX without one.
Result<int64_t> first_snapshot_ms(VersionedRows& rows, const std::string& path, LogIndex id) {
  DFS_VALUE(const std::vector<LogIndex> all, snapshots_of_path(rows, path));
  for (const LogIndex index : all) {
    DFS_VALUE(const SnapshotRow row, rows.require<SnapshotRow>(keys::snapshot(index)));
    if (row.schedule == id) return row.created_ms;
  }
  return int64_t{INT64_MAX};
}

// A directory that is gone, or that belongs to another user now, gets no snapshot.
Result<std::string> trouble_of_schedule(Rows& rows, const std::string& path,
                                        const ScheduleRow& row) {
  const Result<SnapshotRow> draft = draft_scheduled(rows, path, row);
  if (draft) return std::string();
  if (is_of_table(draft.error())) return draft.error();
  return draft.error().text;
}

}  // namespace

Result<SnapshotScheduled> set_snapshot_schedule(VersionedRows& rows,
                                                const SetSnapshotSchedule& request) {
  const Requester& who = rows.requester();
  const std::string key = schedule_key(request.path);
  DFS_CHECK(check_changes(who, request.path));
  if (!request.keep.is_empty()) DFS_CHECK(draft_snapshot(rows, request.path, who));
  DFS_VALUE(auto known, rows.get<ScheduleRow>(key));
  if (known && !request.keep.is_empty()) {
    // The schedule of a successor is a new one. It deletes no snapshot of the former directory.
    DFS_VALUE(const bool is_of_other, has_changed_hands(rows, request.path, *known));
    if (is_of_other) known.reset();
  }
  if (known) DFS_CHECK(check_may_change_schedule(who, *known, request.path));
  if (request.keep.is_empty()) {
    if (!known) return error_at(Code::not_found, "there is no schedule of", request.path);
    rows.erase<ScheduleRow>(key);
    rows.note("snapshot-schedule-removed", {{"path", request.path}});
    return SnapshotScheduled{rows.receipt()};
  }
  if (!known) DFS_CHECK(check_room_for_schedule(rows));
  const KeptPeriods::Counts counts = request.keep.counts();
  std::vector<Anchor> anchor;
  if (rows.level() >= kFencingLevel) {
    DFS_VALUE(const std::optional<Occupant> now, occupant_of(rows, request.path));
    if (now) anchor.push_back(now->anchor);
  }
  rows.put(key, ScheduleRow{known ? known->id : rows.index(),
                            {counts.begin(), counts.end()},
                            who.user,
                            who.uid,
                            who.gid,
                            who.groups,
                            who.admin,
                            known ? known->last_ms : 0,
                            false,
                            std::move(anchor)});
  rows.note("snapshot-schedule-set", {{"path", request.path}, {"keep", request.keep.text()}});
  return SnapshotScheduled{rows.receipt()};
}

Result<void> anchor_stored_schedules(VersionedRows& rows) {
  DFS_VALUE(PathSchedules all, schedules_after(rows, "", SIZE_MAX));
  for (auto& [path, row] : all) {
    if (!row.anchor.empty()) continue;
    DFS_VALUE(const std::optional<Occupant> now, occupant_of(rows, path));
    DFS_VALUE(const int64_t since_ms, first_snapshot_ms(rows, path, row.id));
    row.anchor.push_back(now && !now->is_of_successor(row.uid, since_ms) ? now->anchor : Anchor());
    rows.put(schedule_key(path), row);
  }
  return {};
}

// A schedule deletes only after it has made a snapshot. One that deletes needs no more room.
Result<Pruned> follow_schedule(VersionedRows& rows, const FollowSchedule& command) {
  const std::string key = schedule_key(command.path);
  DFS_VALUE(auto schedule, rows.get<ScheduleRow>(key));
  const bool adds = schedule && schedule->is_due(rows.time_ms());
  if (!schedule || (!adds && !schedule->has_surplus)) return Pruned{};
  rows.act_as(schedule->setter());
  DFS_VALUE(std::vector<Snapshot> surplus, surplus_of(rows, command.path, *schedule, adds));
  if (adds) {
    DFS_VALUE(SnapshotRow row, draft_scheduled(rows, command.path, *schedule));
    if (surplus.empty()) DFS_CHECK(check_room_for_snapshot(rows));
    row.name = scheduled_name(rows);
    row.schedule = schedule->id;
    DFS_CHECK(add_snapshot(rows, std::move(row)));
    schedule->last_ms = rows.time_ms();
  }
  schedule->has_surplus = surplus.size() > command.limit;
  if (schedule->has_surplus) surplus.resize(command.limit);
  for (Snapshot& each : surplus) drop_snapshot(rows, std::move(each));
  rows.put(key, *schedule);
  return Pruned{static_cast<uint32_t>(surplus.size()), schedule->has_surplus};
}

Result<SnapshotScheduleList> list_snapshot_schedules(Rows& rows,
                                                     const ListSnapshotSchedules& request,
                                                     const Requester& who) {
  DFS_VALUE(const PathSchedules page, schedules_after(rows, request.after, SIZE_MAX));
  SnapshotScheduleList list;
  for (const auto& [path, row] : page) {
    if (list.schedules.size() == kSchedulesPage) {
      list.next = list.schedules.back().path;
      break;
    }
    if (!check_within(who, path)) continue;
    const Result<Found> found = find(rows, path, who);
    if (!found && is_of_table(found.error())) return found.error();
    const bool is_own = who.admin || who.uid == row.uid;
    if (!is_own && !(found && may(who, found->inode, kMayRead))) continue;
    DFS_VALUE(std::string trouble, trouble_of_schedule(rows, path, row));
    list.schedules.push_back({path, row.keep(), row.by, row.last_ms, std::move(trouble)});
  }
  return list;
}

Result<DueSchedules> due_schedules(Rows& rows, const std::string& after, int64_t now_ms) {
  DFS_VALUE(const PathSchedules page, schedules_after(rows, after, kSchedulesPage));
  DueSchedules due;
  for (const auto& [path, row] : page) {
    if (!row.has_surplus && !row.is_due(now_ms)) continue;
    DFS_VALUE(const std::string trouble, trouble_of_schedule(rows, path, row));
    if (trouble.empty()) due.paths.push_back(path);
  }
  if (page.size() == kSchedulesPage) due.next = page.back().first;
  return due;
}

}  // namespace dfs
