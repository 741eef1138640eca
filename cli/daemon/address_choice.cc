#include "cli/daemon/address_choice.h"

#include <arpa/inet.h>

#include <algorithm>
#include <optional>

#include "broker/runtime/resolver.h"

namespace dfs::cli {

namespace {

std::optional<uint32_t> ipv4_of(const std::string& host) {
  in_addr number{};
  if (::inet_pton(AF_INET, host.c_str(), &number) != 1) return std::nullopt;
  return ntohl(number.s_addr);
}

bool is_in_subnet(const InterfaceAddress& own, const std::string& host) {
  const std::optional<uint32_t> mine = ipv4_of(own.host);
  const std::optional<uint32_t> other = ipv4_of(host);
  return mine && other && uint64_t{*mine ^ *other} >> (32 - own.prefix_bits) == 0;
}

// A machine takes such an address when DHCP does not answer.
bool is_link_local(const InterfaceAddress& own) {
  return own.host.starts_with("169.254.");
}

bool is_loopback_host(const std::string& host) {
  return host.starts_with("127.") || host == "::1" || host == "localhost";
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

OwnPlace choose_address(const LocalNetwork& network, const OwnPlace& former,
                        const std::vector<std::string>& heads, bool is_alone) {
  const auto best = std::bind_front(best_address, std::cref(network), std::cref(former));
  const auto is_own = [&](const std::string& host) {
    return host == former.host ||
           std::ranges::count(network.addresses, host, &InterfaceAddress::host) > 0;
  };
  const auto is_beside_a_head = [&](const InterfaceAddress& own) {
    return std::ranges::any_of(heads, [&](const std::string& head) {
      const std::string host = HostPort::of(head).host;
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
  const auto works = [](const InterfaceAddress& own) {
    return own.has_carrier && !is_link_local(own);
  };
  if (const auto* own = best(works)) return {own->host, former.interface};
  const auto is_here = [](const std::string& head) {
    return is_loopback_host(HostPort::of(head).host);
  };
  const bool needs_no_network = is_alone || std::ranges::all_of(heads, is_here);
  return {needs_no_network ? "127.0.0.1" : "", former.interface};
}

}  // namespace dfs::cli
