// How long the clients of gateways wait after failed log-ins. They all have the source of their
// gateway, so the gateway names each (messages/doors/relayed.h).
//
// Nothing proves such a name. So whoever invents clients is still limited as one gateway.
#pragma once

#include <string>

#include "actors/accounts/passwords/throttle.h"
#include "messages/remembered.h"

namespace dfs::lock {

// Each key may fail `burst` times at once, and then once in each `period`. Pure, on one thread.
class Allowance {
 public:
  Allowance(uint32_t burst, Duration period) : burst_(burst), period_(period) {}

  Duration wait(const std::string& key, Instant now);
  void take(const std::string& key, Instant now) { move(key, now, period_); }
  void give_back(const std::string& key, Instant now) { move(key, now, -period_); }

 private:
  void move(const std::string& key, Instant now, Duration by);

  uint32_t burst_;
  Duration period_;
  Remembered<Instant> whole_at_{Throttle::kKeysMax};  // when the key has its whole burst again
};

struct RelayedLogIn {
  std::string gateway;  // the source of the request
  std::string client;   // what the gateway says
  std::string user;     // empty: a sign-up
};

// Pure, on one thread. The limits nest: one client with one name cannot use up the allowance of
// that client or of that user, and one client cannot use up that of its gateway.
class RelayedLogIns {
 public:
  static constexpr uint32_t kBurst = 30;  // of a client, and of a user
  static constexpr Duration kPeriod = std::chrono::seconds(10);
  static constexpr uint32_t kGatewayBurst = 300;
  static constexpr Duration kGatewayPeriod = std::chrono::seconds(1);

  // These three as in Throttle.
  Duration wait(const RelayedLogIn& log_in, Instant now);
  void attempt(const RelayedLogIn& log_in, Instant now);
  void succeeded(const RelayedLogIn& log_in, Instant now);

  // A client that repeats an old password guesses nothing, so only its first try counts. `guess`
  // stands for the password and for what it was compared with.
  void failed(const RelayedLogIn& log_in, const std::string& guess);
  bool has_failed(const RelayedLogIn& log_in, const std::string& guess);

 private:
  Throttle pairs_{std::chrono::seconds(60)};  // of a client and a user name
  Allowance clients_{kBurst, kPeriod};
  Allowance users_{kBurst, kPeriod};
  Allowance gateways_{kGatewayBurst, kGatewayPeriod};
  Remembered<bool> failed_{Throttle::kKeysMax};
};

}  // namespace dfs::lock
