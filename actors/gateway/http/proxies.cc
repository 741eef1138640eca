#include "actors/gateway/http/proxies.h"

#include <algorithm>

#include "actors/gateway/http/forms.h"
#include "actors/gateway/http/text.h"

namespace dfs::gateway {

namespace {

// The first names of the gateway's own paths.
constexpr std::string_view kOwnTopNames = "api assets dav health metrics s share";

std::string without_last_slash(std::string_view prefix) {
  if (prefix.ends_with('/')) prefix.remove_suffix(1);
  return std::string(prefix);
}

// A prefix goes into cookies, headers, pages and XML. With these characters it needs no escapes.
const char* bad_prefix(const std::string& prefix) {
  if (prefix.size() > kPathPrefixBytesMax) return "is longer than 200 bytes";
  if (!prefix.empty() && prefix[0] != '/') return "does not begin with a slash";
  if (encoded_path(prefix) != prefix) return "may have only letters, digits and / - . _ ~";
  for (const char* const name : {"//", "/./", "/../"}) {
    if ((prefix + "/").contains(name)) return "has an empty name, . or ..";
  }
  return nullptr;
}

bool hides_own_paths(std::string_view prefix) {
  return !prefix.empty() && is_among(cut_at(prefix.substr(1), '/').first, kOwnTopNames);
}

// A proxy may append its value to what its client has sent. So only the last one counts.
std::string last_value(const HttpRequest& request, std::string_view name) {
  const std::string all = request.header(name);
  const std::vector<std::string_view> items = items_of(all, ',');
  return items.empty() ? std::string() : std::string(items.back());
}

// Some proxies add the port: "10.0.0.7:4711", "[fd00::7]:4711".
std::string address_of_hop(std::string_view hop) {
  if (hop.starts_with('[')) return std::string(cut_at(hop.substr(1), ']').first);
  return std::string(std::ranges::count(hop, ':') == 1 ? cut_at(hop, ':').first : hop);
}

Error bad_forwarded(const std::string& name, const std::string& why) {
  return {Code::invalid, "the header " + name + " " + why + "; check the settings of the proxy"};
}

}  // namespace

Result<void> check_proxy_settings(const ProxySettings& settings) {
  for (const std::string& text : settings.trusted) {
    if (network_in(text)) continue;
    return Error{Code::usage, "--trusted-proxy " + text +
                                  " is not an IP address, or a network such as 10.0.0.0/24"};
  }
  const std::string prefix = without_last_slash(settings.path_prefix);
  if (const char* why = bad_prefix(prefix)) {
    return Error{Code::usage, std::string("--path-prefix ") + why + "; an example is /files"};
  }
  if (!hides_own_paths(prefix)) return {};
  return Error{Code::usage, "--path-prefix must not begin with a name that the gateway uses: " +
                                std::string(kOwnTopNames)};
}

Proxies::Proxies(const ProxySettings& settings, bool takes_prefix)
    : prefix_(without_last_slash(settings.path_prefix)), takes_prefix_(takes_prefix) {
  for (const std::string& text : settings.trusted) {
    if (const auto network = network_in(text)) trusted_.push_back(*network);
  }
}

bool Proxies::trusts(const std::string& address) const {
  if (trusted_.empty()) return false;
  const std::optional<Network> host = network_in(address);
  return host && std::ranges::any_of(trusted_, [&](auto& each) { return each.contains(*host); });
}

// Each proxy appends the address of its client. What an untrusted one has sent may be invented.
std::string Proxies::client_behind(const HttpRequest& request) const {
  const std::string all = request.header("x-forwarded-for");
  const std::vector<std::string_view> hops = items_of(all, ',');
  std::string client = request.source;
  for (auto hop = hops.rbegin(); hop != hops.rend() && trusts(client); ++hop) {
    std::string address(cut_at(address_of_hop(*hop), '%').first);
    if (client_network(address).empty()) break;
    client = std::move(address);
  }
  return client;
}

Result<void> Proxies::unwrap(HttpRequest& request) const {
  const auto first = request.headers.lower_bound("x-forwarded-");
  const bool forwarded = first != request.headers.end() &&
                         first->first.starts_with("x-forwarded-") && trusts(request.source);
  std::string prefix = prefix_;
  if (forwarded) {
    request.source = client_behind(request);
    const std::string scheme = lower_case(last_value(request, "x-forwarded-proto"));
    if (!scheme.empty()) request.secure = scheme == "https";
    request.forwarded_host = last_value(request, "x-forwarded-host");
    if (!is_host(request.forwarded_host)) {
      return bad_forwarded("X-Forwarded-Host", "is not HOST or HOST:PORT");
    }
    if (prefix.empty()) prefix = without_last_slash(last_value(request, "x-forwarded-prefix"));
  }
  if (!takes_prefix_ || prefix.empty()) return {};
  if (const char* why = bad_prefix(prefix)) return bad_forwarded("X-Forwarded-Prefix", why);
  // A proxy may have removed the prefix already.
  const bool in_path = (request.path + "/").starts_with(prefix + "/") && !hides_own_paths(prefix);
  if (in_path) request.path.erase(0, prefix.size());
  if (in_path || forwarded) request.prefix = std::move(prefix);
  return {};
}

}  // namespace dfs::gateway
