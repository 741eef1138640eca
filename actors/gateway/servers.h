// The HTTP servers of one actor of a gateway: for each port one without TLS, and one with it.
#pragma once

#include <map>

#include "actors/gateway/gateway.h"
#include "actors/gateway/tls/lobby.h"
#include "actors/gateway/tls/plain_gate.h"

namespace dfs::gateway {

class Servers {
 public:
  using Kind = PortKind;

  Servers(Bus& bus, Watching& watching, Traffic& traffic, const GatewaySettings& settings,
          HttpAnswer answer_web, HttpAnswer answer_s3);

  // These are as in HttpServer.
  Result<void> start();
  void add(Kind kind, std::shared_ptr<HttpConnection> connection);
  void use(const std::shared_ptr<const Certificate>& certificate);
  void finish(std::function<void()> idle);

  void follow(PlainRules rules);

 private:
  using Key = std::pair<Kind, bool>;  // and whether it speaks TLS

  Result<HttpServer*> server_for(Kind kind, bool speaks_tls);
  bool admit(Kind kind, const std::shared_ptr<HttpConnection>& connection, bool speaks_tls);

  Bus& bus_;
  Watching& watching_;
  Traffic& traffic_;
  const HttpSettings http_;
  const HttpAnswer answer_web_;
  const HttpAnswer answer_s3_;
  std::shared_ptr<const Certificate> certificate_;
  PlainGate gate_;
  std::map<Key, std::unique_ptr<HttpServer>> servers_;  // each starts when it is first needed
  Lobby lobby_;
};

}  // namespace dfs::gateway
