#include "actors/accounts/outside/questions.h"

#include "messages/reasons.h"

namespace dfs::lock {

namespace {

constexpr Duration kAbsenceToldEach = std::chrono::seconds(10);

Error too_many_log_ins() {
  return Error{Code::busy, "many log in at this moment; ask again", {}, 500};
}

}  // namespace

// Flows end early only with the actor, so the counts need no guard.
Task<Result<void>> OutsideServer::ask(std::function<Result<void>()> question, std::string party) {
  if (running_ >= OutsideLogIns::kQuestionsMax) {
    const uint64_t own = party.empty() ? 0 : waiting_.of(party);
    if (!has_fair_share(own, waiting_.all(), kWaitingMax)) co_return too_many_log_ins();
    const uint64_t absences = absences_;
    const FairShares::Seat seat = waiting_.count(party);
    while (running_ >= OutsideLogIns::kQuestionsMax && absences == absences_) {
      DFS_AWAIT(turn_over_.wait());
    }
    if (absences != absences_) co_return absence_;
  }
  const auto answer = std::make_shared<Result<void>>();
  ++running_;
  const Result<void> ran = DFS_AWAIT(run(bus_, [answer, question] { *answer = question(); }));
  --running_;
  bus_.cancel(wake_timer_);
  wake_timer_ = bus_.after(Duration::zero(), [this] { turn_over_.notify(); });
  if (!ran) co_return ran;
  if (!*answer && answer->error().has_reason(reason::kProviderAway)) {
    ++absences_;
    absence_ = answer->error();
    if (!told_ || bus_.now() - *told_ >= kAbsenceToldEach) {
      told_ = bus_.now();
      bus_.log(Level::warn, "a log-in server is away", {{"error", absence_.text}});
    }
  }
  co_return *answer;
}

Task<Vouched> RepeatedLogIns::once(std::string key, Task<Vouched> question) {
  if (const auto* known = answered_.find(key); known && bus_.now() - known->first < kKept) {
    co_return known->second;
  }
  const auto [place, first] = under_way_.try_emplace(key, std::make_shared<UnderWay>());
  const std::shared_ptr<UnderWay> asked = place->second;
  if (!first) {
    if (++asked->repetitions > kRepetitionsMax) co_return too_many_log_ins();
    while (!asked->answer) DFS_AWAIT(asked->answered.wait());
    co_return *asked->answer;
  }
  const Vouched answer = DFS_AWAIT(std::move(question));
  under_way_.erase(key);
  answered_.forget(key);
  if (answer) answered_.remember(key, {bus_.now(), *answer});
  asked->answer = answer;
  asked->answered.notify();
  co_return answer;
}

}  // namespace dfs::lock
