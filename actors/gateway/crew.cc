#include "actors/gateway/crew.h"

namespace dfs::gateway {

void Crew::tell(size_t actor, std::function<void(Member&)> step) {
  Member& member = members[actor];
  if (actor == kMain) return step(member);
  member.mailbox.post([&member, step = std::move(step)] { step(member); });
}

void Crew::tell_all(const std::function<void(Member&)>& step) {
  for (size_t actor = 0; actor < members.size(); ++actor) tell(actor, step);
}

void Crew::ask_all(const std::function<void(Member&, Done)>& step, Done all_done) {
  const Done count = [busy = std::make_shared<size_t>(members.size()),
                      all_done = std::move(all_done)] {
    if (--*busy == 0) all_done();
  };
  const Done done = [this, count] { members[kMain].mailbox.post(count); };
  tell_all([step, done](Member& member) { step(member, done); });
}

}  // namespace dfs::gateway
