#include "cli/commands/many_steps.h"

#include <algorithm>
#include <thread>
#include <vector>

namespace dfs::cli {

namespace {
constexpr uint32_t kFailuresMax = 8;  // of blocks, one after the other: no node serves any
constexpr size_t kRequestsPerJob = 8;
constexpr size_t kRequestsMax = 64;
}  // namespace

bool Outage::counts(const Error& error, Instant begun) {
  if (exit_code_of(error.code) != kExitUnavailable) return true;
  // No head answers, whatever it is asked: Calls waited for as long as it may.
  const bool heads = error.cause.contains("service");
  // Where only some nodes are away, other files go on meanwhile.
  const Instant now = steady_now();
  const bool standstill = now - moved_.load() >= (now - begun) / 2;
  const bool nodes = ++failures_ >= kFailuresMax && standstill;
  if (!heads && !nodes) return !away_;
  return !away_.exchange(true);
}

void Outage::moved() {
  goes_on();
  failures_ = 0;
}

void Outage::goes_on() {
  moved_ = steady_now();
}

void do_steps(const Outage& outage, size_t count, size_t threads,
              const std::function<void(size_t)>& step) {
  std::atomic<size_t> next = 0;
  const auto work = [&] {
    for (size_t i = next++; i < count && !outage.over(); i = next++) step(i);
  };
  std::vector<std::jthread> others;
  for (size_t i = 1; i < std::min(threads, count); ++i) others.emplace_back(work);
  work();
}

size_t requests_at_once(const Context& context) {
  return std::min(kRequestsPerJob * std::max(1u, context.options.jobs), kRequestsMax);
}

}  // namespace dfs::cli
