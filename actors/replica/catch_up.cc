#include "actors/replica/catch_up.h"

#include <algorithm>
#include <memory>

namespace dfs {

namespace {

constexpr Duration kStandsStill = std::chrono::seconds(60);  // then nothing is kept for it
constexpr LogIndex kLacksLittle = 1000;

}  // namespace

void CatchUp::start_fetches() {
  for (const raft::Fetch& fetch : seat_.core().take_fetches()) {
    auto read = std::make_shared<Result<LogEntries>>(LogEntries());
    tools_.log.run(
        [read, fetch](LogStore& store) {
          if (fetch.from < store.first() || fetch.from > store.last()) return;
          *read = store.read(fetch.from, fetch.bytes_max);
        },
        [this, read, fetch] {
          if (!seat_.running()) return tools_.loop.close_when_idle();
          if (!*read) return tools_.loop.fail(read->error());
          seat_.core().fetched(seat_.now(), fetch.member, fetch.from, **read);
          tools_.loop.pump();
        });
  }
}

void CatchUp::offer_snapshots() {
  for (const MemberId member : seat_.core().take_snapshots()) {
    // A snapshot keeps the files of removed rows on the disk, so none waits for an absent member.
    if (seat_.leaving() || installation_.fetch || health_.damaged() || !seat_.in_contact(member)) {
      continue;
    }
    const raft::Progress& progress = seat_.core().progress().at(member);
    // A member that gives up its log must get back each commit that has counted on it.
    const LogIndex had = progress.differs ? progress.needs : progress.applied;
    const LogIndex least =
        std::max(seat_.core().log().first() - 1, progress.room.damaged.empty() ? 0 : had);
    if (least > applied_.index()) continue;
    const SnapshotSource::Snapshot* snapshot = source_.offer(least);
    if (snapshot == nullptr) {
      // Offered with a later heartbeat.
      source_.make(applied_.index());
      continue;
    }
    const auto then = applied_.members_after(snapshot->at.index);
    if (!then) continue;
    if (progress.flow == raft::Flow::snapshot) begin(member, snapshot->at.index);
    InstallSnapshot offer = seat_.core().offer_to(member);
    offer.index = snapshot->at.index;
    offer.index_term = snapshot->at.term;
    offer.time_ms = snapshot->at.time_ms;
    offer.members = *then;
    offer.snapshot = snapshot->id;
    offer.files = snapshot->offered;
    tools_.peers.send(offer, seat_.core().members());
  }
}

void CatchUp::begin(MemberId member, LogIndex after) {
  const auto known = behind_.find(member);
  if (known != behind_.end() && known->second.has + 1 >= seat_.core().log().first()) return;
  behind_[member] = {after, seat_.now()};
}

bool CatchUp::follow() {
  bool ended = false;
  for (auto each = behind_.begin(); each != behind_.end();) {
    const auto progress = seat_.core().progress().find(each->first);
    const bool known = progress != seat_.core().progress().end();
    const bool fetches = known && progress->second.flow == raft::Flow::snapshot;
    if (!known ||
        (!fetches && progress->second.match + kLacksLittle >= seat_.core().log().last())) {
      each = behind_.erase(each);
      ended = true;
      continue;
    }
    Behind& its = each->second;
    if (fetches) its.moved = std::max(its.moved, source_.read_at().time_since_epoch());
    if (progress->second.match > its.has) its = {progress->second.match, seat_.now()};
    ++each;
  }
  return ended;
}

LogIndex CatchUp::log_needed_from() const {
  LogIndex needed = UINT64_MAX;
  for (const auto& [member, its] : behind_) {
    if (seat_.now() - its.moved < kStandsStill) needed = std::min(needed, its.has + 1);
  }
  return needed;
}

}  // namespace dfs
