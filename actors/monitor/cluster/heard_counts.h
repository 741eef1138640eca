// What the actors of the cluster count (messages/counts.h), as far as it was heard of lately. In
// memory only: every head listens, so any of them can tell.
#pragma once

#include <map>
#include <string>

#include "broker/bus.h"
#include "messages/counts.h"

namespace dfs {

class HeardCounts {
 public:
  static constexpr Duration kRemembered = std::chrono::minutes(1);
  static constexpr size_t kActorsMax = 4000;
  // A page ends with the actor that reaches it, and so fits into a message.
  static constexpr size_t kPageRequests = 2000;

  void heard(const Envelope& envelope, Instant now);
  CountsList list(const std::string& after, Instant now);

 private:
  struct Entry {
    ActorCounts counts;
    Instant heard;
  };
  std::map<std::string, Entry> actors_;  // by address
};

}  // namespace dfs
