#include "cli/parsing/endpoints.h"

#include <charconv>

#include "broker/runtime/resolver.h"

namespace dfs::cli {

Endpoint parse_endpoint(const std::string& text) {
  const HostPort place = HostPort::of(text);
  Endpoint endpoint;
  if (place.host.empty()) return endpoint;
  endpoint.host = text.substr(0, text.rfind(':'));
  const char* end = place.port.data() + place.port.size();
  const auto [rest, error] = std::from_chars(place.port.data(), end, endpoint.port);
  if (error != std::errc() || rest != end) endpoint.port = -1;
  return endpoint;
}

std::string raft_endpoint_of(const std::string& broker) {
  const Endpoint endpoint = parse_endpoint(broker);
  const int port = endpoint.port + kBrokerPorts;
  if (endpoint.port <= 0 || port > kPortMax) return {};
  return endpoint.host + ":" + std::to_string(port);
}

std::string lock_endpoint_of(const std::string& raft) {
  const Endpoint endpoint = parse_endpoint(raft);
  if (endpoint.port <= 0 || endpoint.port >= kPortMax) return {};
  return endpoint.host + ":" + std::to_string(endpoint.port + 1);
}

std::string greeter_endpoint_of(const std::string& broker) {
  return endpoint_after(broker, kBrokerPorts + 1);
}

std::string endpoint_after(const std::string& endpoint, int distance) {
  Endpoint moved = parse_endpoint(endpoint);
  if (moved.port < 0) return {};
  moved.port += distance;
  return moved.port < 1 || moved.port > kPortMax ? std::string() : moved.text();
}

bool is_wildcard(const std::string& endpoint) {
  return endpoint.starts_with("tcp://0.0.0.0:") || endpoint.starts_with("tcp://*:") ||
         endpoint.starts_with("tcp://[::]");
}

Endpoint parse_address(const std::string& text, int default_port) {
  const std::string scheme = "tcp://";
  std::string rest = text.substr(text.starts_with(scheme) ? scheme.size() : 0);
  if (rest.empty() || rest.find_first_of("/#,\"@ \t\n") != std::string::npos) return {};
  const bool is_bare_ipv6 = !rest.starts_with('[') && rest.find(':') != rest.rfind(':');
  if (is_bare_ipv6) rest = "[" + rest + "]";
  const bool has_port = !rest.ends_with(']') && rest.find(':') != std::string::npos;
  return parse_endpoint(scheme + rest + (has_port ? "" : ":" + std::to_string(default_port)));
}

}  // namespace dfs::cli
