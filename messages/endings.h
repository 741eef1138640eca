// What ends at a certain time, and what time it is for the heads. The lock actor answers.
//
//   gateway → lock:  NoteCertificate → CertificateNoted;  GetHeadsTime → HeadsTime
#pragma once

#include <string>

#include "messages/message.h"

namespace dfs {

// The status names what ends within this time.
inline constexpr int64_t kEndingSoonMs = 7 * 24 * 3'600'000LL;
inline constexpr size_t kEndingsMax = 32;  // of each kind in a status, the earliest first
// The label of a token that a gateway puts into a link begins so. Nobody renews such a token.
inline constexpr const char* kLinkTokenLabel = "link to ";

struct Ending {
  std::string kind;  // "token", "access-key" or "certificate"
  std::string name;  // the label; of a certificate: HOST:PORT of the gateway
  int64_t ends_ms = 0;
  std::string user = {};
  uint64_t session = 0;
  DFS_FIELDS(kind, name, ends_ms, user, session)
};

struct CertificateNoted {
  DFS_MESSAGE(CertificateNoted)
};
// A gateway tells when its TLS certificate ends, every 10 s. It needs no ticket.
struct NoteCertificate {
  uint32_t port = 0;
  int64_t ends_ms = 0;
  using Reply = CertificateNoted;
  const char* invalid() const {
    if (port == 0 || port > 65535) return "port is not between 1 and 65535";
    return ends_ms <= 0 ? "ends_ms is missing" : nullptr;
  }
  DFS_MESSAGE(NoteCertificate, port, ends_ms)
};

struct HeadsTime {
  int64_t now_ms = 0;
  bool doubted = false;  // the clocks of the heads say something else, or have just leapt
  DFS_MESSAGE(HeadsTime, now_ms, doubted)
};
// Tells the time by which the heads judge tickets and keys. It needs no ticket.
struct GetHeadsTime {
  using Reply = HeadsTime;
  DFS_MESSAGE(GetHeadsTime)
};

}  // namespace dfs
