#include "actors/gateway/tls/cluster_tls.h"

namespace dfs::gateway {

ClusterTls::ClusterTls(GatewayTls own, bool has_key, Take take)
    : own_(std::move(own)),
      has_key_(has_key),
      take_(std::move(take)),
      scheme_(own_.has_files || own_.is_wanted ? Scheme::https : Scheme::unknown) {}

void ClusterTls::follow(const GatewayOrders& orders) {
  const TlsOrders& tls = orders.tls;
  has_heard_ = true;
  challenges_ = tls.challenges;
  if (own_.has_files) return;
  // Heads that wait for their restore know neither the key nor the settings.
  if (!orders.refusal.empty()) {
    if (scheme_ != Scheme::https) scheme_ = tls.is_on && has_key_ ? Scheme::https : Scheme::http;
    trouble_ = scheme_ == Scheme::https ? orders.refusal : "";
    return;
  }
  scheme_ = tls.is_on ? Scheme::https : Scheme::http;
  trouble_ = tls.trouble;
  if (!tls.is_on) own_.stamp = authority_ = "";
  if (tls.stamp.empty()) return;
  if (const Result<void> taken = take_({tls.chain, tls.key.bytes}); !taken) {
    trouble_ = taken.error().text;
    return;
  }
  own_.stamp = tls.stamp;
  authority_ = tls.authority;
}

}  // namespace dfs::gateway
