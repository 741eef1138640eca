// A further actor of a gateway. It serves its share of the connections, and answers the reads of S3
// by itself. It passes all other requests to the main actor.
#pragma once

#include "actors/gateway/gateway.h"

namespace dfs {

// It starts before the main actor, and stops after it.
class GatewayWorker : public Actor {
 public:
  // `number` is its place in the crew, from 1 on.
  GatewayWorker(Bus& bus, Watching& watching, const GatewaySettings& settings,
                std::shared_ptr<gateway::Crew> crew, size_t number);
  ~GatewayWorker() override;

  void start(std::function<void(Result<void>)> ready) override;
  void receive(Envelope envelope) override;
  void link_down(const Link& link) override;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace dfs
