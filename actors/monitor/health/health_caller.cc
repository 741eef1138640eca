#include "actors/monitor/health/health_caller.h"

#include "actors/accounts/machine/settings_machine.h"
#include "broker/backoff.h"

namespace dfs {

namespace {

// A new leader waits so long for a NoteOutage.
constexpr Duration kLeaderSettles = std::chrono::seconds(3);
constexpr Backoff kHealthCallPauses(std::chrono::seconds(1), std::chrono::seconds(30));
constexpr size_t kTestersMax = 64;

}  // namespace

void HealthCaller::stop() {
  delivering_.clear();
  testing_.clear();
}

void HealthCaller::forget_calls() {
  delivering_.clear();
  waiting_.clear();
  failure_.clear();
  differs_ = {};
  last_.clear();
}

void HealthCaller::follow_reign() {
  if (std::exchange(reign_, head_.service.reigns) == head_.service.reigns) return;
  forget_calls();
  led_ = {};
}

void HealthCaller::tick(Duration step) {
  follow_reign();
  led_ += step;
  if (!head_.works() || !head_.settings.post_health) return forget_calls();
  Rows rows(rows_);
  const Result<std::string> told = last_.empty() ? lock::told_health(rows) : last_;
  const Result<ClusterStatus> status = status_();
  if (!told || !status) return;
  last_ = *told;
  differs_ = status->health == last_ ? Duration::zero() : differs_ + step;
  // A new leader counts each silence from 0, so it may not see yet what is wrong.
  const Duration unsure = status->health == kHealthOk ? head_.settings.patience() : Duration();
  if (differs_ <= head_.settings.health_delay || led_ <= kLeaderSettles + unsure) return;
  if (waiting_.size() >= kWaitingMax)
    waiting_.erase(waiting_.begin() + 1);  // the first is under way
  waiting_.push_back({health_news(head_, status->health, last_, status->reason), head_.bus.now()});
  last_ = status->health;
  differs_ = {};
  if (delivering_.size() == 0) delivering_.spawn(deliver());
}

Task<void> HealthCaller::deliver() {
  for (Backoff pauses = kHealthCallPauses; !waiting_.empty() && head_.works();) {
    const Waiting call = waiting_.front();
    const Result<void> posted = DFS_AWAIT(post_news(head_, call.news));
    if (posted) {
      head_.bus.log(Level::info, "health webhook called", {{"health", call.news.health}});
      // If the log does not take it, the next leader repeats the call.
      if (head_.replica.level() >= kServersLevel) {
        head_.service.propose(lock::KeepHealth{call.news.health}, [](const Result<Outcome>&) {});
      }
    } else if (failure_.empty()) {
      head_.bus.log(Level::warn, "the health webhook fails; the head tries again",
                    {{"why", posted.error().text}});
    }
    failure_ = posted ? "" : posted.error().text;
    // The latest change is the present health, so it never becomes too old.
    const bool is_old = waiting_.size() > 1 && head_.bus.now() - call.since >= kGivenUpAfter;
    if (posted || is_old) {
      waiting_.pop_front();
      pauses.reset();
    } else {
      DFS_AWAIT(sleep(head_.bus, pauses.next()));
    }
  }
}

void HealthCaller::on(const Envelope& envelope, const NoteOutage&) {
  follow_reign();
  last_ = kHealthUnavailable;
  if (head_.replica.level() < kServersLevel) {
    return head_.service.answer_with(envelope, Result<HealthKept>(HealthKept()));
  }
  head_.service.change_with(envelope, Type::KeepHealth, encode(lock::KeepHealth{last_}));
}

void HealthCaller::on(const Envelope& envelope, const TestHealthWebhook&) {
  if (testers_.size() >= kTestersMax) {
    return head_.service.refuse(envelope, {Code::busy, "too many wait for the test", {}, 500});
  }
  testers_.push_back(origin_of(envelope));
  if (testers_.size() == 1) testing_.spawn(test());
}

Task<void> HealthCaller::test() {
  const Result<ClusterStatus> status = status_();
  Result<WebhookTested> tested = WebhookTested{head_.replica.id()};
  if (status) {
    HealthNews news = health_news(head_, status->health, status->health, status->reason);
    news.text = "This is a test. " + news.text;
    news.test = true;
    const Result<void> posted = DFS_AWAIT(post_news(head_, news));
    if (!posted) tested->failure = posted.error().text;
    if (posted.code() == Code::not_found) tested = posted.error();
  } else {
    tested = status.error();
  }
  for (const Envelope& origin : std::exchange(testers_, {})) {
    head_.service.answer_with(origin, tested);
  }
}

}  // namespace dfs
