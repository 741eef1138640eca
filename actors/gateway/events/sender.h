// Sends the events of one target, one after the other, while the heads let this gateway do so. The
// log of the heads is its only queue.
#pragma once

#include "actors/client/client.h"
#include "actors/gateway/http/http_poster.h"
#include "actors/gateway/http/traffic.h"
#include "messages/doors/key_events.h"

namespace dfs::gateway {

class EventSender {
 public:
  EventSender(Client& client, Watching& watching, std::string gateway_key, TargetName target,
              PostSettings settings, Traffic::Webhook& counts);
  ~EventSender();

  Result<void> open();
  void start();  // after open(); twice is harmless
  // Stores the place, and leaves the target to other gateways. It waits for the heads for 1 s.
  Task<void> stop();

 private:
  Task<void> hold();
  void heard(const Result<TargetHeld>& reply, Instant asked);
  void pause();
  Task<void> send_all();
  Task<void> send(const KeyEvent& event);
  void complain(const char* what, const Error& why);

  Client& client_;
  Bus& bus_;
  const std::string gateway_key_;
  const TargetName target_;
  const uint64_t id_;
  Traffic::Webhook& counts_;
  HttpPoster poster_;
  EventPlace place_;       // the webhook has taken all events before it
  Instant sure_until_{};   // no other gateway sends before this time
  int64_t unsent_ms_ = 0;  // the time of the event that is on its way; 0: none is
  std::map<std::string, Instant> next_complaint_;  // by its text
  Bus::TimerId lapse_ = 0;
  TaskScope sending_;  // these two last: their flows use all of the above
  TaskScope holding_;
};

}  // namespace dfs::gateway
