// Makes and reads certificates, with GnuTLS. Any thread may call these.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "messages/result.h"

namespace dfs::tls {

struct Pair {
  std::string chain = {};  // PEM; empty: there is no pair
  std::string key = {};
  bool operator==(const Pair&) const = default;
};

// Of the first certificate of a chain.
struct CertificateFacts {
  int64_t begins_ms = 0;
  int64_t ends_ms = 0;
  std::string fingerprint = {};
  std::vector<std::string> names = {};
};

// New keys are on the curve P-256. Certificates begin a day early, for clients with slow clocks.
Result<Pair> make_authority(int64_t now_ms);
// `names` are DNS names and IP addresses. It takes about a millisecond.
Result<Pair> issue(const Pair& authority, const std::vector<std::string>& names, int64_t now_ms,
                   int64_t ends_ms);

Result<CertificateFacts> facts_of(const std::string& chain);
// `usage`: clients would refuse a server with this pair.
Result<void> check_pair(const Pair& pair, int64_t now_ms);

}  // namespace dfs::tls
