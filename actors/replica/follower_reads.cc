#include "actors/replica/follower_reads.h"

#include <utility>

namespace dfs {

void FollowerReads::read_anywhere(Go go) {
  if (seat_.refusal().code() != Code::not_leader) return leader_reads_.read(std::move(go));
  if (health_.damaged() || !health_.confirmed()) return go(seat_.not_leader());
  if (waiting() >= tools_.settings.proposals_max) {
    return go(LeaderReads::many_reads());
  }
  next_.push_back(std::move(go));
  ask_read_index();
}

// One question at a time. An answer to it may be older than a read that arrives meanwhile, so such
// reads share the next question.
void FollowerReads::ask_read_index() {
  if (!asked_.empty() || next_.empty()) return;
  const MemberId leader = seat_.core().leader();
  if (leader == 0 || leader == seat_.id()) return refuse_all(seat_.not_leader());
  asked_ = std::exchange(next_, {});
  question_ = tools_.bus.random();  // an answer from before a restart must not fit
  timer_ = tools_.jobs.after(tools_.settings.follower_read_patience,
                             [this] { refuse_all(seat_.not_leader()); });
  tools_.peers.send(leader, envelope_of(AskReadIndex{seat_.group(), seat_.id(), question_}),
                    seat_.core().members());
}

// The leader treats the question like a read of its own.
void FollowerReads::on(const AskReadIndex& question) {
  leader_reads_.read([this, question](const Result<void>& may) {
    ReadIndex answer{seat_.group(), question.number};
    if (may) {
      answer.index = applied_.index();
      answer.index_term = applied_.row().term;
      answer.hash = applied_.row().hash;
    }
    tools_.peers.send(question.from, envelope_of(answer), seat_.core().members());
    if (!may) return;
    seat_.core().wake_standby(question.from, answer.index);
    seat_.send_messages();
  });
}

void FollowerReads::on(const ReadIndex& answer) {
  if (asked_.empty() || answer.number != question_) return;
  if (answer.index == 0) return refuse_all(seat_.not_leader());
  index_ = answer.index;
  hash_ = answer.hash;
  seat_.core().learn_commit(answer.index, answer.index_term);
  answer_reads();
  tools_.loop.pump();
}

void FollowerReads::answer_reads() {
  const LogIndex index = index_;
  if (index == 0 || applied_.index() < index) return;
  if (applied_.index() == index && hash_ != 0 && hash_ != applied_.row().hash) {
    return refuse_all(seat_.not_leader());
  }
  for (const Go& go : end_question()) {
    if (seat_.running() && !installation_.replacing && applied_.index() == index) {
      go({});
    } else {
      go(Error{Code::busy, "this head has applied more than the leader; ask the leader"});
    }
    if (seat_.gone()) return;
  }
  ask_read_index();
}

void FollowerReads::refuse_all(const Error& error) {
  std::vector<Go> refused = end_question();
  for (Go& go : std::exchange(next_, {})) refused.push_back(std::move(go));
  for (const Go& go : refused) {
    go(error);
    if (seat_.gone()) return;
  }
}

// Returns the reads that waited for it.
std::vector<FollowerReads::Go> FollowerReads::end_question() {
  tools_.bus.cancel(std::exchange(timer_, 0));
  index_ = 0;
  return std::exchange(asked_, {});
}

}  // namespace dfs
