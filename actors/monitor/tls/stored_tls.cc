#include "actors/monitor/tls/stored_tls.h"

#include <algorithm>
#include <charconv>
#include <set>

#include "actors/monitor/tls/host_names.h"
#include "messages/crypto/hashes.h"
#include "messages/encoding/hex.h"

namespace dfs::tls {

namespace {

constexpr int64_t kRenewalsPerLife = 3;

int64_t leading_number(const std::string& text) {
  int64_t number = 0;
  std::from_chars(text.data(), text.data() + text.size(), number);
  return number;
}

CheckedSetting sealed_pair(const char* name, const Pair& pair) {
  return {{name, {pair.chain, pair.key}}, "***", true};
}

// RFC 8555, 8.1.
bool is_key_authorization(const std::string& text) {
  constexpr const char* kLetters =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.";
  return text.find_first_not_of(kLetters) == text.npos && std::ranges::count(text, '.') == 1 &&
         text.front() != '.' && text.back() != '.';
}

}  // namespace

StoredTls::StoredTls(const SettingValues& values) {
  for (const auto& [name, parts] : values) {
    if (parts.empty()) continue;
    if (name == tls_setting::kChallenges) challenges_ = parts;
    if (name == "s3-url") s3_names_.push_back(host_of_url(parts[0]));
    if (name == "s3-domain")
      s3_names_.insert(s3_names_.end(), {host_name(parts[0]), host_name("*." + parts[0])});
    if (parts.size() < 2) continue;
    if (name == tls_setting::kAuthority) authority_ = {parts[0], parts[1]};
    if (name == tls_setting::kPair) pair_ = {parts[0], parts[1]};
    if (name != tls_setting::kSwitch) continue;
    is_on_ = parts[0] == "on";
    lasts_ms_ = std::max<int64_t>(leading_number(parts[1]), kTlsLastsMsMin);
    names_.assign(parts.begin() + 2, parts.end());
  }
}

const char* StoredTls::source() const {
  if (!is_on()) return tls_source::kNone;
  return pair_.chain.empty() ? tls_source::kAuthority : tls_source::kStored;
}

Result<TlsAuthority> StoredTls::authority() const {
  if (authority_.chain.empty())
    return Error{Code::not_found, "the cluster has no authority; dfsctl tls on makes one"};
  DFS_VALUE(const CertificateFacts facts, facts_of(authority_.chain));
  return TlsAuthority{authority_.chain, facts.fingerprint};
}

TlsStatus StoredTls::status() const {
  const Result<TlsAuthority> own = authority();
  return {source(), names_, static_cast<uint64_t>(lasts_ms_), own ? own->fingerprint : ""};
}

CheckedSetting StoredTls::switched(bool on) const {
  SettingValue value{tls_setting::kSwitch, {on ? "on" : "off", std::to_string(lasts_ms_)}};
  value.values.insert(value.values.end(), names_.begin(), names_.end());
  return {value, value.values[0]};
}

Result<CheckedSetting> StoredTls::turned_on(const ChangeTls& request) const {
  StoredTls next = *this;
  if (request.lasts_ms != 0) next.lasts_ms_ = static_cast<int64_t>(request.lasts_ms);
  if (!request.names.empty()) next.names_.clear();
  for (const std::string& name : request.names) {
    if (name.empty()) continue;
    if (!next.names_.emplace_back(host_name(name)).empty()) continue;
    return Error{Code::usage, "`" + name + "` is no name for a certificate; give a DNS name in " +
                                  "ASCII, *.DOMAIN or an IP address, without a scheme or a port"};
  }
  return next.switched(true);
}

Result<CheckedSetting> StoredTls::with_challenge(const std::string& answer, int64_t now_ms) const {
  if (!is_key_authorization(answer)) {
    return Error{Code::usage,
                 "the challenge is not TOKEN.THUMBPRINT; let the ACME client use http-01"};
  }
  std::vector<std::string> all = challenges_;
  std::erase_if(all, [&](const std::string& each) { return leading_number(each) <= now_ms; });
  if (all.size() >= kChallengesMax) all.erase(all.begin());
  all.push_back(std::to_string(now_ms + kChallengeLastsMs) + " " + answer);
  return CheckedSetting{{tls_setting::kChallenges, all}};
}

Result<std::vector<CheckedSetting>> StoredTls::changed_by(const ChangeTls& request,
                                                          int64_t now_ms) const {
  const std::string& action = request.action;
  std::vector<CheckedSetting> touched;
  if (action == "on") {
    DFS_VALUE(touched.emplace_back(), turned_on(request));
  } else if (action == "off") {
    touched.push_back(switched(false));
  } else if (action == "set") {
    const Pair pair{request.chain, request.key.bytes};
    DFS_CHECK(check_pair(pair, now_ms));
    touched.push_back(sealed_pair(tls_setting::kPair, pair));
    if (!is_on()) touched.push_back(switched(true));
  } else if (action == "unset") {
    touched.push_back({SettingValue{tls_setting::kPair}});
  } else if (action == "challenge") {
    DFS_VALUE(touched.emplace_back(), with_challenge(request.challenge, now_ms));
  } else if (action != "new-authority") {
    return Error{Code::usage, "the action is not on, off, set, unset, new-authority or challenge"};
  }
  const bool may_sign = action == "on" || (action == "unset" && is_on());
  if (action == "new-authority" || (may_sign && authority_.chain.empty())) {
    DFS_VALUE(const Pair made, make_authority(now_ms));
    touched.push_back(sealed_pair(tls_setting::kAuthority, made));
  }
  return touched;
}

// Clients trust the authority for all sites. So a gateway's word counts only for private names.
std::vector<std::string> StoredTls::names_for(const Applicant& gateway) const {
  if (!pair_.chain.empty()) {
    const Result<CertificateFacts> facts = facts_of(pair_.chain);
    return facts ? facts->names : std::vector<std::string>();
  }
  std::set<std::string> names = {"localhost", "127.0.0.1", "::1", host_of_url(gateway.endpoint)};
  names.insert(names_.begin(), names_.end());
  names.insert(s3_names_.begin(), s3_names_.end());
  for (const std::string& told : gateway.told.names) {
    const std::string name = host_name(told);
    if (is_private_name(name) || name == gateway.source) names.insert(name);
  }
  names.erase("");
  return {names.begin(), names.end()};
}

// The stamp covers all that a certificate depends on, so the leader remembers nothing.
Result<void> StoredTls::add_certificate(const Applicant& gateway, int64_t now_ms,
                                        TlsOrders& orders) const {
  const bool signs = pair_.chain.empty();
  SettingValue basis{pair_.chain};
  if (signs) {
    if (authority_.chain.empty())
      return {Code::not_found, "the leader cannot open the stored key; check its sealing.key"};
    const int64_t period = now_ms / (lasts_ms_ / kRenewalsPerLife);
    basis = {authority_.chain + std::to_string(lasts_ms_) + " " + std::to_string(period),
             names_for(gateway)};
  }
  const std::string stamp = to_hex(hash_bytes(HashKind::sha256, encode(basis)));
  if (stamp == gateway.told.stamp) return {};
  Pair pair = pair_;
  if (signs) {
    DFS_VALUE(pair, issue(authority_, basis.values, now_ms, now_ms + lasts_ms_));
    orders.authority = authority_.chain;
  }
  orders.stamp = stamp;
  orders.chain = std::move(pair.chain);
  orders.key.bytes = std::move(pair.key);
  return {};
}

TlsOrders StoredTls::orders_for(const Applicant* gateway, int64_t now_ms) const {
  TlsOrders orders{is_on()};
  for (const std::string& each : challenges_) {
    if (leading_number(each) > now_ms) orders.challenges.push_back(each.substr(each.find(' ') + 1));
  }
  if (!is_on() || gateway == nullptr || gateway->told.has_files) return orders;
  const Result<void> added = add_certificate(*gateway, now_ms, orders);
  if (!added) orders.trouble = added.error().text;
  return orders;
}

}  // namespace dfs::tls
