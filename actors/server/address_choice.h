// Chooses the address that a server announces. The same network gives the same choice again.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace dfs::server {

// An address of an interface that is up, and is not loopback. One of IPv6 is global and lasting.
struct InterfaceAddress {
  std::string interface;
  std::string host;  // "10.0.0.1", "fd00::1"
  uint32_t prefix_bits = 24;
  bool has_carrier = true;
};

inline bool is_ipv6_host(const std::string& host) {
  return host.contains(':');
}

struct LocalNetwork {
  std::vector<InterfaceAddress> addresses;
  std::string default_interface = {};  // that of the default route
  // The source address of the route to an endpoint; empty: there is no route.
  std::function<std::string(const std::string&)> source_towards = {};
};

struct OwnPlace {
  std::string host;  // empty: the machine has no address that the others could reach
  std::string interface = {};
};

// A server with others keeps to the family of their addresses. Else it takes IPv6 only if the
// machine has no working address of IPv4. In that family, it takes the first of these that exists:
//   1. an address in the subnet of one of `heads`, which are brokers
//   2. an address of the interface of `former`
//   3. the source of the route to one of `heads`
//   4. an address of the default route's interface, or else of any interface with a carrier
//   5. loopback, if no other machine needs to reach this one
// The interface stays that of `former` in cases 3 to 5, so the server returns to it.
OwnPlace choose_address(LocalNetwork network, const OwnPlace& former,
                        const std::vector<std::string>& heads, bool is_alone);

}  // namespace dfs::server
