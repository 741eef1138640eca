#include "cli/kube/servers/rollout.h"

#include <algorithm>
#include <thread>

#include "actors/accounts/outside/web_request.h"
#include "cli/kube/common/trouble.h"

namespace dfs::kube {

namespace {

constexpr std::chrono::seconds kHealthAnswers(5);
constexpr Duration kOutageIsSure = std::chrono::seconds(30);  // an election takes less

// The status of the answer; 0: there is none.
long ask_health(const Release& release, uint32_t pod, const char* question) {
  const Result<lock::WebAnswer> answer =
      lock::send_web_request({.url = "http://" + release.host_of(pod) + ":8080/health/" + question,
                              .timeout = kHealthAnswers});
  return answer ? answer->status : 0;
}

}  // namespace

bool is_serving(const Release& release, uint32_t pod) {
  return ask_health(release, pod, "ready") == 200;
}

std::string StopCheck::obstacle(uint32_t servers) {
  if (is_serving(release_, pod_)) served_ = steady_now();
  if (steady_now() - served_ > kOutageIsSure) return "";
  for (uint32_t other = 0; other < servers; ++other) {
    if (other == pod_) continue;
    const long status = ask_health(release_, other, "settled");
    if (status == 200) continue;
    return release_.pod_name(other) + (status == 0 ? " does not answer" : " has not settled") +
           ", so " + release_.pod_name(pod_) + " must not stop";
  }
  return "";
}

std::string StopGate::obstacle() {
  const Result<StatefulSetView> set = api_.stateful_set(name_);
  if (set) {
    servers_ = set->is_deleted ? 0 : set->replicas;
    is_upgrade_ |= !revision_.empty() && set->revision != revision_;
  } else if (set.code() != Code::unavailable) {
    servers_ = 0;  // the release is gone, and its account with it
  }
  return is_upgrade_ && pod_ < servers_ ? check_.obstacle(servers_) : "";
}

Result<void> await_rollout(const Release& release, uint32_t servers, Duration longest) {
  DFS_VALUE(const Api api, Api::of_this_pod());
  const Result<StatefulSetView> set = api.stateful_set(release.name);
  if (!set) return set.code() == Code::not_found ? Result<void>() : set.error();
  const uint32_t staying = std::min(servers, set->replicas);
  if (staying == 0) return {};
  StopCheck check(release, staying - 1);
  TroubleLog waiting("the upgrade waits");
  const Instant end = steady_now() + longest;
  for (std::string why = check.obstacle(staying); !why.empty(); why = check.obstacle(staying)) {
    if (steady_now() >= end) {
      return {Code::conflict, why +
                                  "; upgrade when all servers are ready; if this upgrade is the "
                                  "remedy, set server.upgradeWaitSeconds=0"};
    }
    waiting.tell(why);
    std::this_thread::sleep_for(std::chrono::seconds(1));
  }
  return {};
}

}  // namespace dfs::kube
