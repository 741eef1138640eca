#include "cli/kube/servers/start_plan.h"

namespace dfs::kube {

StartPlan plan_start(const StartFacts& facts, const Release& release) {
  const Start beginning = facts.restores ? Start::restore : Start::found;
  if (facts.has_data) return {facts.is_founding ? beginning : Start::join};
  if (!facts.knows_secrets)
    return {Start::wait, "its disk is empty, and it cannot read the Secrets"};
  if (facts.pod == 0 && !facts.others_answer && !facts.has_any_secret) return {beginning};
  if (facts.others_answer) {
    if (facts.has_invitation) return {Start::join};
    return {Start::wait, "the heads have not made the Secret " + release.servers_secret() + " yet"};
  }
  if (facts.pod != 0) return {Start::wait, "no head answers yet; see the log of server 0"};
  return {Start::wait,
          "its disk is empty and no other head answers, but Secrets of an earlier cluster exist; "
          "start the other servers; if their disks are gone too, begin a new cluster with: kubectl "
          "delete secret " +
              release.admin_secret() + " " + release.driver_secret() + " " +
              release.servers_secret()};
}

}  // namespace dfs::kube
