// A member whose table is damaged gets the table of the leader (README.md, "A damaged table"). It
// keeps its log and its votes, so the group loses no promise.
#include <algorithm>

#include "actors/replica/replica_state.h"

namespace dfs {

namespace {

// A follower applies nothing for so long after it found damage or got an offer. The leader's
// snapshot must not be older than the table that it replaces.
constexpr Duration kOfferPatience = std::chrono::seconds(30);
constexpr Duration kHandOverAgain = std::chrono::seconds(2);

}  // namespace

void Replica::State::notice_damage() {
  if (installing) return;
  if (damage.empty()) {
    if (const std::optional<Error> found = table.damage()) found_damage(*found);
  }
  // The core hands over only to a member that is well. Any is better than one that cannot apply.
  if (!stalled || !running() || !core->established() || core->transferring()) return;
  if (now() < hand_over_after) return;
  hand_over_after = now() + kHandOverAgain;
  (void)core->transfer(now(), 0);
}

void Replica::State::found_damage(const Error& why) {
  if (!damage.empty()) return;
  damage = why.text.substr(0, why.text.find("; "));  // its advice is for a member that is alone
  applies_after = now() + kOfferPatience;
  bus.log(Level::error, "the table is damaged", {{"why", damage}, {"applied", applied.index}});
  tell_room();
  if (watcher.damaged) watcher.damaged(damage);
}

// The table could not apply an entry, or could not be flushed.
void Replica::State::table_failed(const Error& why) {
  const bool rotted = why.code == Code::corrupt || table.damage();
  if (!rotted || !others_vote()) return fail(why);
  const auto alive = shared_from_this();
  stalled = true;
  core->applied(applied.index);
  found_damage(why);
  if (running() && leading_term != 0) lose_leadership();
}

bool Replica::State::applies() const {
  if (damage.empty()) return true;
  if (stalled || fetch) return false;
  return core->role() == raft::Role::leader || now() >= applies_after;
}

bool Replica::State::has_stand_in() const {
  if (core->role() != raft::Role::leader) return others_vote();
  return std::any_of(core->progress().begin(), core->progress().end(), [&](const auto& other) {
    return core->quorum().contains(other.first) && in_contact(other.first) &&
           other.second.room.damaged.empty();
  });
}

// The core has seen the offer. It asks for an installation only if the log lacks that entry.
void Replica::State::consider_table(InstallSnapshot offer) {
  if (offer.to != self.member || offer.term != core->term()) return;
  applies_after = now() + kOfferPatience;
  if (fetch || installing || now() < install_after || !closed.empty()) return;
  if (offer.index < applied.index || offer.index > core->commit()) return;
  if (core->log().term_at(offer.index) != offer.index_term) return;
  mending = true;
  start_fetch(std::move(offer));
}

// The log has the snapshot's entry, so a crash leaves a table that fits it, the old or the new.
void Replica::State::mend() {
  if (flushing || reading_log || source.making() || lent.making > 0) return;
  if (applied.index > fetch->offer().index) {
    return give_up_install({Code::conflict, "the table has more than the snapshot"});
  }
  installing = true;
  auto outcome = std::make_shared<Result<void>>();
  jobs.run([outcome, &disk = disk, &table = table,
            directory = fetch->directory()] { *outcome = table.restore(disk, directory); },
           guarded([outcome](State& state) {
             const Code code = outcome->code();
             const bool intact = code == Code::corrupt || code == Code::no_space;
             if (state.running() && !intact) return state.installed(*outcome);
             state.installing = false;
             if (!state.running()) return state.close_when_idle();
             state.give_up_install(outcome->error());
           }));
}

// A snapshot did not fit beside the table. That table is damaged or outdated, and the leader has a
// better one. So it goes, if the snapshot fits then.
void Replica::State::make_room_for(uint64_t snapshot_bytes) {
  const uint64_t needed = snapshot_bytes + least_room();
  const bool helps = space.free_bytes < needed && space.free_bytes + table_use.disk_bytes >= needed;
  if (!helps || !members_copied || !others_vote() || core->role() != raft::Role::follower) return;
  if (flushing || reading_log || source.making() || lent.making > 0) return;
  table_failed({Code::corrupt, "the table was removed to make room for the table of the leader"});
  if (!running()) return;
  installing = true;
  table_use = TableUse();
  auto outcome = std::make_shared<Result<void>>();
  jobs.run([outcome, &disk = disk, &table = table] { *outcome = table.discard(disk); },
           guarded([outcome](State& state) {
             state.installing = false;
             if (!state.running()) return state.close_when_idle();
             if (!*outcome) return state.fail(outcome->error());
             state.pump();
           }));
}

// In the queue of the log: so the copy is written before the log forgets the entry.
void Replica::State::copy_members() {
  if (!settings.starts_without_table || members.members.empty()) return;
  members_copied = true;
  auto outcome = std::make_shared<Result<void>>();
  log.run([outcome, &disk = disk, directory = settings.directory,
           copy = MembersCopy{applied.index, members}](
              LogStore&) { *outcome = write_members_copy(disk, directory, copy); },
          guarded([outcome](State& state) {
            if (!*outcome) state.members_copied = false;
            state.running() ? state.pump() : state.close_when_idle();
          }));
}

// At a start with a table that cannot be read. Returns false if no other member can help.
bool Replica::State::go_on_without_table(const LogStore& store,
                                         const std::optional<MembersCopy>& copy) {
  if (!copy || copy->index > store.last()) return false;
  const std::vector<Member>& all = copy->members.members;
  const auto can_help = [&](const Member& member) {
    return member.id != self.member && member.standing != Standing::learner;
  };
  if (std::none_of(all.begin(), all.end(), can_help)) return false;
  const raft::Log entries(store.base(), store.base_term(), store.terms(), store.last());
  applied = AppliedRow();
  applied.index = std::max(copy->index, store.base());
  applied.term = entries.term_at(applied.index).value_or(0);
  members = copy->members;
  members_log = {{applied.index, members}};
  flushed_to = applied.index;
  return true;
}

}  // namespace dfs
