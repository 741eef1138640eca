// What a replica does about disks that are full: its own, and those of the others.
#include <algorithm>

#include "actors/replica/replica_state.h"
#include "actors/replica/reserve.h"
#include "messages/reasons.h"

namespace dfs {

namespace {

constexpr Duration kLookAgain = std::chrono::seconds(1);
constexpr Duration kFreeAgain = std::chrono::seconds(4);
constexpr uint64_t kLeastShare = 16;                     // of a small disk
constexpr uint64_t kReserveShare = 8;                    // likewise
constexpr uint64_t kNeedsNoReserve = uint64_t{8} << 30;  // of free space
constexpr Duration kReserveHelps = std::chrono::seconds(10);
constexpr Duration kLogGivesWay = std::chrono::seconds(5);

uint64_t less(uint64_t bytes, uint64_t taken) {
  return bytes - std::min(bytes, taken);
}

uint64_t reserve_of(uint64_t wanted, const DiskSpace& space) {
  return std::min(wanted, space.total_bytes / kReserveShare);
}

// Takes or releases the reserve, and looks at the disk. Blocks.
struct SpaceJob {
  std::string directory;
  uint64_t reserve_bytes = 0;  // 0: none is to be taken now
  bool needs_space = false;
  bool frees = false;
  bool has_reserve = false;
  Result<DiskSpace> found = DiskSpace();

  void run(Disk& disk) {
    if (needs_space && std::exchange(has_reserve, false)) release_reserve(disk, directory);
    if (frees) disk.free_removed(directory);
    found = disk.space(directory);
    if (!found || has_reserve || needs_space) return;
    const uint64_t bytes = reserve_of(reserve_bytes, *found);
    const uint64_t free = found->free_bytes;
    if (bytes == 0 || free < bytes || free > kNeedsNoReserve + bytes) return;
    has_reserve = take_reserve(disk, directory, bytes);
    found = disk.space(directory);
  }
};

// As much of JoinChanges as tells whether it makes room.
struct JoinedRemovals {
  bool removes = false;
  DFS_FIELDS(removes)
};

// What a cluster does of its own accord, and what makes room: short entries, which the log has
// space for when the disk has none.
bool goes_on_without_room(const Command& command) {
  constexpr Type kForgetHistory{252};
  if (command.type == Type::JoinChanges) {
    const auto joined = decode<JoinedRemovals>(command.body);
    return joined && joined->removes;
  }
  return command.client.empty() || command.type >= Type::CreateCluster ||
         command.type == kForgetHistory || command.type == Type::Remove ||
         command.type == Type::DeleteKey || command.type == Type::AbortUpload ||
         command.type == Type::DeleteSnapshot || command.type == Type::RemoveName ||
         command.type == Type::ReturnLeases ||
         (command.type >= Type::OpenMount && command.type <= Type::SetFileLock);
}

std::string mib(uint64_t bytes) {
  return std::to_string(bytes >> 20) + " MiB";
}

std::string disk_text(MemberId head, const raft::Room& room) {
  return "head " + std::to_string(head) + " on the disk of " + room.full + " (" +
         mib(room.disk_free_bytes) + " of " + mib(room.disk_bytes) + " free)";
}

}  // namespace

void Replica::State::look_at_space() {
  if (settings.room_bytes == 0 || !running()) return;
  measure_space();
  jobs.after(kLookAgain, guarded([](State& state) { state.look_at_space(); }));
}

void Replica::State::measure_space() {
  if (settings.room_bytes == 0 || !running() || measuring) return;
  measuring = true;
  if (!installing) table_use = table.use();
  SpaceJob job;
  job.directory = settings.directory;
  job.has_reserve = has_reserve;
  job.needs_space = full || table_full || table_use.waits;
  if (job.needs_space && has_reserve) reserve_helps_until = now() + kReserveHelps;
  if (now() >= reserve_helps_until) job.reserve_bytes = settings.reserve_bytes;
  job.frees = !room().full.empty() && now() >= free_again;
  if (job.frees) free_again = now() + kFreeAgain;
  const auto shared = std::make_shared<SpaceJob>(std::move(job));
  jobs.run([shared, &disk = disk] { shared->run(disk); },
           guarded([shared, counted = unmeasured](State& state) {
             state.measuring = false;
             if (!state.running()) return state.close_when_idle();
             state.has_reserve = shared->has_reserve;
             state.unmeasured -= counted;
             if (shared->found) state.looked_at_space(*shared->found);
             state.count_written(0);
           }));
}

void Replica::State::looked_at_space(const DiskSpace& found) {
  space = found;
  const uint64_t least = least_room();
  // A little more room than was missing, so that it does not go to and fro.
  const uint64_t wanted = least + (tight ? least / 4 : 0);
  const bool was_tight = std::exchange(tight, usable_bytes() < wanted);
  if (tight != was_tight) {
    bus.log(tight ? Level::error : Level::info,
            tight ? "the disk has no room for changes" : "the disk has room again",
            {{"directory", settings.directory}, {"free_bytes", found.free_bytes}});
  }
  tell_room();
  // New rows are in the log and in the table at once. When they use up the room, the members flush
  // and cut their logs, and a part of the room comes back.
  if (room_of_majority() != 0 && log.facts().bytes + table_use.unwritten_bytes > least) {
    gives_way_until = now() + kLogGivesWay;
  }
  // Entries that are under way still come on top of it, in the log and in the table.
  unmeasured_max = std::max(least, std::min(less(usable_bytes(), least), room_of_majority())) / 4;
  if (!installing) {
    table.tell_room(found.free_bytes + (has_reserve ? reserve_bytes() : 0), tight);
    if (!members_copied) copy_members();
  }
  if (found.free_bytes >= least && !log.facts().has_spare) {
    log.run([](LogStore& store) { store.keep_spare(); }, [] {});
  }
  fit_log();
  trim();
}

// The log gives way before changes are refused.
void Replica::State::fit_log() {
  const uint64_t fits = std::min(space.total_bytes / kLeastShare, room_with_log() / 4);
  log_kept = std::min(settings.log_bytes_kept, std::max(fits, settings.segment_bytes));
  const uint64_t bytes = log.facts().bytes;
  const bool presses = tight && bytes > log_kept + settings.segment_bytes;
  trim_at =
      presses ? log_kept : std::clamp(trim_at, log_kept, std::max(log_kept, bytes) + log_kept / 2);
}

// Fast writers would fill a small disk between two looks.
void Replica::State::count_written(uint64_t bytes) {
  unmeasured += bytes;
  if (unmeasured > unmeasured_max / 2) measure_space();
}

uint64_t Replica::State::least_room() const {
  return std::min(settings.room_bytes, space.total_bytes / kLeastShare);
}

uint64_t Replica::State::reserve_bytes() const {
  return reserve_of(settings.reserve_bytes, space);
}

// What is free when the reserve is taken and the table has written what it holds in memory.
uint64_t Replica::State::usable_bytes() const {
  return less(space.free_bytes, table_use.unwritten_bytes + (has_reserve ? 0 : reserve_bytes()));
}

// What the table and the log together may still take, if the log were empty.
uint64_t Replica::State::room_with_log() const {
  return less(usable_bytes() + log.facts().bytes, least_room());
}

// Only a leader knows the others. One that has not told is taken to be like this member.
uint64_t Replica::State::room_of_majority() const {
  const uint64_t own = room().room_bytes;
  if (core->role() != raft::Role::leader) return own;
  return core->quorum().reached([&](MemberId id) -> uint64_t {
    const auto other = core->progress().find(id);
    if (other == core->progress().end()) return own;
    const raft::Room& its = other->second.room;
    return !its.full.empty() ? 0 : its.room_bytes != 0 ? its.room_bytes : own;
  });
}

void Replica::State::tell_room() {
  core->tell_room(room());
}

raft::Room Replica::State::room() const {
  raft::Room own{space.total_bytes, space.free_bytes, {}, damage};
  if (space.total_bytes != 0) own.table_bytes = table_use.disk_bytes + table_use.unwritten_bytes;
  if (tight || full || table_full) {
    own.full = settings.directory;
  } else {
    own.room_bytes = std::max(less(usable_bytes(), least_room()),
                              less(room_with_log(), 2 * settings.segment_bytes));
  }
  return own;
}

bool Replica::is_filled_by_rows() const {
  const State& state = *state_;
  return state.running() && state.tight && state.room_of_majority() == 0 &&
         state.table_use.disk_bytes > state.space.total_bytes / 2;
}

uint32_t Replica::reserve_percent() const {
  const State& state = *state_;
  const uint64_t reserve = state.reserve_bytes();
  if (reserve == 0) return 100;
  const uint64_t left = less(state.space.free_bytes + (state.has_reserve ? reserve : 0),
                             state.table_use.unwritten_bytes + state.unmeasured);
  return static_cast<uint32_t>(std::min(left, reserve) * 100 / reserve);
}

// Why a command cannot be taken: a majority has no room for it, or this member's log and table have
// none for anything.
Result<void> Replica::State::room_for(const Command& command) const {
  const bool stuck = full || (table_full && flush_wanted);
  if (goes_on_without_room(command)) {
    if (!stuck) return {};
    if (has_reserve || now() < reserve_helps_until) {
      return Error{Code::busy, "this head makes room on its disk; ask again shortly", {}, 100};
    }
  }
  std::map<MemberId, raft::Room> lacking;
  for (const Member& member : core->members().members) {
    const auto other = core->progress().find(member.id);
    raft::Room its = other != core->progress().end() ? other->second.room : raft::Room();
    if (member.id == self.member) its = room();
    if (!its.full.empty()) lacking.emplace(member.id, std::move(its));
  }
  if (!stuck && core->quorum().won([&](MemberId id) { return !lacking.contains(id); })) {
    const uint64_t unsaved = core->log().unstable_bytes();
    if (unsaved <= unmeasured_max && unmeasured <= unmeasured_max) return {};
    return Error{Code::busy, "the disk of this head is nearly full; ask again shortly", {}, 20};
  }
  if (!stuck && now() < gives_way_until) {
    return Error{Code::busy, "the heads shorten their logs; ask again shortly", {}, 100};
  }
  std::string heads;
  std::string directories;
  for (const auto& [head, its] : lacking) {
    heads += (heads.empty() ? "" : ", ") + disk_text(head, its);
    directories += (directories.empty() ? "" : ",") + its.full;
  }
  const char* const way_out = stuck ? "; free space there" : "; free space there, or remove files";
  return Error{Code::no_space,
               "the heads have no space for changes: " + heads + way_out,
               {{"reason", reason::kHeadsFull}, {"directories", directories}},
               200};
}

}  // namespace dfs
