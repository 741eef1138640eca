// Who uses the connections of one port. A party gets its share of the requests under way. When the
// port is full, connections without a request make room. All actors of the gateway use it.
#pragma once

#include <list>
#include <memory>
#include <optional>
#include <string>

#include "actors/gateway/http/guarded.h"
#include "broker/bus.h"
#include "messages/fair_share.h"

namespace dfs::gateway {

class Occupant;

class Occupancy {
 public:
  static constexpr Duration kIdleMax = std::chrono::seconds(1);  // while the port is full
  static constexpr size_t kDisplacedMax = 16;                    // by one call

  explicit Occupancy(uint32_t connections_max) : connections_max_(connections_max) {}

  // A client waits for the port. Idle connections end now, and else busy ones after their answer.
  void make_room(Instant now);

 private:
  friend class Occupant;
  struct Table {
    FairShares requests;
    std::list<Occupant*> idle;  // the longest idle comes first
    std::list<Occupant*> others;
    size_t wanted = 0;  // so many more answers end their connection
  };

  const uint32_t connections_max_;
  Guarded<Table> table_;
};

// One connection.
class Occupant {
 public:
  Occupant(std::shared_ptr<Occupancy> port, int socket);
  ~Occupant();
  Occupant(const Occupant&) = delete;
  Occupant& operator=(const Occupant&) = delete;

  // Call it before the former descriptor is closed; -1: there is no other.
  void move_to(int socket);
  // False if the party has its share. A request counts once.
  bool begin_request(const std::string& party);
  void end_request();
  // Whether the connection shall end after the present answer.
  bool gives_way();

 private:
  friend class Occupancy;
  void set_idle(Occupancy::Table& table, bool is_idle);

  const std::shared_ptr<Occupancy> port_;
  // The lock of the port guards the rest.
  int socket_;
  bool is_idle_ = true;
  std::optional<Instant> seen_idle_;  // by make_room()
  std::list<Occupant*>::iterator place_;
  FairShares::Seat request_;
};

}  // namespace dfs::gateway
