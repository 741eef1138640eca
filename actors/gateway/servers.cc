#include "actors/gateway/servers.h"

namespace dfs::gateway {

Servers::Servers(Bus& bus, Watching& watching, Traffic& traffic, const GatewaySettings& settings,
                 HttpAnswer answer_web, HttpAnswer answer_s3)
    : bus_(bus),
      watching_(watching),
      traffic_(traffic),
      http_(settings.http),
      answer_web_(std::move(answer_web)),
      answer_s3_(std::move(answer_s3)),
      gate_(bus),
      lobby_(bus, watching, settings.http.idle_timeout) {}

Result<void> Servers::start() {
  for (const Kind kind : {Kind::web, Kind::s3}) DFS_CHECK(server_for(kind, false));
  return lobby_.open();
}

Result<HttpServer*> Servers::server_for(Kind kind, bool speaks_tls) {
  const Key key(kind, speaks_tls);
  if (const auto known = servers_.find(key); known != servers_.end()) return known->second.get();
  HttpSettings http = http_;
  http.verbatim = kind == Kind::s3;
  http.certificate = speaks_tls ? certificate_->text().chain : "";
  http.certificate_key = speaks_tls ? certificate_->text().key : "";
  HttpAnswer answer = kind == Kind::s3 ? answer_s3_ : answer_web_;
  if (!speaks_tls) answer = gate_.before_plain(kind, answer);
  if (speaks_tls && kind == Kind::web) answer = gate_.before_secure(answer);
  auto made = std::make_unique<HttpServer>(bus_, watching_, traffic_, std::move(http), answer);
  DFS_CHECK(made->start());
  if (speaks_tls) made->use(certificate_);
  return servers_.emplace(key, std::move(made)).first->second.get();
}

void Servers::add(Kind kind, std::shared_ptr<HttpConnection> connection) {
  if (kind == Kind::redirect || gate_.rules().scheme == Scheme::http) {
    admit(kind, connection, false);
  } else {
    lobby_.add(std::move(connection), std::bind_front(&Servers::admit, this, kind));
  }
}

// A connection ends if no server takes it.
bool Servers::admit(Kind kind, const std::shared_ptr<HttpConnection>& connection, bool speaks_tls) {
  if (speaks_tls && !certificate_) return gate_.rules().scheme == Scheme::http;
  if (const Result<HttpServer*> server = server_for(kind, speaks_tls)) {
    (*server)->add(connection);
  } else {
    bus_.log(Level::error, "a connection finds no server", {{"why", server.error().text}});
  }
  return true;
}

void Servers::use(const std::shared_ptr<const Certificate>& certificate) {
  certificate_ = certificate;
  for (const auto& [key, server] : servers_) {
    if (key.second) server->use(certificate);
  }
  lobby_.offer_again();
}

void Servers::follow(PlainRules rules) {
  if (rules.scheme == Scheme::http) certificate_.reset();
  gate_.use(std::move(rules));
  lobby_.offer_again();
}

void Servers::finish(std::function<void()> idle) {
  const auto one_less = [busy = std::make_shared<size_t>(servers_.size() + 1),
                         idle = std::move(idle)] {
    if (--*busy == 0) idle();
  };
  for (const auto& [key, server] : servers_) server->finish(one_less);
  one_less();
}

}  // namespace dfs::gateway
