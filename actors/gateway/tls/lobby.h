// Keeps new connections until their first byte shows whether they speak TLS.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "actors/gateway/http/connection.h"
#include "broker/bus.h"
#include "broker/watching.h"

namespace dfs::gateway {

// The port limits the number of connections.
class Lobby {
 public:
  static constexpr Duration kCertificateAwaited = std::chrono::seconds(10);

  // False: there is no certificate yet, and the connection stays.
  using Admit = std::function<bool(const std::shared_ptr<HttpConnection>&, bool speaks_tls)>;

  // A connection ends if it is silent for `patience`.
  Lobby(Bus& bus, Watching& watching, Duration patience)
      : bus_(bus), watching_(watching), patience_(patience) {}
  ~Lobby();
  Lobby(const Lobby&) = delete;
  Lobby& operator=(const Lobby&) = delete;

  Result<void> open();
  void add(std::shared_ptr<HttpConnection> connection, Admit admit);
  void offer_again();  // those that have stayed

 private:
  struct Guest {
    std::shared_ptr<HttpConnection> connection;
    Admit admit;
    Instant ends;
    bool has_spoken = false;
  };

  bool leaves(Guest& guest);
  void hear();
  void sweep_later();

  Bus& bus_;
  Watching& watching_;
  const Duration patience_;
  int poller_ = -1;              // an epoll, because the actor's own poll looks at each descriptor
  std::map<int, Guest> guests_;  // by descriptor
  Bus::TimerId timer_ = 0;
};

}  // namespace dfs::gateway
