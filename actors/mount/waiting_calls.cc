#include "actors/mount/waiting_calls.h"

#include "actors/mount/heads/errors.h"

namespace dfs::mount {

namespace {

constexpr Duration kLookPeriod = std::chrono::milliseconds(250);
constexpr size_t kProgramsPerLook = 256;  // on average; each costs a read of /proc

size_t calls_in(const std::map<uint64_t, size_t>& counts, uint64_t key) {
  const auto found = counts.find(key);
  return found == counts.end() ? 0 : found->second;
}

}  // namespace

WaitingCalls::WaitingCalls(Bus& bus, Duration patience,
                           std::function<ProgramState(uint32_t)> state_of)
    : bus_(bus), patience_(patience), state_of_(std::move(state_of)) {
  look_after(kLookPeriod);
}

bool WaitingCalls::has_room_for(const WaitingCall& call) const {
  return calls_.size() < kCallsMax && calls_in(calls_of_user_, call.uid) < kCallsOfUserMax &&
         calls_in(calls_of_inode_, call.ino) < kCallsOfInodeMax;
}

void WaitingCalls::start(uint64_t id, WaitingCall call, Task<Result<void>> flow) {
  ended_.clear();
  if (!call.of_mapping && !has_room_for(call)) return call.fail(EAGAIN);
  ++calls_of_user_[call.uid];
  ++calls_of_inode_[call.ino];
  RunningCall& running = *(calls_[id] = std::make_unique<RunningCall>());
  static_cast<WaitingCall&>(running) = std::move(call);
  running.since = bus_.now();
  running.scope.spawn(run(id, std::move(flow)));
}

std::unique_ptr<WaitingCalls::RunningCall> WaitingCalls::take(uint64_t id) {
  std::unique_ptr<RunningCall> call = std::move(calls_.extract(id).mapped());
  if (--calls_of_user_[call->uid] == 0) calls_of_user_.erase(call->uid);
  if (--calls_of_inode_[call->ino] == 0) calls_of_inode_.erase(call->ino);
  return call;
}

Task<void> WaitingCalls::run(uint64_t id, Task<Result<void>> flow) {
  const Result<void> outcome = co_await flow;
  const WaitingCall& call = *ended_.emplace_back(take(id));
  if (outcome) co_return;
  const int error = errno_of(outcome.error());
  if (error == EIO || error == EKEYEXPIRED) {
    bus_.log(Level::error, "a call failed",
             {{"call", call.what}, {"ino", call.ino}, {"why", outcome.error().describe()}});
  }
  call.fail(error);
}

void WaitingCalls::interrupt(uint64_t id) {
  const auto found = calls_.find(id);
  if (found == calls_.end()) return;
  found->second->interrupted = true;
  found->second->next_look = {};
  if (found->second->sleeps) look_after(Duration::zero());
}

void WaitingCalls::set_sleeps(uint64_t id, bool sleeps) {
  WaitingCall& call = *calls_.at(id);
  call.sleeps = sleeps;
  call.since = bus_.now();
  if (call.interrupted) interrupt(id);
}

void WaitingCalls::set_stand_in(uint64_t id, std::function<bool()> stand_in) {
  calls_.at(id)->stand_in = std::move(stand_in);
}

// Programs do not expect EINTR from a disk. So an ordinary signal ends only the wait for a lock.
int WaitingCalls::reason_to_end(RunningCall& call) const {
  if (call.sleeps) return call.interrupted ? EINTR : 0;
  const Duration waited = bus_.now() - call.since;
  if (waited >= patience_) return EIO;
  if (waited < kGrace || bus_.now() < call.next_look) return 0;
  call.next_look =
      bus_.now() + kLookPeriod * static_cast<int64_t>(calls_.size() / kProgramsPerLook);
  const ProgramState state = state_of_(call.pid);
  // The kernel tells only of the first signal, and not which one it is.
  const bool may_be_dying =
      state == ProgramState::exiting || (state == ProgramState::unknown && call.interrupted);
  const bool ends = state == ProgramState::told_to_end || (may_be_dying && waited >= kExitGrace);
  return ends ? EINTR : 0;
}

void WaitingCalls::end(uint64_t id, int error) {
  const std::unique_ptr<RunningCall> call = take(id);
  if (error == EIO) {
    bus_.log(Level::error, "a call waited too long", {{"call", call->what}, {"ino", call->ino}});
  }
  call->scope.clear();
  call->fail(error);
}

void WaitingCalls::look() {
  look_after(kLookPeriod);
  for (auto at = calls_.begin(); at != calls_.end();) {
    const uint64_t id = at->first;
    if (RunningCall& call = *at->second; call.stand_in && call.stand_in()) {
      take(id);
    } else if (const int error = reason_to_end(call); error != 0) {
      end(id, error);
    }
    at = calls_.upper_bound(id);
  }
}

void WaitingCalls::look_after(Duration delay) {
  bus_.cancel(timer_);
  timer_ = bus_.after(delay, [this] { look(); });
}

void WaitingCalls::fail_all(int error) {
  while (!calls_.empty()) end(calls_.begin()->first, error);
}

std::vector<WaitingCalls::WaitingCall> WaitingCalls::list() const {
  std::vector<WaitingCall> all;
  all.reserve(calls_.size());
  for (const auto& [id, call] : calls_) all.push_back(*call);
  return all;
}

}  // namespace dfs::mount
