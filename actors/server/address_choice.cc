#include "actors/server/address_choice.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>

namespace dfs::server {

namespace {

// Of tcp://HOST:PORT, without brackets.
std::string host_in(const std::string& endpoint) {
  const size_t begin = endpoint.find_last_of("/[") + 1;
  return endpoint.substr(begin, std::min(endpoint.find(']'), endpoint.rfind(':')) - begin);
}

bool is_in_subnet(const InterfaceAddress& own, const std::string& host) {
  const int family = is_ipv6_host(own.host) ? AF_INET6 : AF_INET;
  std::array<uint8_t, 16> mine{};
  std::array<uint8_t, 16> other{};
  if (::inet_pton(family, own.host.c_str(), mine.data()) != 1) return false;
  if (::inet_pton(family, host.c_str(), other.data()) != 1) return false;
  for (uint32_t bit = 0; bit < own.prefix_bits; ++bit) {
    if (((mine[bit / 8] ^ other[bit / 8]) & (0x80 >> bit % 8)) != 0) return false;
  }
  return true;
}

// A machine takes such an address when DHCP does not answer.
bool is_link_local(const InterfaceAddress& own) {
  return own.host.starts_with("169.254.");
}

bool is_loopback_host(const std::string& host) {
  return host.starts_with("127.") || host == "::1" || host == "localhost";
}

bool works(const InterfaceAddress& own) {
  return own.has_carrier && !is_link_local(own);
}

// At a boot, the address of one family often comes seconds before that of the other.
bool takes_ipv6(const LocalNetwork& network, const std::vector<std::string>& heads, bool is_alone) {
  const auto is_ipv6 = [](const std::string& head) { return is_ipv6_host(host_in(head)); };
  const auto is_ipv4 = [](const std::string& head) {
    return host_in(head).find_first_not_of("0123456789.") == std::string::npos;
  };
  if (!is_alone && !heads.empty()) {
    if (std::ranges::all_of(heads, is_ipv6)) return true;
    if (std::ranges::all_of(heads, is_ipv4)) return false;
  }
  const auto has = [&](bool ipv6) {
    return std::ranges::any_of(network.addresses, [&](const InterfaceAddress& own) {
      return works(own) && is_ipv6_host(own.host) == ipv6;
    });
  };
  return has(true) && !has(false);
}

// Of several that fit, the former address wins, and then the former interface.
const InterfaceAddress* best_address(const LocalNetwork& network, const OwnPlace& former,
                                     const std::function<bool(const InterfaceAddress&)>& fits) {
  const auto rank = [&](const InterfaceAddress& own) {
    return own.host == former.host ? 2 : own.interface == former.interface ? 1 : 0;
  };
  const InterfaceAddress* best = nullptr;
  for (const InterfaceAddress& own : network.addresses) {
    if (fits(own) && (best == nullptr || rank(own) > rank(*best))) best = &own;
  }
  return best;
}

}  // namespace

OwnPlace choose_address(LocalNetwork network, const OwnPlace& former,
                        const std::vector<std::string>& heads, bool is_alone) {
  std::erase_if(network.addresses, [ipv6 = takes_ipv6(network, heads, is_alone)](const auto& own) {
    return is_ipv6_host(own.host) != ipv6;
  });
  const auto best = std::bind_front(best_address, std::cref(network), std::cref(former));
  const auto is_own = [&](const std::string& host) {
    return host == former.host ||
           std::ranges::contains(network.addresses, host, &InterfaceAddress::host);
  };
  const auto is_beside_a_head = [&](const InterfaceAddress& own) {
    return std::ranges::any_of(heads, [&](const std::string& head) {
      const std::string host = host_in(head);
      return !is_own(host) && is_in_subnet(own, host);
    });
  };
  const auto is_of = [](const std::string& interface) {
    return [&interface](const InterfaceAddress& own) {
      return own.interface == interface && !is_link_local(own);
    };
  };
  const auto for_now = [&](const InterfaceAddress& own) {
    return OwnPlace{own.host, former.interface.empty() ? own.interface : former.interface};
  };

  if (const auto* own = best(is_beside_a_head)) return {own->host, own->interface};
  if (const auto* own = best(is_of(former.interface))) return for_now(*own);
  for (const std::string& head : heads) {
    const std::string source = network.source_towards(head);
    if (source.empty() || is_loopback_host(source)) continue;
    const auto* own = best([&](const InterfaceAddress& each) { return each.host == source; });
    return own != nullptr ? for_now(*own) : OwnPlace{source, former.interface};
  }
  if (const auto* own = best(is_of(network.default_interface))) return for_now(*own);
  if (const auto* own = best(works)) return {own->host, former.interface};
  const auto is_here = [](const std::string& head) { return is_loopback_host(host_in(head)); };
  const bool needs_no_network = is_alone || std::ranges::all_of(heads, is_here);
  return {needs_no_network ? "127.0.0.1" : "", former.interface};
}

}  // namespace dfs::server
