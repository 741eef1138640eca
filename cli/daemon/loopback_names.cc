#include "cli/daemon/loopback_names.h"

#include <algorithm>

#include "broker/runtime/resolver.h"
#include "cli/parsing/endpoints.h"

namespace dfs::cli {

namespace {

// A connection to "all addresses" goes to loopback too.
bool stays_on_this_machine(const std::string& number) {
  const std::string host = HostPort::of(number).host;
  return is_loopback(number) || host == "0.0.0.0" || host == "::";
}

// A name that is not found is reported where it is used.
Result<void> check_listen_name(const std::string& flag, const std::string& endpoint,
                               const std::vector<std::string>& brokers) {
  if (is_numeric(endpoint)) return {};
  const auto own = numbers_of(endpoint);
  if (!own || !std::all_of(own->begin(), own->end(), is_loopback)) return {};
  for (const std::string& broker : brokers) {
    const auto numbers = numbers_of(broker);
    if (!numbers || std::all_of(numbers->begin(), numbers->end(), stays_on_this_machine)) continue;
    return {Code::usage, "--" + flag + " " + endpoint + ": the name " +
                             HostPort::of(endpoint).host + " is the loopback address " +
                             HostPort::of(own->front()).host +
                             " here, which no other machine reaches, but the broker " + broker +
                             " is on the network; give this machine's address in the network, or "
                             "correct the name in /etc/hosts"};
  }
  return {};
}

}  // namespace

Result<void> check_loopback_names(Role role, const DaemonOptions& options) {
  if (!options.advertise.empty()) {
    return check_listen_name("advertise", parse_address(options.advertise, 1).text(),
                             known_brokers(options.brokers, options.join, {}));
  }
  std::vector<std::string> brokers = known_brokers(options.brokers, options.join, {});
  if (role == Role::head || role == Role::storage || role == Role::agent) {
    DFS_CHECK(check_listen_name("listen", options.listen, brokers));
  }
  if (role == Role::head) brokers.push_back(options.listen);
  if (!hosts_monitor(role)) return {};
  return check_listen_name("raft-listen", raft_endpoint(options), brokers);
}

}  // namespace dfs::cli
