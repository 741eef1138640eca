// A gateway sends LogIn and SignUp from the address "client/ID/for/CLIENT". CLIENT names the
// machine that asked the gateway. The lock actor counts failures by it.
//
// Such a request does not get `busy` when it comes too soon, because a client would repeat it until
// its deadline. It gets `denied` with the reason "throttled" and with retry_after_ms.
#pragma once

#include <string>
#include <string_view>

namespace dfs {

inline constexpr std::string_view kRelayedMark = "/for/";
inline constexpr size_t kRelayedClientBytesMax = 48;

// The CLIENT of an address: an IP address or a network. Empty if the address names none.
inline std::string relayed_client(std::string_view address) {
  const size_t mark = address.find(kRelayedMark);
  if (mark == address.npos) return {};
  const std::string_view client = address.substr(mark + kRelayedMark.size());
  const bool plain = client.find_first_not_of("0123456789abcdef.:/") == client.npos;
  return plain && client.size() <= kRelayedClientBytesMax ? std::string(client) : std::string();
}

}  // namespace dfs
