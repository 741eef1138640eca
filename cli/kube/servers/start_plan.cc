#include "cli/kube/servers/start_plan.h"

namespace dfs::kube {

StartPlan plan_start(const StartFacts& facts) {
  const Start beginning = facts.restores ? Start::restore : Start::found;
  if (facts.has_data) return {facts.is_founding ? beginning : Start::join};
  if (!facts.knows_secrets)
    return {Start::wait, "its disk is empty, and it cannot read the Secrets"};
  if (facts.pod == 0 && !facts.others_answer && !facts.has_any_secret) return {beginning};
  if (facts.has_invitation) return {Start::join};
  if (facts.pod != 0) return {Start::wait, "server 0 has not founded the cluster yet"};
  return {Start::wait,
          facts.others_answer
              ? "other servers run, but the Secret of the servers is missing; bring it back"
              : "Secrets of an earlier cluster exist, but not that of its servers; bring it back, "
                "or delete the others for a new cluster"};
}

}  // namespace dfs::kube
