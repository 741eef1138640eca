#include "actors/replica/vote_guard.h"

#include <algorithm>

namespace dfs {

namespace {

// The voter with the best log may be unable to win. It has this time to try.
constexpr Duration kBestLogGoesFirst = std::chrono::seconds(5);
constexpr Duration kComplainOfLack = std::chrono::seconds(30);

raft::EntryId entry_at(const raft::Raft& core, LogIndex index) {
  return {core.log().term_at(index).value_or(0), index};
}

}  // namespace

void VoteGuard::begin() {
  if (seat_.core().level() < kFencingLevel || !seat_.others_vote()) return;
  number_ = tools_.bus.random() | 1;
  waits_until_ = seat_.now() + 2 * tools_.settings.election_max;
  complain_at_ = seat_.now() + kComplainOfLack;
  ask();
}

void VoteGuard::ask() {
  if (!seat_.running()) return;
  set_limits();
  if (!limits_.waits && has_caught_up()) {
    number_ = 0;
    limits_.longest = {};
    return seat_.core().limit_votes(seat_.now(), limits_);
  }
  const ChangeMembers& members = seat_.core().members();
  const AskLogPosition question{seat_.group(), seat_.id(), number_};
  for (const Member& member : members.members) {
    if (member.id != seat_.id()) tools_.peers.send(member.id, envelope_of(question), members);
  }
  complain();
  tools_.jobs.after(tools_.settings.heartbeat, [this] { ask(); });
}

bool VoteGuard::has_caught_up() const {
  const raft::Raft& core = seat_.core();
  return core.leader() != 0 && core.log().term_at(core.commit()) == core.term();
}

void VoteGuard::on(const AskLogPosition& question) {
  const raft::Raft& core = seat_.core();
  const raft::EntryId commit = entry_at(core, core.known_commit());
  const raft::EntryId last = entry_at(core, core.log().stable());
  const LogPosition answer{seat_.group(), seat_.id(),  question.number, core.term(),
                           commit.index,  commit.term, last.index,      last.term};
  tools_.peers.send(question.from, envelope_of(answer), core.members());
}

void VoteGuard::on(const LogPosition& answer) {
  if (number_ == 0 || answer.number != number_) return;
  if (!std::ranges::contains(seat_.core().members().members, answer.from, &Member::id)) return;
  const auto [witness, is_new] = witnesses_.try_emplace(answer.from);
  // The terms of later answers began after this start, as far as that member is concerned.
  if (is_new) {
    witness->second.first_heard = seat_.now();
    limits_.term = std::max(limits_.term, answer.term);
  }
  witness->second.heard = seat_.now();
  witness->second.last = {answer.last_term, answer.last_index};
  limits_.committed = std::max(limits_.committed, raft::EntryId{answer.commit_term, answer.commit});
  set_limits();
  tools_.loop.pump();
}

void VoteGuard::set_limits() {
  const raft::Time now = seat_.now();
  limits_.waits = false;
  limits_.longest = {};
  for (const Member& member : seat_.core().members().members) {
    if (member.id == seat_.id()) continue;
    const auto found = witnesses_.find(member.id);
    if (found == witnesses_.end()) {
      limits_.waits = now < waits_until_;
      continue;
    }
    const Witness& witness = found->second;
    if (member.standing != Standing::learner && now < witness.first_heard + kBestLogGoesFirst &&
        now < witness.heard + tools_.settings.election_max) {
      limits_.longest = std::max(limits_.longest, witness.last);
    }
  }
  seat_.core().limit_votes(now, limits_);
}

void VoteGuard::complain() {
  if (seat_.now() < complain_at_) return;
  complain_at_ = seat_.now() + kComplainOfLack;
  const raft::Raft& core = seat_.core();
  if (core.leader() != 0 || entry_at(core, core.log().last()) >= limits_.committed) return;
  tools_.bus.log(
      Level::warn, "this head lacks committed changes",
      {{"last", core.log().last()},
       {"committed", limits_.committed.index},
       {"what_to_do", "start the other heads; only a head with these changes may lead"}});
}

}  // namespace dfs
