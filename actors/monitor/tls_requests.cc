#include "actors/monitor/tls_requests.h"

#include "actors/monitor/tls/stored_tls.h"

namespace dfs {

TlsRequests::TlsRequests(const Leadership& head, const LiveSettings& live,
                         SettingRequests& settings, GatewayRoll& gateways)
    : head_(head), live_(live), settings_(settings), gateways_(gateways) {
  gateways.wants_tls = [this] { follow_flag(); };
}

void TlsRequests::on(const Envelope& envelope, const ChangeTls& request) {
  if (head_.replica.level() < kFencingLevel) {
    return head_.service.refuse(
        envelope, {Code::unsupported, "some heads are too old for this; upgrade all heads first"});
  }
  settings_.store(envelope, [request, now_ms = head_.replica.time_ms()](const SettingValues& all) {
    return tls::StoredTls(all).changed_by(request, now_ms);
  });
}

// After a failure, the next report of that server tries again.
void TlsRequests::follow_flag() {
  if (head_.replica.level() < kFencingLevel) return;
  settings_.store_unasked([now_ms = head_.replica.time_ms()](
                              const SettingValues& all) -> Result<std::vector<CheckedSetting>> {
    const tls::StoredTls stored(all);
    if (stored.is_decided()) return Error{Code::exists, "an administrator has decided"};
    return stored.changed_by(ChangeTls{"on"}, now_ms);
  });
}

void TlsRequests::on(const Envelope& envelope, const GetTls& request) {
  head_.service.read(envelope, request, [this](Rows&, const GetTls&) {
    TlsStatus status = tls::StoredTls(live_.values()).status();
    status.gateways = gateways_.certificates();
    return Result<TlsStatus>(std::move(status));
  });
}

void TlsRequests::on(const Envelope& envelope, const GetTlsAuthority& request) {
  head_.service.read(envelope, request, [this](Rows&, const GetTlsAuthority&) {
    return tls::StoredTls(live_.values()).authority();
  });
}

}  // namespace dfs
