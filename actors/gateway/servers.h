// The HTTP servers of one actor of a gateway: one for each port.
#pragma once

#include <optional>

#include "actors/gateway/gateway.h"

namespace dfs::gateway {

class Servers {
 public:
  enum class Kind { web, s3 };

  Servers(Bus& bus, Watching& watching, Traffic& traffic, const GatewaySettings& settings,
          HttpAnswer answer_web, HttpAnswer answer_s3);

  // These are as in HttpServer.
  Result<void> start();
  void add(Kind kind, std::shared_ptr<HttpConnection> connection);
  void use(const std::shared_ptr<const Certificate>& certificate);
  void finish(std::function<void()> idle);

 private:
  HttpServer web_;
  std::optional<HttpServer> s3_;
};

}  // namespace dfs::gateway
