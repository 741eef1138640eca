// What ends soon: tokens and access keys by the table, certificates by the word of the gateways.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/replica/rows.h"
#include "broker/bus.h"
#include "messages/endings.h"

namespace dfs::lock {

class Endings {
 public:
  // Anybody can claim to be a gateway. So a note has no text, and a host has few of them.
  void note_certificate(const std::string& host, const NoteCertificate& note, Instant now);
  void tokens_changed() { looked_.reset(); }
  // `login_ms`: how long the ticket of a log-in lasts.
  Result<std::vector<Ending>> soon(Rows& rows, int64_t time_ms, int64_t login_ms, Instant now);

 private:
  struct Certificate {
    int64_t ends_ms = 0;
    Instant heard;
  };
  void forget_silent(Instant now);

  std::map<std::pair<std::string, uint32_t>, Certificate> certificates_;  // by host and port
  std::vector<Ending> tokens_;
  std::optional<Instant> looked_;  // when `tokens_` was read
};

}  // namespace dfs::lock
