#include "actors/mount/late_calls.h"

#include <algorithm>

namespace dfs::mount {

namespace {
constexpr size_t kAnsweredMax = 16 * 1024;
}

// The other marked threads may wait in the kernel for the one whose step is not answered yet.
bool LateCalls::have_marks_ended() const {
  const auto is_marked = [this](const auto& step) { return marks_.contains(step.second.pid); };
  return bus_.now() > marks_last_ && !session_.may_have_ended() &&
         std::ranges::none_of(steps_, is_marked);
}

ChangeOrigin LateCalls::begin(uint64_t request, uint32_t pid, bool changes) {
  if (!marks_.empty() && have_marks_ended()) marks_.clear();
  steps_.try_emplace(request, Step{pid, changes, bus_.now()});
  const auto marked = marks_.find(pid);
  return marked == marks_.end() ? session_.origin() : marked->second.origin;
}

void LateCalls::end(uint64_t request, bool goes_on) {
  const auto ended = steps_.extract(request);
  if (ended.empty()) return;
  const Step& step = ended.mapped();
  const bool ends_call = step.changes && !goes_on;
  if (session_.may_have_ended()) {
    answered_.forget(step.pid);
    if (answered_.size() == kAnsweredMax) answered_.erase(answered_.oldest());
    if (!ends_call || step.pid == 0) answered_.add(step.pid, bus_.now());
  }
  if (!marks_.contains(step.pid)) return;
  const bool ends_mark = ends_call && step.pid != 0;
  if (ends_mark) marks_.erase(step.pid);
  if (ends_mark || bus_.now() - step.since > kBetweenSteps / 2) {
    marks_last_ = bus_.now() + kBetweenSteps;
  }
}

std::vector<uint32_t> LateCalls::callers() const {
  std::vector<uint32_t> pids;
  for (const auto& [request, step] : steps_) pids.push_back(step.pid);
  for (const auto& [pid, answered] : answered_) {
    if (bus_.now() - answered < kBetweenSteps) pids.push_back(pid);
  }
  return pids;
}

void LateCalls::mark(const std::vector<uint32_t>& blocked, const std::set<uint32_t>& harmless) {
  std::vector<uint32_t> pids = callers();
  pids.append_range(blocked);
  const ChangeOrigin origin = session_.origin();
  for (const uint32_t pid : pids) {
    if (harmless.contains(pid) || marks_.contains(pid)) continue;
    marks_[pid] = {origin, session_.notebook.write(LateCallNote{pid, origin})};
  }
  answered_.clear();
  marks_last_ = bus_.now() + kBetweenSteps;
}

void LateCalls::inherit() {
  for (auto& noted : session_.notebook.inherit<LateCallNote>()) {
    marks_[noted.value.pid] = {noted.value.origin, std::move(noted.note)};
  }
}

}  // namespace dfs::mount
