#include "actors/replica/log_writer.h"

#include <utility>

namespace dfs {

namespace {

constexpr Duration kSpaceRetry = std::chrono::milliseconds(200);

// How long proposals wait at most for the batch before theirs to be committed, and how many do.
constexpr Duration kGather = std::chrono::milliseconds(1);
constexpr LogIndex kGatherEntries = 256;

}  // namespace

// What the core wants to be on disk. Parts that were written are taken out, so that a repetition
// after `no_space` writes the rest.
struct LogWriter::SaveJob {
  raft::Save save;
  Result<void> outcome;

  Result<void> write(LogStore& log) {
    if (save.hard) DFS_CHECK(log.save_state(*save.hard));
    save.hard.reset();
    if (save.truncate_from > 0) DFS_CHECK(log.truncate_from(save.truncate_from));
    save.truncate_from = 0;
    return save.entries.empty() ? Result<void>() : log.append(save.entries);
  }
};

// While the last batch of a leader is on its way to a majority, what is proposed gathers for the
// next one: under load that makes fewer writes and messages, on all members, of more entries each.
// Alone, a proposal never waits.
bool LogWriter::gathers() {
  const raft::Log& entries = seat_.core().log();
  const bool on_its_way = seat_.core().known_commit() < entries.stable();
  if (!seat_.leads() || !on_its_way || entries.last() - entries.stable() >= kGatherEntries) {
    return false;
  }
  if (!gathering_until_) gathering_until_ = seat_.now() + kGather;
  if (seat_.now() >= *gathering_until_) return false;
  if (!std::exchange(gather_timer_, true)) {
    tools_.jobs.after(kGather, [this] {
      gather_timer_ = false;
      if (gathering_until_) tools_.loop.pump();
    });
  }
  return true;
}

void LogWriter::start_save() {
  if (saving_ || (installation_.replacing && !installation_.mending) || !seat_.core().has_save() ||
      gathers()) {
    return;
  }
  gathering_until_.reset();
  auto save = seat_.core().take_save();
  if (!save) return;
  saving_ = true;
  seat_.send_messages();  // first, because the followers have the longer way
  for (const auto& entry : save->entries) space_.count_written(entry->body.size());
  save_begun_ = tools_.bus.now();
  auto job = std::make_shared<SaveJob>();
  job->save = std::move(*save);
  write(std::move(job));
}

void LogWriter::write(std::shared_ptr<SaveJob> save) {
  tools_.log.run_next([save](LogStore& store) { save->outcome = save->write(store); },
                      [this, save] { wrote(save); });
}

void LogWriter::wrote(std::shared_ptr<SaveJob> save) {
  seat_.tell_clock();
  if (seat_.phase() == ReplicaSeat::Phase::failed) {
    saving_ = false;
    return tools_.loop.close_when_idle();
  }
  if (save->outcome.code() == Code::no_space) {
    out_of_space(save->outcome.error(), *save);
    save->outcome = Result<void>();
    tools_.jobs.after(kSpaceRetry, [this, save] {
      if (!seat_.running()) return;
      // Nobody is elected without it, and it needs no space.
      if (const auto hard = seat_.core().take_hard()) save->save.hard = hard;
      write(save);
    });
    return tools_.loop.pump();
  }
  saving_ = false;
  save_time_ += tools_.bus.now() - save_begun_;
  if (!save->outcome) return tools_.loop.fail(save->outcome.error());
  if (space_.log_full()) {
    tools_.bus.log(Level::info, "log goes on", {{"last", seat_.core().log().last()}});
    space_.set_log_full(false);
    seat_.core().hard_saved(seat_.now());
    space_.tell_room();
  }
  seat_.core().saved(seat_.now());
  tools_.loop.pump();
}

// Another member may have room; the core hands over to it.
void LogWriter::out_of_space(const Error& why, SaveJob& save) {
  if (!space_.log_full()) tools_.bus.log(Level::error, "no space for the log", {{"why", why.text}});
  space_.set_log_full(true);
  space_.tell_room();
  space_.measure();
  if (!save.save.hard) seat_.core().hard_saved(seat_.now());
}

}  // namespace dfs
