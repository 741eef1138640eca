#include "actors/monitor/leader/denial_log.h"

#include <algorithm>

namespace dfs {

namespace {

constexpr Duration kDenialsPause = std::chrono::seconds(1);
constexpr size_t kDenialsKept = 16;  // of that time; more are only counted

}  // namespace

void DenialLog::add(Denial denial) {
  const auto known = std::find_if(denials_.begin(), denials_.end(),
                                  [&](const Denial& other) { return other.is_like(denial); });
  if (known != denials_.end()) {
    ++known->count;
  } else if (denials_.size() < kDenialsKept) {
    denials_.push_back(std::move(denial));
  } else {
    ++left_out_;
  }
  if (!timer_.is_set()) timer_.set(kDenialsPause, [this] { write(); });
}

void DenialLog::write() {
  if (!head_.works()) return;
  NoteDenied command;
  command.denials = std::exchange(denials_, {});
  command.left_out = std::exchange(left_out_, 0);
  head_.service.propose(command, [this](const Result<Outcome>& outcome) {
    if (!outcome) head_.command_failed("NoteDenied", outcome.error());
  });
}

}  // namespace dfs
