#include "actors/gateway/http/networks.h"

#include <arpa/inet.h>

#include "actors/gateway/http/text.h"

namespace dfs::gateway {

bool Network::contains(const Network& host) const {
  for (size_t bit = 0; bit < bits; ++bit) {
    if (((address[bit / 8] ^ host.address[bit / 8]) & (0x80 >> bit % 8)) != 0) return false;
  }
  return true;
}

std::optional<Network> network_in(const std::string& text) {
  const auto [address, length] = cut_at(text, '/');
  const bool is_ipv4 = !address.contains(':');
  const std::string host = (is_ipv4 ? "::ffff:" : "") + std::string(cut_at(address, '%').first);
  const size_t skipped = is_ipv4 ? kIpv4InIpv6Bits : 0;
  const std::optional<uint64_t> bits = text == address ? 128 - skipped : whole_number(length);
  Network network;
  if (!bits || *bits > 128 - skipped) return std::nullopt;
  if (inet_pton(AF_INET6, host.c_str(), network.address.data()) != 1) return std::nullopt;
  network.bits = skipped + *bits;
  return network;
}

}  // namespace dfs::gateway
