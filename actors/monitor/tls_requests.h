// Shows and changes the TLS of the cluster (tls.md).
#pragma once

#include "actors/monitor/health/gateway_roll.h"
#include "actors/monitor/settings/setting_requests.h"

namespace dfs {

class TlsRequests {
 public:
  // All of them outlive the requests.
  TlsRequests(const Leadership& head, const LiveSettings& live, SettingRequests& settings,
              GatewayRoll& gateways);

  void on(const Envelope& envelope, const ChangeTls& request);
  void on(const Envelope& envelope, const GetTls& request);
  void on(const Envelope& envelope, const GetTlsAuthority& request);

 private:
  void follow_flag();

  const Leadership& head_;
  const LiveSettings& live_;
  SettingRequests& settings_;
  const GatewayRoll& gateways_;
};

}  // namespace dfs
