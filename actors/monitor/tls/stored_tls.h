// The TLS of the cluster as its stored settings have it: how it changes, and what a gateway gets.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "actors/monitor/settings/catalog.h"
#include "actors/monitor/tls/x509.h"
#include "messages/cluster/tls.h"

namespace dfs::tls {

inline constexpr size_t kChallengesMax = 100;  // a further one displaces the oldest
inline constexpr int64_t kChallengeLastsMs = 3'600'000;

// A gateway with a good key.
struct Applicant {
  GatewayTls told;
  std::string source = {};    // the IP address of its report
  std::string endpoint = {};  // of the node of its server; empty: it runs apart
};

class StoredTls {
 public:
  explicit StoredTls(const SettingValues& values);

  bool is_decided() const { return is_on_.has_value(); }
  bool is_on() const { return is_on_.value_or(false); }
  const char* source() const;
  Result<TlsAuthority> authority() const;
  TlsStatus status() const;  // without gateways

  // The settings that the request touches. Error: `usage`.
  Result<std::vector<CheckedSetting>> changed_by(const ChangeTls& request, int64_t now_ms) const;

  // Those of the certificate that this gateway gets.
  std::vector<std::string> names_for(const Applicant& gateway) const;
  // Without `gateway`: what anybody may know.
  TlsOrders orders_for(const Applicant* gateway, int64_t now_ms) const;

 private:
  CheckedSetting switched(bool on) const;
  Result<CheckedSetting> turned_on(const ChangeTls& request) const;
  Result<CheckedSetting> with_challenge(const std::string& answer, int64_t now_ms) const;
  Result<void> add_certificate(const Applicant& gateway, int64_t now_ms, TlsOrders& orders) const;

  std::optional<bool> is_on_;
  int64_t lasts_ms_ = 30 * 24 * 3'600'000LL;
  std::vector<std::string> names_;
  std::vector<std::string> s3_names_;
  Pair authority_;
  Pair pair_;
  std::vector<std::string> challenges_;  // "END_MS ANSWER", the oldest first
};

}  // namespace dfs::tls
