#include "actors/monitor/health/health_caller.h"

#include "broker/backoff.h"
#include "messages/cluster/finding_words.h"

namespace dfs {

namespace {

// A new leader waits so long for a NoteOutage.
constexpr Duration kLeaderSettles = std::chrono::seconds(3);
constexpr Backoff kHealthCallPauses(std::chrono::seconds(1), std::chrono::seconds(30));
constexpr size_t kTestersMax = 64;

// The finding of unreadable files takes in its causes, but they have not ended.
bool is_taken_in(const lock::KeptFinding& old, const std::vector<HealthFinding>& present) {
  const auto files = std::ranges::find(present, "files-unreadable", &HealthFinding::code);
  return files != present.end() && !old.machines.empty() &&
         std::ranges::includes(files->machines, old.machines);
}

// Fills in `began` and `ended`. Returns what the webhook knows after this call.
lock::HealthRow compare_findings(const lock::HealthRow& before, bool sees_all, HealthNews& news) {
  lock::HealthRow after{news.health};
  for (const HealthFinding& each : news.findings) {
    const bool is_known =
        std::ranges::any_of(before.findings, [&](const auto& old) { return old.covers(each); });
    if (!is_known && is_loud(each)) news.began.push_back(each.id);
    if (is_known || is_loud(each)) after.findings.push_back(lock::KeptFinding::of(each));
  }
  for (const lock::KeptFinding& old : before.findings) {
    if (std::ranges::contains(news.findings, old.id, &HealthFinding::id)) continue;
    const bool has_ended = old.id == "no-leader" || (sees_all && !is_taken_in(old, news.findings));
    has_ended ? news.ended.push_back(old.id) : after.findings.push_back(old);
  }
  // Otherwise the new finding may have taken them in.
  if (news.began.empty()) {
    for (const std::string& id : news.ended) news.text += "\nThis has ended: " + id;
  }
  return after;
}

// A muted finding that comes and goes must not call by way of the word.
bool is_hushed(const ClusterStatus& status) {
  return status.health == "degraded" && !has_loud_problem(status) &&
         std::ranges::any_of(status.findings, &HealthFinding::muted_until_ms);
}

}  // namespace

void HealthCaller::stop() {
  delivering_.clear();
  testing_.clear();
}

void HealthCaller::forget_calls() {
  delivering_.clear();
  waiting_.clear();
  failure_.clear();
  differs_.clear();
  last_.reset();
}

void HealthCaller::follow_reign() {
  if (std::exchange(reign_, head_.service.reigns) == head_.service.reigns) return;
  forget_calls();
  led_ = {};
}

Result<void> HealthCaller::recall() {
  if (last_) return {};
  Rows rows(rows_);
  DFS_VALUE(last_, lock::told_health(rows));
  return {};
}

// Whether one of them has. Several short changes do not add up.
bool HealthCaller::has_lasted(const std::vector<std::string>& changes, Duration step) {
  std::map<std::string, Duration> before = std::exchange(differs_, {});
  Duration longest = {};
  for (const std::string& each : changes)
    longest = std::max(longest, differs_[each] = before[each] + step);
  return longest > head_.settings.health_delay;
}

lock::KeepHealth HealthCaller::entry_for(const lock::HealthRow& told) const {
  if (head_.replica.level() < kFencingLevel) return {told.health};
  return {told.health, told.findings};
}

void HealthCaller::tick(const ClusterStatus* status, Duration step) {
  follow_reign();
  led_ += step;
  if (status == nullptr || !head_.settings.post_health) return forget_calls();
  if (!recall()) return;
  // A new leader counts each silence from 0, so it may not see yet what is wrong.
  const bool sees_all =
      led_ > kLeaderSettles + head_.settings.patience() && !status->troubled_files.counting;
  HealthNews news = health_news(head_, *status, last_->health);
  const lock::HealthRow told = compare_findings(*last_, sees_all, news);
  std::vector<std::string> changes = news.began;
  changes.insert(changes.end(), news.ended.begin(), news.ended.end());
  if (news.health != news.previous && !is_hushed(*status)) changes.emplace_back("the word");
  if (!has_lasted(changes, step) || led_ <= kLeaderSettles) return;
  if (news.health == kHealthOk && !sees_all) return;
  if (waiting_.size() >= kWaitingMax)
    waiting_.erase(waiting_.begin() + 1);  // the first is under way
  waiting_.push_back({std::move(news), head_.bus.now(), told});
  last_ = told;
  differs_.clear();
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
        head_.service.propose(entry_for(call.told), [](const Result<Outcome>&) {});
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
  if (const Result<void> known = recall(); !known)
    return head_.service.refuse(envelope, known.error());
  last_->health = kHealthUnavailable;
  const auto outage = lock::KeptFinding::of(no_majority_finding({}, 0));
  if (!std::ranges::contains(last_->findings, outage)) last_->findings.push_back(outage);
  if (head_.replica.level() < kServersLevel) {
    return head_.service.answer_with(envelope, Result<HealthKept>(HealthKept()));
  }
  head_.service.change_with(envelope, Type::KeepHealth, encode(entry_for(*last_)));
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
    HealthNews news = health_news(head_, *status, status->health);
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
