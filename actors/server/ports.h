// A server has six ports in a row. Others know it by the first: that of its broker.
#pragma once

#include <algorithm>
#include <charconv>
#include <cstdint>
#include <string>
#include <vector>

namespace dfs::server {

// Distances from the broker, which has three ports.
inline constexpr int kLogPort = 3;
inline constexpr int kGreeterPort = 4;
inline constexpr int kNodePort = 5;

// `endpoint` is tcp://HOST:PORT. Empty if it has another form, or if there is no such port.
inline std::string port_beside(const std::string& endpoint, int distance) {
  const size_t digits = endpoint.rfind(':') + 1;
  const char* const end = endpoint.data() + endpoint.size();
  uint16_t port = 0;
  const auto [rest, error] = std::from_chars(endpoint.data() + digits, end, port);
  if (!endpoint.starts_with("tcp://") || error != std::errc() || rest != end) return {};
  const int moved = port + distance;
  return moved < 1 || moved > UINT16_MAX ? "" : endpoint.substr(0, digits) + std::to_string(moved);
}

// The broker of the server whose node has this endpoint.
inline std::string broker_beside(const std::string& node) {
  return port_beside(node, -kNodePort);
}

// Those of both lists, each once, without `own`.
inline std::vector<std::string> known_brokers(const std::vector<std::string>& some,
                                              const std::vector<std::string>& more,
                                              const std::string& own) {
  std::vector<std::string> known;
  for (const auto* list : {&some, &more}) {
    for (const std::string& broker : *list) {
      if (broker != own && !std::ranges::contains(known, broker)) known.push_back(broker);
    }
  }
  return known;
}

}  // namespace dfs::server
