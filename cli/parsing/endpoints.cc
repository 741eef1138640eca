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

}  // namespace dfs::cli
