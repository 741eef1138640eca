#include "actors/accounts/passwords/relayed_log_ins.h"

#include <algorithm>

namespace dfs::lock {

namespace {

std::string client_key(const RelayedLogIn& log_in) {
  return log_in.gateway + " " + log_in.client;
}

std::string pair_key(const RelayedLogIn& log_in) {
  return client_key(log_in) + " " + log_in.user;
}

}  // namespace

Duration Allowance::wait(const std::string& key, Instant now) {
  const Instant* const whole_at = whole_at_.find(key);
  if (whole_at == nullptr) return Duration::zero();
  return std::max<Duration>(*whole_at - now - (burst_ - 1) * period_, Duration::zero());
}

void Allowance::move(const std::string& key, Instant now, Duration by) {
  const Instant* const known = whole_at_.find(key);
  const Instant whole_at = std::max(known != nullptr ? *known : now, now) + by;
  whole_at_.forget(key);
  if (whole_at > now) whole_at_.remember(key, whole_at);
}

Duration RelayedLogIns::wait(const RelayedLogIn& log_in, Instant now) {
  return std::max({pairs_.wait(pair_key(log_in), now), clients_.wait(client_key(log_in), now),
                   users_.wait(log_in.user, now), gateways_.wait(log_in.gateway, now)});
}

void RelayedLogIns::attempt(const RelayedLogIn& log_in, Instant now) {
  pairs_.attempt(pair_key(log_in), now);
  clients_.take(client_key(log_in), now);
  if (!log_in.user.empty()) users_.take(log_in.user, now);
  gateways_.take(log_in.gateway, now);
}

void RelayedLogIns::succeeded(const RelayedLogIn& log_in, Instant now) {
  pairs_.succeeded(pair_key(log_in));
  clients_.give_back(client_key(log_in), now);
  users_.give_back(log_in.user, now);
  gateways_.give_back(log_in.gateway, now);
}

void RelayedLogIns::failed(const RelayedLogIn& log_in, const std::string& guess) {
  if (!has_failed(log_in, guess)) failed_.remember(pair_key(log_in) + " " + guess, true);
}

bool RelayedLogIns::has_failed(const RelayedLogIn& log_in, const std::string& guess) {
  return failed_.find(pair_key(log_in) + " " + guess) != nullptr;
}

}  // namespace dfs::lock
