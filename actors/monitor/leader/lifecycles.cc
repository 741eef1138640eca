#include "actors/monitor/leader/lifecycles.h"

#include "actors/monitor/leader/sweep.h"

namespace dfs {

namespace {
constexpr int kPassesPerDay = 24;
constexpr Duration kFirstPass = std::chrono::minutes(1);  // leaders may change more often than that
}  // namespace

Duration Lifecycles::period() const {
  return head_.settings.lifecycle_day / kPassesPerDay;
}

void Lifecycles::begin() {
  timer_.set(std::min(period(), kFirstPass), [this] { step(); });
}

void Lifecycles::go_on() {
  if (proposed_ > 0 || !head_.works()) return;
  timer_.set(pass_.has_ended() ? period() : Sweep::kPause, [this] { step(); });
}

void Lifecycles::step() {
  if (!head_.works()) return;
  if (head_.replica.doubts_time()) return begin();
  if (pass_.has_ended()) pass_ = {};
  const Duration day = head_.settings.lifecycle_day;
  Rows rows(head_.table);
  const Result<std::vector<ExpireKey>> page =
      pass_.next_page(rows, {head_.replica.steady_ms(day), day / std::chrono::milliseconds(1)});
  if (!page) {
    head_.bus.log(Level::warn, "a lifecycle pass leaves out a bucket",
                  {{"error", page.error().describe()}});
  }
  proposed_ = page ? page->size() : 0;
  if (proposed_ == 0) return go_on();
  for (const ExpireKey& command : *page) {
    head_.service.propose(command, [this](const Result<Outcome>& outcome) {
      if (!outcome) head_.command_failed("ExpireKey", outcome.error());
      --proposed_;
      go_on();
    });
  }
}

}  // namespace dfs
