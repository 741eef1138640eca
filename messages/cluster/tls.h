// The conversation "tls": the certificates that the cluster has for its gateways.
//
//   administrator → monitor:  ChangeTls → SettingsChanged;  GetTls → TlsStatus
//   anybody → monitor:        GetTlsAuthority → TlsAuthority
//
// A gateway tells its names, and gets its certificate, with ReportGateway (health.h).
#pragma once

#include <algorithm>
#include <string>
#include <vector>

#include "messages/cluster/stored_settings.h"

namespace dfs {

inline constexpr size_t kTlsNamesMax = 64;  // of the administrator, and of each gateway
inline constexpr size_t kTlsNameBytesMax = 253;
inline constexpr size_t kTlsPemBytesMax = 64 * 1024;
inline constexpr uint64_t kTlsLastsMsMin = 10'000;
inline constexpr uint64_t kTlsLastsMsMax = 397 * 24 * 3'600'000ULL;

// The stored settings with these names have no flag. Only ChangeTls changes them.
namespace tls_setting {
inline constexpr const char* kSwitch = "tls";
inline constexpr const char* kAuthority = "tls-authority";
inline constexpr const char* kPair = "tls-pair";
inline constexpr const char* kChallenges = "tls-challenges";
inline bool is_one(const std::string& name) {
  return name == kSwitch || name == kAuthority || name == kPair || name == kChallenges;
}
}  // namespace tls_setting

// Where a certificate comes from.
namespace tls_source {
inline constexpr const char* kNone = "none";
inline constexpr const char* kAuthority = "authority";  // that of the cluster
inline constexpr const char* kStored = "stored";
inline constexpr const char* kFiles = "files";  // of one gateway
}  // namespace tls_source

inline bool are_few_tls_names(const std::vector<std::string>& names) {
  const auto is_long = [](const std::string& name) { return name.size() > kTlsNameBytesMax; };
  return names.size() <= kTlsNamesMax && std::ranges::none_of(names, is_long);
}

// What a gateway tells about its TLS.
struct GatewayTls {
  std::vector<std::string> names = {};  // the names and addresses of its machine
  std::string stamp = {};               // of the cluster's certificate that it has
  bool has_files = false;               // so it needs no certificate of the cluster
  bool is_wanted = false;               // its server has the flag --tls
  bool is_exposed = false;              // it serves plain HTTP on another address than loopback
  DFS_FIELDS(names, stamp, has_files, is_wanted, is_exposed)
};

// What the leader answers to that.
struct TlsOrders {
  bool is_on = false;
  std::string stamp = {};  // these three come only if the gateway has another stamp
  std::string chain = {};  // PEM
  Blob key = {};
  std::string authority = {};                // PEM, if the cluster has signed `chain`
  std::string trouble = {};                  // why there is no certificate
  std::vector<std::string> challenges = {};  // of ACME, each as TOKEN.THUMBPRINT
  DFS_FIELDS(is_on, stamp, chain, key, authority, trouble, challenges)
};

// Changes the TLS of all gateways. Errors: `usage`, `unsupported` (a head is too old).
struct ChangeTls {
  std::string action;  // "on", "off", "set", "unset", "new-authority" or "challenge"
  // With "on". No names and 0 change nothing; one empty name removes all.
  std::vector<std::string> names = {};
  uint64_t lasts_ms = 0;
  std::string chain = {};  // with "set": PEM
  Blob key = {};
  std::string challenge = {};
  using Reply = SettingsChanged;
  const char* invalid() const {
    if (!are_few_tls_names(names)) return "there are more than 64 names, or a name is long";
    if (lasts_ms != 0 && (lasts_ms < kTlsLastsMsMin || lasts_ms > kTlsLastsMsMax))
      return "a certificate lasts from 10 s to 397 days";
    if (std::max(chain.size(), key.bytes.size()) > kTlsPemBytesMax)
      return "the chain or the key has more than 64 KiB";
    const bool is_long = std::max(action.size(), challenge.size()) > kTlsNameBytesMax;
    return is_long ? "the action or the challenge is long" : nullptr;
  }
  DFS_NUMBERED_MESSAGE(ChangeTls, 630, action, names, lasts_ms, chain, key, challenge)
};

struct TlsOfGateway {
  std::string gateway;
  std::string source = {};  // a tls_source
  int64_t ends_ms = 0;
  std::vector<std::string> names = {};  // empty with files
  DFS_FIELDS(gateway, source, ends_ms, names)
};

// The TLS of the cluster, and the certificate that each gateway serves.
struct TlsStatus {
  std::string source;                   // a tls_source; "none": TLS is off
  std::vector<std::string> names = {};  // that the administrator has added
  uint64_t lasts_ms = 0;
  std::string fingerprint = {};  // of the authority; empty: there is none
  std::vector<TlsOfGateway> gateways = {};
  DFS_NUMBERED_MESSAGE(TlsStatus, 632, source, names, lasts_ms, fingerprint, gateways)
};
// Asks for the state of TLS.
struct GetTls {
  using Reply = TlsStatus;
  DFS_NUMBERED_MESSAGE(GetTls, 631)
};

// The certificate of the cluster's own authority.
struct TlsAuthority {
  std::string certificate;       // PEM
  std::string fingerprint = {};  // SHA-256, as openssl prints it
  DFS_NUMBERED_MESSAGE(TlsAuthority, 634, certificate, fingerprint)
};
// Asks for the certificate that clients must trust. Error: `not_found`.
struct GetTlsAuthority {
  using Reply = TlsAuthority;
  DFS_NUMBERED_MESSAGE(GetTlsAuthority, 633)
};

}  // namespace dfs
