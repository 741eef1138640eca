#include "actors/replica/log_trimmer.h"

#include <algorithm>
#include <memory>

namespace dfs {

namespace {

// A group that feeds a slow member keeps up to so many times the usual log for it.
constexpr uint64_t kKeptForOthers = 4;
// Likewise for a member that gets a snapshot, where the free space is not known.
constexpr uint64_t kKeptForCatchUp = 256;

constexpr Duration kFlushAgain = std::chrono::seconds(1);

}  // namespace

// The table must not need what the log forgets; so it is flushed first.
void LogTrimmer::trim() {
  const bool due = tools_.log.facts().bytes > trim_at_ || flush_wanted_ || space_.table_full() ||
                   applied_.index() - applied_.flushed_to() >= tools_.settings.flush_entries;
  if (!due || flushing_ || installation_.replacing || installation_.fetched || health_.stalled() ||
      seat_.now() < flush_after_) {
    return;
  }
  flushing_ = true;
  auto outcome = std::make_shared<Result<void>>();
  tools_.jobs.run([outcome, &table = tools_.table] { *outcome = table.flush(); },
                  [this, outcome, index = applied_.index()] { flushed(*outcome, index); });
}

void LogTrimmer::flushed(Result<void> outcome, LogIndex index) {
  flushing_ = false;
  if (!seat_.running()) return tools_.loop.close_when_idle();
  const bool was_full = space_.table_full();
  space_.set_table_full(outcome.code() == Code::no_space);
  if (space_.table_full() != was_full) space_.tell_room();
  if (space_.table_full()) {
    // What is not flushed stays in the log.
    if (!was_full) {
      tools_.bus.log(Level::error, "no space for the table", {{"why", outcome.error().text}});
    }
    space_.measure();
    cut_log();
    flush_after_ = seat_.now() + kFlushAgain;
    tools_.jobs.after(kFlushAgain, [this] {
      if (seat_.running()) trim();
    });
    return tools_.loop.pump();
  }
  if (!outcome) {
    health_.table_failed(outcome.error());
    return tools_.loop.pump();
  }
  flush_wanted_ = false;
  applied_.flushed(index);
  if (tools_.log.facts().bytes <= trim_at_) return tools_.loop.pump();
  cut_log();
}

void LogTrimmer::cut_log() {
  const LogIndex from = std::min(applied_.flushed_to() + 1, log_needed_from());
  auto dropped = std::make_shared<Result<void>>();
  tools_.log.run([dropped, from](LogStore& store) { *dropped = store.drop_before(from); },
                 [this, dropped] {
                   if (!seat_.running()) return tools_.loop.close_when_idle();
                   if (!*dropped) return tools_.loop.fail(dropped->error());
                   const LogQueue::Facts& facts = tools_.log.facts();
                   seat_.core().compacted(facts.first);
                   const uint64_t kept = log_kept_;
                   trim_at_ = std::max(kept, facts.bytes + kept / 2);
                   tools_.loop.pump();
                 });
}

// The log gives way before changes are refused.
void LogTrimmer::fit_log() {
  const uint64_t fits = space_.share_of_log();
  log_kept_ =
      std::min(tools_.settings.log_bytes_kept, std::max(fits, tools_.settings.segment_bytes));
  const uint64_t bytes = tools_.log.facts().bytes;
  const bool presses = space_.tight() && bytes > log_kept_ + tools_.settings.segment_bytes;
  trim_at_ = presses ? log_kept_
                     : std::clamp(trim_at_, log_kept_, std::max(log_kept_, bytes) + log_kept_ / 2);
}

// By members that are a little behind, now or when the next leader is another; by those who are
// installing a snapshot; by those who read it at this moment. But not beyond all bounds.
LogIndex LogTrimmer::log_needed_from() const {
  const LogIndex last = seat_.core().log().last();
  const uint64_t entries = last + 1 - seat_.core().log().first();
  const uint64_t bytes = tools_.log.facts().bytes;
  LogIndex needed = last + 1;
  if (bytes > 0) {
    const double share = static_cast<double>(log_kept_) / 2 / static_cast<double>(bytes);
    needed -= std::min(entries, static_cast<uint64_t>(static_cast<double>(entries) * share));
  }
  // A large table takes long. Without the entries of that time the member would begin again.
  const uint64_t most = space_.is_known() ? space_.room_with_log() / 2
                                          : tools_.settings.log_bytes_kept * kKeptForCatchUp;
  if (bytes <= most) needed = std::min(needed, catch_up_.log_needed_from());
  if (bytes > log_kept_ * kKeptForOthers) return needed;
  if (const auto after = source_.needs_log_after(); after) needed = std::min(needed, *after + 1);
  for (const auto& [reader, after] : lent_after_) {
    if (after) needed = std::min(needed, *after + 1);
  }
  for (const auto& [member, progress] : seat_.core().progress()) {
    if (seat_.in_contact(member)) needed = std::min(needed, progress.match + 1);
  }
  return needed;
}

}  // namespace dfs
