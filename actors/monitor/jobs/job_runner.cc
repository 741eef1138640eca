#include "actors/monitor/jobs/job_runner.h"

#include <algorithm>

namespace dfs {

namespace {
constexpr size_t kJobTroubleBytesMax = 1024;
}  // namespace

void JobRunner::run(LeaderJob& job) {
  Slot& slot = slots_.emplace_back(head_, job);
  slot.first_due = head_.bus.now() + job.pace().first_rest;
  look(slot);
}

void JobRunner::stop() {
  scope_.clear();
  slots_.clear();
}

void JobRunner::wake(const JobKind& kind, JobLane lane) {
  for (Slot& slot : slots_) {
    if (&slot.job.kind != &kind) continue;
    if (const auto found = slot.lanes.find(lane); found != slot.lanes.end()) {
      found->second.due = head_.bus.now();
      found->second.woken = found->second.runs;
    }
    look(slot);
  }
}

void JobRunner::look_again() {
  for (Slot& slot : slots_) {
    for (auto& [number, lane] : slot.lanes) {
      if (lane.trouble.empty()) continue;
      lane.retry.reset();
      lane.due = std::min(lane.due, head_.bus.now() + lane.retry.next());
    }
    look(slot);
  }
}

// A step without work ends inside spawn(), and calls this again.
void JobRunner::look(Slot& slot) {
  if (slot.looks) return;
  slot.timer.cancel();
  if (!head_.works() || settings_of(head_.table, slot.job.kind).paused) return;
  slot.looks = true;
  while (const std::optional<JobLane> lane = next_lane(slot)) scope_.spawn(take_step(&slot, *lane));
  slot.looks = false;
  // A lane that is due already waits for a place. The end of a step gives it one.
  Instant next = Instant::max();
  for (const auto& [number, lane] : slot.lanes) {
    if (!lane.runs && lane.due > slot.looked_at) next = std::min(next, lane.due);
  }
  if (next != Instant::max()) slot.timer.set(next - slot.looked_at, [this, &slot] { look(slot); });
}

// A lane keeps its place between the steps of a pass, unless a more urgent one wants it.
std::optional<JobLane> JobRunner::next_lane(Slot& slot) {
  const std::vector<JobLane> wanted = slot.job.lanes();
  const JobPace pace = slot.job.pace();
  slot.looked_at = head_.bus.now();
  std::erase_if(slot.lanes, [&](const auto& lane) {
    return !lane.second.runs && !std::ranges::contains(wanted, lane.first);
  });
  auto taken = static_cast<size_t>(
      std::ranges::count_if(slot.lanes, [](const auto& lane) { return lane.second.runs; }));
  for (const JobLane number : wanted) {
    const Lane& lane =
        slot.lanes.try_emplace(number, Lane{slot.first_due, pace.retry}).first->second;
    if (lane.runs || taken >= pace.lanes_at_once) continue;
    if (lane.due <= slot.looked_at) return number;
    taken += lane.is_in_pass ? 1 : 0;
  }
  return std::nullopt;
}

Task<void> JobRunner::take_step(Slot* slot, JobLane number) {
  Lane& lane = slot->lanes.at(number);
  lane.runs = true;
  const Result<JobStep> step = DFS_AWAIT(slot->job.step(number, slot->gate));
  lane.runs = false;
  note_step(*slot, lane, step ? *step : JobStep{.outcome = step.error()});
  look(*slot);
}

void JobRunner::note_step(Slot& slot, Lane& lane, const JobStep& step) {
  if (slot.job.kind.deletes != nullptr) {
    slot.record.deleted += step.deleted;
    slot.record.deleted_bytes += step.deleted_bytes;
  }
  lane.has_deleted = lane.has_deleted || step.deleted > 0;
  if (!step.outcome) {
    if (lane.trouble.empty() && !head_.stopping) {
      head_.bus.log(Level::warn, "a job has left work out",
                    {{"job", slot.job.kind.id}, {"why", step.outcome.error().describe()}});
    }
    if (lane.trouble.empty()) lane.troubled_since = head_.bus.now();
    lane.has_failed = true;
    lane.trouble = step.outcome.error().text.substr(0, kJobTroubleBytesMax);
  } else if (step.deleted > 0 && !lane.has_failed) {
    lane.trouble.clear();
  }
  lane.is_in_pass = step.more;
  const Duration wait = step.more ? slot.job.pace().pause : end_pass(slot, lane);
  const Duration soon = slot.job.pace().pause;
  lane.due = head_.bus.now() + (std::exchange(lane.woken, false) ? std::min(wait, soon) : wait);
}

// Returns the wait before the next pass. A pass that got something done is soon tried again.
Duration JobRunner::end_pass(Slot& slot, Lane& lane) {
  slot.record.last_pass_ms = head_.bus.wall_ms();
  if (std::exchange(lane.has_deleted, false) || !lane.has_failed) lane.retry.reset();
  if (std::exchange(lane.has_failed, false)) {
    ++slot.record.failures;
    return lane.retry.next();
  }
  lane.trouble.clear();
  if (slot.gate.bytes_done() > 0 && view_of(slot).idle) slot.gate.count_anew();
  return slot.job.pace().rest;
}

SymptomList JobRunner::failing() const {
  constexpr Duration kBorne = std::chrono::minutes(10);
  SymptomList found;
  for (const Slot& slot : slots_) {
    for (const auto& [number, lane] : slot.lanes) {
      const Duration age = head_.bus.now() - lane.troubled_since;
      if (lane.trouble.empty() || age < kBorne) continue;
      const std::string job = slot.job.kind.id;
      found.push_back({.ailment = Ailment::job_fails,
                       .text = "the job " + job + " keeps failing: " + lane.trouble,
                       .told_as = ToldAs::finding_only,
                       .subject = job,
                       .age_ms = static_cast<uint64_t>(age / std::chrono::milliseconds(1))});
      break;
    }
  }
  return found;
}

std::string JobRunner::trouble_of(const JobKind& kind, JobLane lane) const {
  for (const Slot& slot : slots_) {
    if (&slot.job.kind == &kind && slot.lanes.contains(lane)) return slot.lanes.at(lane).trouble;
  }
  return {};
}

TaskView JobRunner::view_of(const Slot& slot) const {
  const JobState state = slot.job.state();
  const TaskRow settings = settings_of(head_.table, slot.job.kind);
  TaskView view = slot.record;
  view.id = view.kind = slot.job.kind.id;
  bool works = false;
  bool deletes = false;
  for (const auto& [number, lane] : slot.lanes) {
    works = works || ((lane.runs || lane.is_in_pass) && lane.trouble.empty());
    deletes = deletes || (lane.is_in_pass && lane.has_deleted);
    if (view.trouble.empty()) view.trouble = lane.trouble;
  }
  view.idle = !state.has_work && !deletes && !settings.paused && view.trouble.empty();
  view.state = settings.paused ? TaskState::paused
               : works         ? TaskState::running
                               : TaskState::waiting;
  view.limit = settings.bytes_per_second;
  view.bytes_done = slot.gate.bytes_done();
  if (state.bytes_left > 0) view.bytes_total = view.bytes_done + state.bytes_left;
  view.text = state.text + (state.text.empty() || view.trouble.empty() ? "" : ": ") + view.trouble;
  return view;
}

std::vector<TaskView> JobRunner::tasks(bool with_idle) const {
  std::vector<TaskView> views;
  for (const JobKind* const kind : job::kAll) {
    const auto slot =
        std::ranges::find(slots_, kind, [](const Slot& each) { return &each.job.kind; });
    if (slot == slots_.end()) continue;
    TaskView view = view_of(*slot);
    if (with_idle || !view.idle) views.push_back(std::move(view));
  }
  return views;
}

}  // namespace dfs
