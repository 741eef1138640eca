// Listens on one port for all actors of a gateway, and deals the connections out to them.
#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/gateway/http/connection.h"
#include "actors/gateway/http/traffic.h"
#include "broker/watching.h"

namespace dfs::gateway {

class HttpPort {
 public:
  // While the port is full, new connections wait in the kernel. It looks again after this time.
  static constexpr Duration kFullPause = std::chrono::milliseconds(10);
  // Connections must wait for so long to make an overload. It ends after so long without a wait.
  static constexpr Duration kOverloadAfter = std::chrono::seconds(5);

  // `actor` is the one with the fewest open connections; of several, the first.
  using HandOver = std::function<void(size_t actor, std::shared_ptr<HttpConnection>)>;

  // `traffic` must outlive the connections.
  HttpPort(Bus& bus, Watching& watching, Traffic& traffic, size_t actors, uint32_t connections_max,
           HandOver hand_over);
  ~HttpPort() { close(); }
  HttpPort(const HttpPort&) = delete;
  HttpPort& operator=(const HttpPort&) = delete;

  // `listen` is HOST:PORT; port 0 takes a free one. `usage`: it is no such address; `unavailable`:
  // the port is taken.
  Result<void> open(const std::string& listen);
  // Takes no more connections.
  void close();

  uint16_t number() const { return number_; }
  const std::string& address() const { return address_; }  // HOST:PORT, with the real port
  bool is_exposed() const;       // it listens on another address than loopback
  std::string overload() const;  // why new connections wait; empty: they do not

 private:
  using Counts = std::vector<std::atomic<uint32_t>>;
  class Seat;

  void watch();
  void accept_waiting();
  bool accept_one();
  void pause();
  void note_wait(std::string why);

  Bus& bus_;
  Watching& watching_;
  Traffic& traffic_;
  const uint32_t connections_max_;
  const HandOver hand_over_;
  const std::shared_ptr<Counts> open_;  // connections, by actor
  const std::shared_ptr<Occupancy> occupancy_ = std::make_shared<Occupancy>(connections_max_);
  int socket_ = -1;
  uint16_t number_ = 0;
  std::string address_;
  Bus::TimerId timer_ = 0;
  Instant last_wait_;
  Duration waited_ = {};  // the sum of the pauses of this overload
  std::string why_waiting_;
};

}  // namespace dfs::gateway
