#include "actors/accounts/tidier.h"

#include <algorithm>

#include "actors/accounts/machine/operations.h"

namespace dfs::lock {

namespace {

constexpr Duration kTidyAgain = std::chrono::milliseconds(10);
constexpr uint32_t kTidiedMax = 256;  // by one command
constexpr Duration kStepsDoubted = std::chrono::hours(1);

}  // namespace

void Tidier::tidy() {
  if (stopping_ || !service_.serving() || tidying_) return;
  bus_.cancel(tidy_timer_);
  tidy_timer_ = bus_.after(settings_.tidy_period, [this] { tidy(); });
  if (replica_.doubts_time()) return;
  // Tickets may be believed for a little longer than they last.
  const int64_t before_ms = replica_.steady_ms(kStepsDoubted) - 2 * TicketJudge::kClockSkewMs;
  const int64_t events_ms = std::min(
      replica_.logged_ms(), replica_.steady_ms(std::chrono::milliseconds(settings_.events_ms_max)));
  Rows rows(table_);
  auto events = events_to_trim(
      rows, last_number_(),
      {settings_.events_entries_max, events_ms - settings_.events_ms_max, kTidiedMax});
  const auto over = anything_over(rows, before_ms);
  if (!events || !over || (*events == 0 && !*over)) return;
  tidying_ = true;
  service_.propose(TidyUsers{before_ms, *events, kTidiedMax},
                   [this](const Result<Outcome>& outcome) {
                     tidying_ = false;
                     if (!outcome) return command_failed("TidyUsers", outcome.error());
                     const auto tidied = decode<Tidied>(outcome->body);
                     if (!tidied || !tidied->more) return;
                     bus_.cancel(tidy_timer_);
                     tidy_timer_ = bus_.after(kTidyAgain, [this] { tidy(); });
                   });
}

void Tidier::reset() {
  cancel_timer();
  tidy_timer_ = 0;
  tidying_ = false;
}

}  // namespace dfs::lock
