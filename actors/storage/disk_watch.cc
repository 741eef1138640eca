#include "actors/storage/disk_watch.h"

#include <algorithm>

#include "actors/storage/disk_trial.h"

namespace dfs::storage {

namespace {

constexpr uint32_t kProbeAfterTicks = 5;
constexpr uint32_t kSlowAfterTicks = 3;
constexpr uint32_t kSignsOfSpeed = 3;  // a slow disk has lucky moments
constexpr uint32_t kHangsAfterTicks = 15;
constexpr uint32_t kGivenUpAfterTicks = 30;  // more; the node is back before `repair-after`
constexpr uint32_t kQuickProbes = 2;         // a disk that works only now and then stays away
constexpr uint32_t kFailedTrialsTold = 2;

// An error is an answer too. The writes of blocks decide whether the disk has failed.
void write_probe(Disk& disk, const std::string& directory) {
  const auto file = disk.open(directory + "/probe", {.create = true});
  if (file && (*file)->write_at(0, "\n", 1)) (void)(*file)->sync();
}

}  // namespace

void DiskWatch::begin() {
  timer_ = bus_.after(std::chrono::seconds(1), [this] {
    begin();
    for (size_t number = 0; number < watched_.size(); ++number) look_at(number);
  });
}

bool DiskWatch::any_hangs() const {
  return std::ranges::any_of(watched_, [](const Watched& each) { return each.hanging > 0; });
}

bool DiskWatch::any_is_slow() const {
  return std::ranges::any_of(watched_, [](const Watched& each) { return each.slowness > 0; });
}

std::string DiskWatch::failed_trial() const {
  for (const Watched& each : watched_) {
    if (each.failed_trials >= kFailedTrialsTold) return each.failure;
  }
  return {};
}

bool DiskWatch::another_works() const {
  for (size_t number = 0; number < watched_.size(); ++number) {
    const Watched& other = watched_[number];
    if (store_.store(number) != nullptr && other.hanging == 0 && other.quiet <= kProbeAfterTicks)
      return true;
  }
  return false;
}

void DiskWatch::look_at(size_t number) {
  Watched& its = watched_[number];
  BlockStore* const store = store_.store(number);
  if (store == nullptr) {
    its.hanging = its.slowness = its.failed_trials = 0;
    return;
  }
  // A sync begins only when the one before has ended.
  const uint64_t syncs = store->stats().syncs;
  judge_speed(number, syncs - std::exchange(its.syncs, syncs));
  its.quiet = its.has_synced && its.hanging == 0 ? 0 : its.quiet + 1;
  ++its.untried;
  const bool is_in_doubt = its.hanging + its.slowness > 0 || its.unproven >= kProbeAfterTicks;
  if (!its.probes && (is_in_doubt || is_trial_due(its))) probe(number);
  const bool is_stuck = its.quiet >= kHangsAfterTicks;
  if (its.hanging == 0 && !is_stuck) return;
  if (++its.hanging == 1) {
    its.quick_probes = 0;
    bus_.log(Level::error, "a disk hangs; this node counts as down",
             {{"directory", store_.path(number)}});
  }
  if (is_stuck && its.hanging > kGivenUpAfterTicks && another_works()) {
    store->give_up({Code::timeout, "its disk hangs; mend or replace it, and restart the node"});
  }
}

// A busy disk is not slow: its probe may wait in the queue, but its syncs follow each other
// closely.
void DiskWatch::judge_speed(size_t number, uint64_t new_syncs) {
  Watched& its = watched_[number];
  const bool had_synced = std::exchange(its.has_synced, new_syncs > 0);
  if (new_syncs > (had_synced ? 0 : 1)) {
    its.unproven = 0;
    if (its.slowness > 0) --its.slowness;
  } else if (++its.unproven >= kSlowAfterTicks && its.probes &&
             std::exchange(its.slowness, kSignsOfSpeed) == 0) {
    bus_.log(Level::info, "a disk is very slow", {{"directory", store_.path(number)}});
  }
}

// A trial takes longer than a plain probe, so a slow disk gets none.
bool DiskWatch::is_trial_due(const Watched& its) const {
  if (trial_period_ == Duration::zero() || its.hanging + its.slowness > 0) return false;
  return std::chrono::seconds(its.untried) >= trial_period_ ||
         (its.failed_trials > 0 && its.untried >= kProbeAfterTicks);
}

// The heartbeat tells of a full disk anyway.
void DiskWatch::tried(size_t number, const Result<void>& outcome) {
  Watched& its = watched_[number];
  if (outcome || outcome.code() == Code::no_space) {
    its.failed_trials = 0;
    return;
  }
  its.failure = outcome.error().text;
  if (++its.failed_trials != kFailedTrialsTold) return;
  bus_.log(Level::error, "a disk fails its probe",
           {{"directory", store_.path(number)}, {"why", its.failure}});
}

// If the pool's queue is full, the next tick tries again, and the time counts.
void DiskWatch::probe(size_t number) {
  const auto trial = is_trial_due(watched_[number]) ? std::make_shared<Result<void>>() : nullptr;
  const uint64_t pattern = trial ? bus_.random() : 0;
  const Result<void> queued = bus_.run(
      [&disk = disk_, directory = store_.path(number), trial, pattern] {
        if (!trial) return write_probe(disk, directory);
        const auto read = try_disk(disk, directory + "/probe", std::to_string(pattern));
        if (!read) *trial = read.error();
      },
      [this, number, trial, alive = std::weak_ptr<bool>(alive_)] {
        if (alive.expired()) return;
        if (trial) tried(number, *trial);
        probed(number);
      });
  if (!queued) return;
  if (trial) watched_[number].untried = 0;
  watched_[number].probes = true;
  watched_[number].quiet = watched_[number].unproven = 0;
}

void DiskWatch::probed(size_t number) {
  Watched& its = watched_[number];
  its.probes = false;
  if (std::exchange(its.unproven, 0) == 0 && its.slowness > 0) --its.slowness;
  const bool is_quick = std::exchange(its.quiet, 0) <= kProbeAfterTicks;
  if (its.hanging == 0) return;
  its.quick_probes = is_quick ? its.quick_probes + 1 : 0;
  if (its.quick_probes < kQuickProbes) return;
  its.hanging = 0;
  bus_.log(Level::info, "a disk works again", {{"directory", store_.path(number)}});
}

}  // namespace dfs::storage
