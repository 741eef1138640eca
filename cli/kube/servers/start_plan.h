// Decides how the server of a pod starts. One release must never found two clusters.
#pragma once

#include <cstdint>
#include <string>

#include "cli/kube/servers/release.h"

namespace dfs::kube {

struct StartFacts {
  uint32_t pod = 0;
  bool has_data = false;     // its disk has the state of a server
  bool is_founding = false;  // an earlier start has not made all Secrets yet
  bool restores = false;     // the chart asks for a restore from the vault
  // These matter only for an empty disk.
  bool knows_secrets = false;  // the API has answered, so the next two are true
  bool has_invitation = false;
  bool has_any_secret = false;
  bool others_answer = false;  // the greeter of another head
};

enum class Start { wait, found, restore, join };

struct StartPlan {
  Start start = Start::wait;
  std::string why = {};  // it waits
};

StartPlan plan_start(const StartFacts& facts, const Release& release);

}  // namespace dfs::kube
