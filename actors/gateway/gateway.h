// The gateway: HTTP in, flows of the client out. REST, S3, the console, metrics; see README.md.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "actors/gateway/events/webhooks.h"
#include "actors/gateway/http/http_server.h"
#include "actors/gateway/s3/settings.h"
#include "broker/actor.h"
#include "broker/watching.h"
#include "messages/cluster/probes.h"
#include "messages/cluster/stored_settings.h"
#include "messages/cluster/tls.h"

namespace dfs {

// The gateway's own settings, with those of the cluster on top.
struct GatewayPolicy {
  gateway::s3::Settings s3;
  std::optional<gateway::Webhooks> webhooks = {};  // nothing: they stay as they are
  std::string trouble = {};                        // why it lacks some stored values
};

struct GatewaySettings {
  gateway::HttpSettings http = {};
  // Reads a file of the console; empty: they are in the program.
  std::function<Result<std::string>(const std::string& path)> console = {};
  gateway::s3::Settings s3 = {};
  bool spreads_reads = false;  // see ClientSettings
  // Reads the files of the certificate again, off the actor's thread; empty: it never changes.
  std::function<Result<gateway::CertificateText>()> read_certificate = {};
  gateway::Webhooks webhooks = {};
  std::string name = {};  // for the heads; the same after a restart
  std::vector<OwnSetting> own = {};
  // Called off the actor's thread; empty: the stored settings do not count.
  std::function<GatewayPolicy(const SettingValues& stored)> policy_of = {};
  // Of a server: what its node or its head still lacks; empty: nothing.
  std::function<std::string()> unsettled = {};
  bool needs_ports = true;     // false: it starts although a port is taken; see open_ports()
  Duration probe_period = {};  // between two requests to its own ports; 0: it sends none
  std::string version = {};    // of the program
  std::function<ProbeTarget()> probe_target = {};  // needed with a `probe_period`
  GatewayTls tls = {};
  std::string redirect_listen = {};  // HOST:PORT that leads browsers to `http.listen`; empty: none
  bool needs_redirect = false;       // false: another program may have that port
};

namespace gateway {
struct Crew;
}

// For a gateway of so many actors: one Gateway, and a GatewayWorker for each further one. It keeps
// up to `hot_bytes` of files that are read often.
std::shared_ptr<gateway::Crew> make_gateway_crew(size_t actors, uint64_t hot_bytes);

// The main actor. It has the ports, and all state that the crew does not share.
class Gateway : public Actor {
 public:
  Gateway(Bus& bus, Watching& watching, const GatewaySettings& settings,
          std::shared_ptr<gateway::Crew> crew);
  ~Gateway() override;

  void start(std::function<void(Result<void>)> ready) override;
  void receive(Envelope envelope) override;
  void observe(const std::string& topic, Envelope envelope) override;
  void link_down(const Link& link) override;
  // Requests under way are finished, as far as the owner waits for that; others are refused.
  void stop(std::function<void()> stopped) override;

  // Tries each port that is not open yet. The error is that of the first one which fails.
  Result<void> open_ports();
  // Reads the files of the certificate now. It also does that every 2 s.
  void look_at_certificate();

  // "http://127.0.0.1:8080", once it is started.
  std::string address() const;
  std::string s3_address() const;  // empty without S3
  // Whether the scheme of these two may still change, in the first 3 s without a word of the heads.
  bool awaits_scheme() const;

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace dfs
