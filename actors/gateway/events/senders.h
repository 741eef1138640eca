// One sender for each webhook. The webhooks may change while the gateway runs.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "actors/gateway/events/sender.h"
#include "actors/gateway/events/webhooks.h"

namespace dfs::gateway {

class EventSenders {
 public:
  // `root` is the directory of the buckets.
  EventSenders(Client& client, Watching& watching, Traffic& traffic, std::string gateway_key,
               std::string root)
      : client_(client),
        watching_(watching),
        traffic_(traffic),
        gateway_key_(std::move(gateway_key)),
        root_(std::move(root)) {}

  // Opens the senders that are missing. They send nothing before change().
  Result<void> open(const Webhooks& webhooks);
  // Ends the senders that `wanted` lacks or has in another form, and lets all others send.
  Task<Result<void>> change(Webhooks wanted);
  void stop(std::function<void()> stopped);

 private:
  struct Sending {
    PostSettings settings;
    std::unique_ptr<EventSender> sender;
  };

  Client& client_;
  Watching& watching_;
  Traffic& traffic_;
  const std::string gateway_key_;
  const std::string root_;
  std::map<std::string, Sending> senders_;
  TaskScope stopping_;  // last: its flows use the senders
};

}  // namespace dfs::gateway
