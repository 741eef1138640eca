// The forms that RFC 9110 and RFC 9112 give a request, as pure functions.
#pragma once

#include <string>
#include <string_view>

#include "messages/result.h"

namespace dfs::gateway {

struct RequestTarget {
  std::string path;  // not decoded; "*" asks about the whole server
  std::string host;  // of the absolute form; it replaces the header Host
};
// Reads the target of a request line, without its query (RFC 9112, 3.2).
Result<RequestTarget> request_target(std::string_view method, std::string_view text);

// Whether `text` can be the value of Host: a name or an address, and perhaps a port.
bool is_host(std::string_view text);
// Whether a header can have this name and this value (RFC 9110, 5.1 and 5.5).
bool is_field(std::string_view name, std::string_view value);

// Judges the value of Transfer-Encoding (RFC 9112, 6.1 and 6.3). `unsupported`: it has a coding
// besides chunked. `invalid`: nobody can tell where the body ends.
Result<void> check_transfer_coding(std::string_view codings, std::string_view version);

// Who has this IP address, as far as limits go: an IPv4 address, or the /64 of an IPv6 address.
// Empty if `address` is none.
std::string client_network(const std::string& address);

}  // namespace dfs::gateway
