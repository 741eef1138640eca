// Follows what the heads say about TLS: the scheme, and the cluster's certificate for this gateway.
#pragma once

#include <functional>
#include <string>

#include "actors/gateway/http/http_certificate.h"
#include "actors/gateway/tls/plain_gate.h"
#include "messages/cluster/health.h"

namespace dfs::gateway {

class ClusterTls {
 public:
  using Take = std::function<Result<void>(const CertificateText&)>;

  // Without a key, a gateway gets no certificate. So it goes on with plain HTTP.
  ClusterTls(GatewayTls own, bool has_key, Take take);

  void follow(const GatewayOrders& orders);

  const GatewayTls& own() const { return own_; }
  Scheme scheme() const { return scheme_; }
  bool has_heard() const { return has_heard_; }
  const std::vector<std::string>& challenges() const { return challenges_; }
  const std::string& authority() const { return authority_; }  // PEM; empty: not the cluster's
  const std::string& trouble() const { return trouble_; }

 private:
  GatewayTls own_;
  const bool has_key_;
  const Take take_;
  Scheme scheme_;
  bool has_heard_ = false;
  std::vector<std::string> challenges_;
  std::string authority_;
  std::string trouble_;
};

}  // namespace dfs::gateway
