#include "actors/gateway/servers.h"

namespace dfs::gateway {

Servers::Servers(Bus& bus, Watching& watching, Traffic& traffic, const GatewaySettings& settings,
                 HttpAnswer answer_web, HttpAnswer answer_s3)
    : web_(bus, watching, traffic, settings.http, std::move(answer_web)) {
  if (settings.s3.listen.empty()) return;
  HttpSettings http = settings.http;
  http.verbatim = true;
  s3_.emplace(bus, watching, traffic, std::move(http), std::move(answer_s3));
}

Result<void> Servers::start() {
  DFS_CHECK(web_.start());
  return s3_ ? s3_->start() : Result<void>();
}

void Servers::add(Kind kind, std::shared_ptr<HttpConnection> connection) {
  (kind == Kind::s3 && s3_ ? *s3_ : web_).add(std::move(connection));
}

void Servers::use(const std::shared_ptr<const Certificate>& certificate) {
  web_.use(certificate);
  if (s3_) s3_->use(certificate);
}

void Servers::finish(std::function<void()> idle) {
  web_.finish([this, idle = std::move(idle)] { s3_ ? s3_->finish(idle) : idle(); });
}

}  // namespace dfs::gateway
