// Keeps an upgrade from stopping a second server. A StatefulSet with the policy Parallel deletes
// its pods from the last one down, and does not look at those before. These calls block.
#pragma once

#include "broker/bus.h"
#include "cli/kube/common/api.h"
#include "cli/kube/servers/release.h"

namespace dfs::kube {

// Whether that server answers, and reaches a leading head.
bool is_serving(const Release& release, uint32_t pod);

// A server may stop if all others have settled. It may also stop if it does not serve, because an
// upgrade may be its remedy.
class StopCheck {
 public:
  StopCheck(Release release, uint32_t pod) : release_(std::move(release)), pod_(pod) {}

  // Says why the server must stay; empty: it may stop. Ask again and again.
  std::string obstacle(uint32_t servers);

 private:
  const Release release_;
  const uint32_t pod_;
  Instant served_ = steady_now();
};

// Holds a server whose pod Kubernetes has deleted for an upgrade. It holds no other.
class StopGate {
 public:
  // `revision` is that of this pod.
  StopGate(Api api, const Release& release, uint32_t pod, std::string revision)
      : api_(std::move(api)),
        name_(release.name),
        pod_(pod),
        revision_(std::move(revision)),
        check_(release, pod) {}

  // As that of StopCheck.
  std::string obstacle();

 private:
  const Api api_;
  const std::string name_;
  const uint32_t pod_;
  const std::string revision_;
  StopCheck check_;
  uint32_t servers_ = 0;     // as the API has said last
  bool is_upgrade_ = false;  // it stays true after a rollback, because the pod stays deleted
};

// For the hook: waits until the first server of an upgrade may stop. `servers` is their new number.
// `conflict` after `longest`.
Result<void> await_rollout(const Release& release, uint32_t servers, Duration longest);

}  // namespace dfs::kube
