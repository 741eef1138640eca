// What a replica does about disks that are full: its own, and those of the others.
#include <algorithm>

#include "actors/replica/replica_state.h"

namespace dfs {

namespace {

constexpr Duration kLookAgain = std::chrono::seconds(1);
constexpr Duration kFreeAgain = std::chrono::seconds(4);
constexpr uint64_t kLeastShare = 16;  // of a small disk

// What a cluster does of its own accord, and what makes room: short entries, which the log has
// space for when the disk has none.
bool goes_on_without_room(const Command& command) {
  constexpr Type kForgetHistory{252};
  return command.client.empty() || command.type >= Type::CreateCluster ||
         command.type == kForgetHistory || command.type == Type::Remove ||
         command.type == Type::DeleteKey || command.type == Type::AbortUpload ||
         command.type == Type::DeleteSnapshot || command.type == Type::RemoveName ||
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
  auto found = std::make_shared<Result<DiskSpace>>(DiskSpace());
  const bool frees = !room().full.empty() && now() >= free_again;
  if (frees) free_again = now() + kFreeAgain;
  jobs.run(
      [found, frees, &disk = disk, path = settings.directory] {
        if (frees) disk.free_removed(path);
        *found = disk.space(path);
      },
      guarded([found](State& state) {
        if (!state.running()) return state.close_when_idle();
        if (*found) state.looked_at_space(**found);
        state.jobs.after(kLookAgain, state.guarded([](State& s) { s.look_at_space(); }));
      }));
}

void Replica::State::looked_at_space(const DiskSpace& found) {
  const uint64_t least = std::min(settings.room_bytes, found.total_bytes / kLeastShare);
  // A little more room than was missing, so that it does not go to and fro.
  const uint64_t wanted = least + (tight ? least / 4 : 0);
  const bool was_tight = std::exchange(tight, found.free_bytes < wanted);
  space = found;
  if (tight != was_tight) {
    bus.log(tight ? Level::error : Level::info,
            tight ? "the disk has no room for changes" : "the disk has room again",
            {{"directory", settings.directory}, {"free_bytes", found.free_bytes}});
  }
  tell_room();
  if (!tight && !log.facts().has_spare) {
    log.run([](LogStore& store) { store.keep_spare(); }, [] {});
  }
  trim();
}

void Replica::State::tell_room() {
  core->tell_room(room());
}

raft::Room Replica::State::room() const {
  return {space.total_bytes, space.free_bytes,
          tight || full || table_full ? settings.directory : std::string()};
}

// Why a command cannot be taken: a majority has no room for it, or this member's log and table have
// none for anything.
Result<void> Replica::State::room_for(const Command& command) const {
  const bool stuck = full || (table_full && flush_wanted);
  if (!stuck && goes_on_without_room(command)) return {};
  std::map<MemberId, raft::Room> lacking;
  for (const Member& member : core->members().members) {
    const auto other = core->progress().find(member.id);
    raft::Room its = other != core->progress().end() ? other->second.room : raft::Room();
    if (member.id == self.member) its = room();
    if (!its.full.empty()) lacking.emplace(member.id, std::move(its));
  }
  if (!stuck && core->quorum().won([&](MemberId id) { return !lacking.contains(id); })) return {};
  std::string heads;
  std::string directories;
  for (const auto& [head, its] : lacking) {
    heads += (heads.empty() ? "" : ", ") + disk_text(head, its);
    directories += (directories.empty() ? "" : ",") + its.full;
  }
  const char* const way_out = stuck ? "; free space there" : "; free space there, or remove files";
  return Error{Code::no_space,
               "the heads have no space for changes: " + heads + way_out,
               {{"reason", "heads_full"}, {"directories", directories}},
               200};
}

}  // namespace dfs
