// Addresses of the form tcp://HOST:PORT, where HOST is a name, an IPv4 address, or an IPv6 address
// in brackets.
#pragma once

#include <string>

namespace dfs::cli {

// A broker takes three ports from its own on; the raft port of a head is the one after them.
inline constexpr int kBrokerPorts = 3;
inline constexpr int kPortMax = 65535;

struct Endpoint {
  std::string host;  // with its scheme: "tcp://10.0.0.1"
  int port = -1;

  std::string text() const { return host + ":" + std::to_string(port); }
};

// The port is -1 when `text` has another form.
Endpoint parse_endpoint(const std::string& text);

// Where the other heads reach the lock actor beside the monitor at `raft`: on the next port. Empty
// when there is none.
std::string lock_endpoint_of(const std::string& raft);

// Where the other heads reach the monitor beside the broker at `broker`, unless it was told
// otherwise; empty when `broker` is no address or leaves no port for it.
std::string raft_endpoint_of(const std::string& broker);

// Where a head or a server tells new clients the public key of the cluster. Empty: no such port.
std::string greeter_endpoint_of(const std::string& broker);

// `endpoint` with a port that is `distance` higher. Empty when there is no such port.
std::string endpoint_after(const std::string& endpoint, int distance);

// Whether `endpoint` means all addresses of this machine.
bool is_wildcard(const std::string& endpoint);

// Reads an address as people type it: HOST, HOST:PORT or tcp://HOST:PORT. The port is -1 for any
// other text.
Endpoint parse_address(const std::string& text, int default_port);

}  // namespace dfs::cli
