// Which entries the leader keeps for other members, above all for one that gets a snapshot.
#include <algorithm>

#include "actors/replica/replica_state.h"

namespace dfs {

namespace {

// A group that feeds a slow member keeps up to so many times the usual log for it.
constexpr uint64_t kKeptForOthers = 4;
// Likewise for a member that gets a snapshot, where the free space is not known.
constexpr uint64_t kKeptForCatchUp = 256;

constexpr Duration kStandsStill = std::chrono::seconds(60);  // then nothing is kept for it
constexpr LogIndex kLacksLittle = 1000;

}  // namespace

void Replica::State::begin_catch_up(MemberId member, LogIndex after) {
  const auto known = catching_up.find(member);
  if (known != catching_up.end() && known->second.has + 1 >= core->log().first()) return;
  catching_up[member] = {after, now()};
}

void Replica::State::follow_catch_up() {
  for (auto each = catching_up.begin(); each != catching_up.end();) {
    const auto progress = core->progress().find(each->first);
    const bool known = progress != core->progress().end();
    const bool fetches = known && progress->second.flow == raft::Flow::snapshot;
    if (!known || (!fetches && progress->second.match + kLacksLittle >= core->log().last())) {
      each = catching_up.erase(each);
      trim_at = log_kept;
      continue;
    }
    CatchUp& its = each->second;
    if (fetches) its.moved = std::max(its.moved, source.read_at().time_since_epoch());
    if (progress->second.match > its.has) its = {progress->second.match, now()};
    ++each;
  }
}

// By members that are a little behind, now or when the next leader is another; by those who are
// installing a snapshot; by those who read it at this moment. But not beyond all bounds.
LogIndex Replica::State::log_needed_from() const {
  const LogIndex last = core->log().last();
  const uint64_t entries = last + 1 - core->log().first();
  const uint64_t bytes = log.facts().bytes;
  LogIndex needed = last + 1;
  if (bytes > 0) {
    const double share = static_cast<double>(log_kept) / 2 / static_cast<double>(bytes);
    needed -= std::min(entries, static_cast<uint64_t>(static_cast<double>(entries) * share));
  }
  // A large table takes long. Without the entries of that time the member would begin again.
  const uint64_t most =
      space.total_bytes != 0 ? room_with_log() / 2 : settings.log_bytes_kept * kKeptForCatchUp;
  for (const auto& [member, its] : catching_up) {
    if (bytes <= most && now() - its.moved < kStandsStill) needed = std::min(needed, its.has + 1);
  }
  if (bytes > log_kept * kKeptForOthers) return needed;
  if (const auto after = source.needs_log_after(); after) needed = std::min(needed, *after + 1);
  if (lent.log_after) needed = std::min(needed, *lent.log_after + 1);
  for (const auto& [member, progress] : core->progress()) {
    if (in_contact(member)) needed = std::min(needed, progress.match + 1);
  }
  return needed;
}

}  // namespace dfs
