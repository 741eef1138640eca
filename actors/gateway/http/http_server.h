// HTTP over libmicrohttpd, in the actor's own poll loop, on the connections that a port gives it.
// Each request is a flow from its headers to the answer; its connection rests while the flow waits.
#pragma once

#include <memory>
#include <string>

#include "actors/gateway/http/connection.h"
#include "actors/gateway/http/http.h"
#include "actors/gateway/http/http_certificate.h"
#include "actors/gateway/http/proxies.h"
#include "actors/gateway/http/traffic.h"
#include "broker/watching.h"

namespace dfs::gateway {

struct HttpSettings {
  std::string listen = "127.0.0.1:8080";  // HOST:PORT; port 0 takes a free one
  std::string certificate = {};           // PEM, with its key: then it is HTTPS
  std::string certificate_key = {};
  uint32_t connections_max = 4096;
  // After this time without a byte, or without a request, a connection ends.
  Duration idle_timeout = std::chrono::seconds(60);
  // For S3: addresses may have control characters, and the flow itself refuses bad requests.
  bool verbatim = false;
  ProxySettings proxies = {};
};

class HttpServer {
 public:
  HttpServer(Bus& bus, Watching& watching, Traffic& traffic, HttpSettings settings,
             HttpAnswer answer);
  ~HttpServer();
  HttpServer(const HttpServer&) = delete;
  HttpServer& operator=(const HttpServer&) = delete;

  // `usage`: the certificate is no good.
  Result<void> start();
  void add(std::shared_ptr<HttpConnection> connection);
  // New connections get this certificate. Those that are open keep theirs.
  void use(std::shared_ptr<const Certificate> certificate);
  // Ends the answers that have no end. `idle` is called when no request is under way.
  void finish(std::function<void()> idle);

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace dfs::gateway
