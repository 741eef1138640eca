#include "actors/replica/staleness.h"

#include <algorithm>

namespace dfs {

std::optional<StalenessWatch::Promise> StalenessWatch::promise_in(
    const raft::Message& message) const {
  const auto* append = std::get_if<AppendEntries>(&message);
  if (append == nullptr) return std::nullopt;
  const auto age = tools_.peers.age_of(*append);
  if (!age || append->term < seat_.core().term()) return std::nullopt;
  return Promise{append->commit, append->term, seat_.now() - *age};
}

void StalenessWatch::await(const Promise& promise) {
  if (seat_.core().role() != raft::Role::leader && !awaited_) awaited_ = promise;
}

void StalenessWatch::notice_contact() {
  if (seat_.leads()) {
    awaited_.reset();
    if (seat_.core().lease_read(seat_.now())) fresh_at_ = seat_.now();
  } else if (awaited_ && awaited_->commit <= applied_.index() &&
             awaited_->term <= applied_.row().term) {
    fresh_at_ = awaited_->at;
    awaited_.reset();
  }
}

void StalenessWatch::forget_all() {
  fresh_at_.reset();
  awaited_.reset();
}

std::optional<Duration> StalenessWatch::staleness() const {
  if (!seat_.running() || installation_.replacing || health_.stalled() || applied_.index() == 0) {
    return std::nullopt;
  }
  if (!health_.confirmed()) return std::nullopt;
  if (!fresh_at_) {
    const int64_t age_ms = seat_.core().time().at(seat_.now()) - applied_.row().time_ms;
    return age_ms < 0 ? Duration::max() : Duration(std::chrono::milliseconds(age_ms));
  }
  if (seat_.leads() && seat_.core().lease_read(seat_.now())) return Duration::zero();
  return std::max(Duration::zero(), seat_.now() - *fresh_at_);
}

}  // namespace dfs
