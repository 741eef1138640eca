// Linearizable reads on a follower (README.md, "Reads").
//
// The follower answers from exactly the state that the leader had when it got the question. A later
// state would be wrong too: the leader may not have applied it yet, and its next answer would take
// back what the follower has shown.
#include "actors/replica/replica_state.h"

namespace dfs {

void Replica::State::read_anywhere(Go go) {
  if (refusal().code() != Code::not_leader) return read(std::move(go));
  if (!damage.empty()) return go(not_leader());
  FollowerReads& reads = follower_reads;
  if (reads.asked.size() + reads.next.size() >= settings.proposals_max) return go(many_reads());
  reads.next.push_back(std::move(go));
  ask_read_index();
}

// One question at a time. An answer to it may be older than a read that arrives meanwhile, so such
// reads share the next question.
void Replica::State::ask_read_index() {
  FollowerReads& reads = follower_reads;
  if (!reads.asked.empty() || reads.next.empty()) return;
  const MemberId leader = core->leader();
  if (leader == 0 || leader == self.member) return refuse_follower_reads(not_leader());
  reads.asked = std::exchange(reads.next, {});
  reads.question = bus.random();  // an answer from before a restart must not fit
  reads.timer =
      jobs.after(settings.follower_read_patience,
                 guarded([](State& state) { state.refuse_follower_reads(state.not_leader()); }));
  peers.send(leader, envelope_of(AskReadIndex{group, self.member, reads.question}),
             core->members());
}

// The leader treats the question like a read of its own.
void Replica::State::on(const AskReadIndex& question) {
  read([this, question](const Result<void>& may) {
    ReadIndex answer{group, question.number};
    if (may) {
      answer.index = applied.index;
      answer.index_term = applied.term;
    }
    peers.send(question.from, envelope_of(answer), core->members());
    if (!may) return;
    core->wake_standby(question.from, answer.index);
    send_messages();
  });
}

void Replica::State::on(const ReadIndex& answer) {
  FollowerReads& reads = follower_reads;
  if (reads.asked.empty() || answer.number != reads.question) return;
  if (answer.index == 0) return refuse_follower_reads(not_leader());
  reads.index = answer.index;
  core->learn_commit(answer.index, answer.index_term);
  answer_follower_reads();
  pump();
}

// Runs after each applied entry, so that the table does not pass the index unnoticed.
void Replica::State::answer_follower_reads() {
  FollowerReads& reads = follower_reads;
  const LogIndex index = reads.index;
  if (index == 0 || applied.index < index) return;
  for (const Go& go : end_question()) {
    if (running() && !installing && applied.index == index) {
      go({});
    } else {
      go(Error{Code::busy, "this head has applied more than the leader; ask the leader"});
    }
    if (phase == Phase::gone) return;
  }
  ask_read_index();
}

void Replica::State::refuse_follower_reads(const Error& error) {
  std::vector<Go> refused = end_question();
  for (Go& go : std::exchange(follower_reads.next, {})) refused.push_back(std::move(go));
  for (const Go& go : refused) {
    go(error);
    if (phase == Phase::gone) return;
  }
}

// Returns the reads that waited for it.
std::vector<Replica::State::Go> Replica::State::end_question() {
  bus.cancel(std::exchange(follower_reads.timer, 0));
  follower_reads.index = 0;
  return std::exchange(follower_reads.asked, {});
}

}  // namespace dfs
