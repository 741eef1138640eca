// The names and IP addresses that a certificate can have.
#pragma once

#include <string>

namespace dfs::tls {

// 4 or 16 bytes; empty: `name` is no IP address.
std::string address_bytes(const std::string& name);
// In lower case and without brackets. Empty unless it is an address, a DNS name or *.DOMAIN.
std::string host_name(std::string text);
// The same for the host of SCHEME://HOST:PORT.
std::string host_of_url(const std::string& url);
// Whether no site of the internet can have this host_name().
bool is_private_name(const std::string& name);

}  // namespace dfs::tls
