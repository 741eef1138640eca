// IP addresses and networks, as "10.0.0.7", "10.0.0.0/8" or "fd00::/8".
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>

namespace dfs::gateway {

inline constexpr size_t kIpv4InIpv6Bits = 96;

// An address of IPv4 has its place in IPv6.
struct Network {
  std::array<uint8_t, 16> address = {};
  size_t bits = 128;

  bool contains(const Network& host) const;
};

std::optional<Network> network_in(const std::string& text);

}  // namespace dfs::gateway
