// The roles of a server as threads of one process. It decides nothing: actors/server does that.
#pragma once

#include <optional>
#include <string>

#include "actors/gateway/http/guarded.h"
#include "actors/server/server.h"
#include "cli/daemon/server_output.h"
#include "cli/daemon/settledness.h"

namespace dfs::cli {

// A start of a role blocks. So the actor hands each call to the main thread, and awaits it.
class ServerProcess : public server::Roles {
 public:
  explicit ServerProcess(ServerPlan& plan);

  // Returns when all roles have stopped, and says whether a signal has ended them.
  Result<bool> run(server::Life& life);

  Done start_head(ClusterCard card, bool founds) override;
  Done start_node(ClusterCard card, std::string token) override;
  Done open_doors(ClusterCard card, Blob gateway_key) override;
  Done as_head(std::vector<std::string> brokers, Duration deadline, Errand errand) override;
  void offer(const GetServerDuty& request) override;
  void stop() override { process_.request_stop(); }
  Done announce_restore(ClusterCard card) override;
  Done welcome(std::optional<server::FoundedCluster> founded) override;
  Done announce_ready(ClusterCard card) override;
  Done publish(ClusterCard card) override;
  Done forget_flags() override;
  void say(const std::string& line) override;
  server::LocalNetwork network() const override;

 private:
  Done on_main_thread(std::function<Result<void>()> work);
  // From any thread.
  void report(std::function<void(server::Life&)> news);
  ProcessSettings settings() const;
  DaemonOptions options_with(const ClusterCard& card) const;
  ServerHooks hooks();
  storage::DutyListener duty_listener();
  Result<void> start_doors(const ClusterCard& card, const Blob& gateway_key);

  ServerPlan& plan_;
  const std::shared_ptr<KnownKeys> known_ = std::make_shared<KnownKeys>();
  ServerOutput output_;
  std::optional<RunningGateway> gateway_;
  OpenDoors doors_;
  Settledness settledness_;
  gateway::Guarded<ProbeTarget> own_node_;
  std::mutex offering_;  // guards the next one
  GetServerDuty offer_;
  ActorThread* actor_ = nullptr;  // it starts first, so it outlives all roles
  Process process_;               // last: its actors use all of the above
};

}  // namespace dfs::cli
