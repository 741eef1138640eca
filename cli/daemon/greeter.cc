#include "cli/daemon/greeter.h"

#include "cli/parsing/endpoints.h"
#include "messages/dispatch.h"

namespace dfs::cli {

namespace {

class Greeter : public Actor {
 public:
  Greeter(Bus& bus, std::function<ClusterCard()> card,
          std::function<ServerList(const FindServers&)> find)
      : bus_(bus), card_(std::move(card)), find_(std::move(find)) {}

  void start(std::function<void(Result<void>)> ready) override { ready({}); }
  void receive(Envelope envelope) override {
    if (envelope.header.type == DescribeCluster::kType)
      (void)bus_.reply(reply_to(envelope, card_()));
    if (envelope.header.type != FindServers::kType || !find_) return;
    if (const Result<FindServers> request = decode<FindServers>(envelope.body))
      (void)bus_.reply(reply_to(envelope, find_(*request)));
  }
  void stop(std::function<void()> stopped) override { stopped(); }

 private:
  Bus& bus_;
  const std::function<ClusterCard()> card_;
  const std::function<ServerList(const FindServers&)> find_;
};

}  // namespace

Result<void> start_greeter(Process& process, const std::string& broker,
                           std::function<ClusterCard()> card,
                           std::function<ServerList(const FindServers&)> find) {
  ActorSettings actor;
  actor.address = "greeter";
  actor.listen = greeter_endpoint_of(broker);
  actor.pool_threads = 1;
  actor.link_messages_max = 16;
  actor.security = std::make_shared<Security>();  // it serves no key, so its port is plain
  DFS_CHECK(process.start(std::move(actor), [card, find](Bus& bus) {
    return std::make_unique<Greeter>(bus, card, find);
  }));
  return {};
}

}  // namespace dfs::cli
