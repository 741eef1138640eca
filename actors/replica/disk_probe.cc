#include "actors/replica/disk_probe.h"

#include <algorithm>
#include <memory>
#include <string>

#include "actors/replica/commit_hint.h"

namespace dfs {

namespace {

constexpr Duration kLookAtProbe = std::chrono::milliseconds(500);
constexpr Duration kProbePeriod = std::chrono::seconds(2);

Result<void> write_probe(Disk& disk, const std::string& directory) {
  DFS_VALUE(const auto file, disk.open(directory + kProbeFile, {.create = true}));
  DFS_CHECK(file->write_at(0, "\n", 1));
  return file->sync();
}

}  // namespace

void ReplicaDiskProbe::watch() {
  tools_.jobs.after(kLookAtProbe, [this] {
    if (!seat_.running() || seat_.leaving()) return;
    look();
    watch();
  });
}

void ReplicaDiskProbe::look() {
  since_probe_ += kLookAtProbe;
  const bool was_slow = slow_for_ > Duration::zero();
  if (was_slow) {
    set_slow_for(slow_for_ + kLookAtProbe);
  } else if (probing_ && since_probe_ >= raft::kSlowAfter) {
    set_slow_for(since_probe_);
  }
  const bool matters = seat_.others_vote() || tools_.settings.room_bytes != 0;
  if (!probing_ && (was_slow || (matters && since_probe_ >= kProbePeriod))) probe();
}

// The probe takes its turn with the writes of the log, so it also hangs when only they do.
void ReplicaDiskProbe::probe() {
  probing_ = true;
  since_probe_ = Duration::zero();
  const auto outcome = std::make_shared<Result<void>>();
  const auto write = [outcome, &disk = tools_.disk, directory = tools_.settings.directory](
                         LogStore&) { *outcome = write_probe(disk, directory); };
  tools_.log.run_next(write, [this, outcome] {
    probing_ = false;
    // The log has space of its own on a full disk.
    if (!*outcome && outcome->code() != Code::no_space) {
      if (slow_for_ == Duration::zero()) {
        tools_.bus.log(Level::warn, "the disk refuses a write", {{"why", outcome->error().text}});
        set_slow_for(raft::kSlowAfter);
      }
    } else if (since_probe_ < raft::kSlowAfter && slow_for_ > Duration::zero()) {
      set_slow_for(Duration::zero());
    }
    tools_.loop.close_when_idle();
  });
}

void ReplicaDiskProbe::set_slow_for(Duration time) {
  if (!seat_.running()) return;
  const bool stuck = time >= raft::kStuckAfter;
  if (stuck != (slow_for_ >= raft::kStuckAfter)) {
    tools_.bus.log(stuck ? Level::warn : Level::info,
                   stuck ? "the disk hangs or is very slow" : "the disk stores again",
                   {{"directory", tools_.settings.directory}});
  }
  slow_for_ = time;
  raft::Raft& core = seat_.core();
  core.tell_slow(seat_.now(), seat_.id(), time);
  if (core.leader() == 0 || core.leader() == seat_.id() || core.level() < kFencingLevel) return;
  const auto slow_ms = std::min<int64_t>(time / std::chrono::milliseconds(1), INT32_MAX);
  const SlowDisk report{seat_.group(), seat_.id(), static_cast<uint32_t>(slow_ms)};
  tools_.peers.send(core.leader(), envelope_of(report), core.members());
}

void ReplicaDiskProbe::on(const SlowDisk& report) {
  if (report.from == seat_.id()) return;
  seat_.core().tell_slow(seat_.now(), report.from, std::chrono::milliseconds(report.slow_ms));
}

}  // namespace dfs
