#include "actors/client/trees/job.h"

#include <algorithm>

#include "actors/client/trees/crew.h"
#include "messages/reasons.h"

namespace dfs::trees {

namespace {
constexpr uint32_t kFailuresInARowMax = 8;  // then no node serves any block
constexpr size_t kRequestsPerJob = 8;
constexpr size_t kRequestsMax = 64;
constexpr size_t kListsAheadMax = 8;
constexpr Duration kBehindPause = std::chrono::milliseconds(2);
}  // namespace

bool is_outage(Code code) {
  return is_retryable(code) || code == Code::too_few_nodes;
}

Job::Job(Client& its_client, Tracker& its_tracker, uint32_t its_jobs, bool is_stale)
    : client(its_client),
      tracker(its_tracker),
      counts(its_tracker.counts),
      jobs(std::max(its_jobs, 1u)),
      stale(is_stale) {}

size_t Job::requests_at_once() const {
  return std::min(kRequestsPerJob * jobs, kRequestsMax);
}

Task<void> Job::keep_pace() {
  while (tracker.is_behind && tracker.is_behind()) DFS_AWAIT(sleep(client.bus(), kBehindPause));
}

Task<void> Job::work(size_t count, size_t& next, const std::function<Task<void>(size_t)>& step) {
  while (next < count && !over()) {
    DFS_AWAIT(step(next++));
    DFS_AWAIT(keep_pace());
  }
}

Task<void> Job::each(size_t count, size_t at_once, std::function<Task<void>(size_t)> step) {
  size_t next = 0;
  Crew others(client.bus());
  for (size_t i = 1; i < std::min(at_once, count); ++i) others.start(work(count, next, step));
  DFS_AWAIT(work(count, next, step));
  DFS_AWAIT(others.join());
}

void Job::tell_failure(const std::string& path, const Error& error) {
  if (tracker.failed) tracker.failed(path, error);
  if (error.has_reason(reason::kCustomerKey)) ++lacked_keys_;
  if (first_failure_) return;
  first_failure_ = error;
  if (!error.text.contains(path)) first_failure_->text = path + ": " + error.text;
}

Result<void> Job::fail(const std::string& path, const Error& error) {
  tell_failure(path, error);
  tracker.away |= is_outage(error.code);
  return outcome();
}

void Job::fail_step(const std::string& path, const Error& error, Instant begun) {
  if (!is_outage(error.code)) return tell_failure(path, error);
  if (over()) return;
  tell_failure(path, error);
  // No head answers, whatever the question is: Calls has waited for as long as it may.
  const bool heads = error.cause.contains("service");
  // If only some nodes are away, other files go on meanwhile.
  const bool standstill = now() - moved_ >= (now() - begun) / 2;
  tracker.away = heads || (++failures_in_a_row_ >= kFailuresInARowMax && standstill);
}

void Job::step_done() {
  bytes_moved();
  failures_in_a_row_ = 0;
}

Result<void> Job::outcome() const {
  if (first_failure_) return *first_failure_;
  if (over()) return {Code::unavailable, "the cluster does not answer"};
  return {};
}

void Job::tell(Step step) const {
  if (tracker.did) tracker.did(std::move(step));
}

void Job::leave_out(LeftOut what, uint64_t count) const {
  counts.left_out[static_cast<size_t>(what)] += count;
}

void Job::learn(const Freshness& freshness) const {
  if (stale && tracker.learned) tracker.learned(freshness);
}

void Job::note(const Receipt& receipt) const {
  if (receipt.index > tracker.receipt.index) tracker.receipt = receipt;
}

Task<Result<StatReply>> Job::look_at(std::string path, Moment at) {
  Result<StatReply> reply = DFS_AWAIT(client.stat(Stat{std::move(path), stale, std::move(at)}));
  if (reply) learn(reply->freshness);
  co_return reply;
}

Task<Result<InodeInfo>> Job::stat(std::string path, Moment at) {
  DFS_AWAIT_VALUE(StatReply reply, look_at(std::move(path), std::move(at)));
  co_return std::move(reply.info);
}

Task<Result<InodeInfo>> Job::stat_followed(std::string path, Moment at) {
  Result<InodeInfo> info = DFS_AWAIT(stat(path, at));
  if (!info || info->type != FileType::link) co_return info;
  DFS_AWAIT_VALUE(const std::string real, client.resolve(ResolvePath{path, stale, at}));
  co_return DFS_AWAIT(stat(real, at));
}

Lister Job::lister(Moment at) const {
  return lister_of(client, List{{}, {}, kListEntriesMax, stale, std::move(at)});
}

WalkRules Job::walk_rules() const {
  WalkRules rules;
  rules.ahead = std::min<size_t>(2 * jobs, kListsAheadMax);
  rules.listed = [this](const Freshness& freshness) { learn(freshness); };
  return rules;
}

}  // namespace dfs::trees
