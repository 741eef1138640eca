#include "actors/monitor/tls/x509.h"

#include <arpa/inet.h>
#include <gnutls/gnutls.h>
#include <gnutls/x509.h>

#include <array>
#include <cctype>
#include <memory>

#include "actors/monitor/tls/host_names.h"
#include "messages/encoding/hex.h"

namespace dfs::tls {

namespace {

constexpr int64_t kOneDayMs = 24 * 3'600'000LL;
constexpr int64_t kAuthorityLastsMs = 30 * 365 * kOneDayMs;
constexpr int64_t kClockSlackMs = 300'000;
constexpr unsigned kChainLengthMax = 16;

using X509 = std::shared_ptr<gnutls_x509_crt_int>;
using PrivateKey = std::shared_ptr<gnutls_x509_privkey_int>;

Result<void> succeeds(int status) {
  if (status >= 0) return {};
  return {Code::invalid, std::string("GnuTLS fails at a certificate: ") + gnutls_strerror(status)};
}

gnutls_datum_t as_datum(std::string& text) {
  return {reinterpret_cast<unsigned char*>(text.data()), static_cast<unsigned>(text.size())};
}

// `get` fills a buffer, and sets its size.
template <class Get, class... Arguments>
Result<std::string> bytes_by(Get get, Arguments... arguments) {
  std::vector<unsigned char> bytes(64 * 1024);
  size_t size = bytes.size();
  DFS_CHECK(succeeds(get(arguments..., bytes.data(), &size)));
  return std::string(reinterpret_cast<const char*>(bytes.data()), size);
}

Result<PrivateKey> empty_key() {
  gnutls_x509_privkey_t key = nullptr;
  DFS_CHECK(succeeds(gnutls_x509_privkey_init(&key)));
  return PrivateKey(key, gnutls_x509_privkey_deinit);
}

Result<PrivateKey> key_in(std::string pem) {
  DFS_VALUE(PrivateKey key, empty_key());
  const gnutls_datum_t text = as_datum(pem);
  if (gnutls_x509_privkey_import2(key.get(), &text, GNUTLS_X509_FMT_PEM, nullptr, 0) >= 0)
    return key;
  return Error{Code::usage, "the key is unreadable; give a private key as PEM, without a password"};
}

Result<X509> first_in(std::string pem) {
  std::array<gnutls_x509_crt_t, kChainLengthMax> chain{};
  unsigned length = kChainLengthMax;
  const gnutls_datum_t text = as_datum(pem);
  if (gnutls_x509_crt_list_import(chain.data(), &length, &text, GNUTLS_X509_FMT_PEM,
                                  GNUTLS_X509_CRT_LIST_IMPORT_FAIL_IF_EXCEED) <= 0) {
    return Error{Code::usage, "the chain is unreadable; give up to 16 certificates as PEM"};
  }
  for (unsigned i = 1; i < length; ++i) gnutls_x509_crt_deinit(chain[i]);
  return X509(chain[0], gnutls_x509_crt_deinit);
}

struct Draft {
  X509 certificate;
  PrivateKey key;
};

// The id of the new key makes the serial number and the subject unique.
Result<Draft> draft_for(const std::string& title, int64_t now_ms, int64_t ends_ms) {
  DFS_VALUE(const PrivateKey key, empty_key());
  DFS_CHECK(succeeds(gnutls_x509_privkey_generate(
      key.get(), GNUTLS_PK_ECDSA, GNUTLS_CURVE_TO_BITS(GNUTLS_ECC_CURVE_SECP256R1), 0)));
  DFS_VALUE(const std::string id, bytes_by(gnutls_x509_privkey_get_key_id, key.get(), 0U));
  const std::string serial = "\x01" + id.substr(0, 16);
  const std::string subject = "CN=" + title + " " + to_hex(id.substr(0, 4));
  gnutls_x509_crt_t made = nullptr;
  DFS_CHECK(succeeds(gnutls_x509_crt_init(&made)));
  Draft draft{X509(made, gnutls_x509_crt_deinit), key};
  for (const int status :
       {gnutls_x509_crt_set_version(made, 3), gnutls_x509_crt_set_key(made, key.get()),
        gnutls_x509_crt_set_serial(made, serial.data(), serial.size()),
        gnutls_x509_crt_set_dn(made, subject.c_str(), nullptr),
        gnutls_x509_crt_set_subject_key_id(made, id.data(), id.size()),
        gnutls_x509_crt_set_key_purpose_oid(made, GNUTLS_KP_TLS_WWW_SERVER, 0),
        gnutls_x509_crt_set_activation_time(made, (now_ms - kOneDayMs) / 1000),
        gnutls_x509_crt_set_expiration_time(made, ends_ms / 1000)}) {
    DFS_CHECK(succeeds(status));
  }
  return draft;
}

Result<Pair> signed_by(const Draft& issuer, const Draft& draft) {
  auto* const made = draft.certificate.get();
  DFS_VALUE(const std::string id, bytes_by(gnutls_x509_privkey_get_key_id, issuer.key.get(), 0U));
  DFS_CHECK(succeeds(gnutls_x509_crt_set_authority_key_id(made, id.data(), id.size())));
  DFS_CHECK(succeeds(gnutls_x509_crt_sign2(made, issuer.certificate.get(), issuer.key.get(),
                                           GNUTLS_DIG_SHA256, 0)));
  Pair pair;
  DFS_VALUE(pair.chain, bytes_by(gnutls_x509_crt_export, made, GNUTLS_X509_FMT_PEM));
  DFS_VALUE(pair.key, bytes_by(gnutls_x509_privkey_export, draft.key.get(), GNUTLS_X509_FMT_PEM));
  return pair;
}

std::vector<std::string> alternative_names(const X509& certificate) {
  std::vector<std::string> names;
  for (unsigned place = 0;; ++place) {
    std::array<char, 1024> name{};
    size_t size = name.size();
    const int kind =
        gnutls_x509_crt_get_subject_alt_name(certificate.get(), place, name.data(), &size, nullptr);
    if (kind < 0) return names;
    std::array<char, INET6_ADDRSTRLEN> address{};
    if (kind == GNUTLS_SAN_IPADDRESS)
      ::inet_ntop(size == 4 ? AF_INET : AF_INET6, name.data(), address.data(), INET6_ADDRSTRLEN);
    const std::string text = host_name(kind == GNUTLS_SAN_DNSNAME ? name.data() : address.data());
    if (!text.empty()) names.push_back(text);
  }
}

// As a gateway loads it.
Result<void> check_loads(Pair pair) {
  gnutls_certificate_credentials_t credentials = nullptr;
  DFS_CHECK(succeeds(gnutls_certificate_allocate_credentials(&credentials)));
  const gnutls_datum_t chain = as_datum(pair.chain);
  const gnutls_datum_t key = as_datum(pair.key);
  const int status =
      gnutls_certificate_set_x509_key_mem(credentials, &chain, &key, GNUTLS_X509_FMT_PEM);
  gnutls_certificate_free_credentials(credentials);
  if (status >= 0) return {};
  return {Code::usage, std::string("a gateway cannot use this pair: ") + gnutls_strerror(status)};
}

}  // namespace

Result<Pair> make_authority(int64_t now_ms) {
  DFS_VALUE(const Draft draft, draft_for("ZDFS authority", now_ms, now_ms + kAuthorityLastsMs));
  auto* const made = draft.certificate.get();
  DFS_CHECK(succeeds(gnutls_x509_crt_set_basic_constraints(made, 1, 0)));
  DFS_CHECK(succeeds(gnutls_x509_crt_set_key_usage(made, GNUTLS_KEY_KEY_CERT_SIGN)));
  return signed_by(draft, draft);
}

Result<Pair> issue(const Pair& authority, const std::vector<std::string>& names, int64_t now_ms,
                   int64_t ends_ms) {
  Draft issuer;
  DFS_VALUE(issuer.certificate, first_in(authority.chain));
  DFS_VALUE(issuer.key, key_in(authority.key));
  DFS_VALUE(const Draft draft, draft_for("ZDFS gateway", now_ms, ends_ms));
  auto* const made = draft.certificate.get();
  DFS_CHECK(succeeds(gnutls_x509_crt_set_basic_constraints(made, 0, -1)));
  DFS_CHECK(succeeds(gnutls_x509_crt_set_key_usage(made, GNUTLS_KEY_DIGITAL_SIGNATURE)));
  for (const std::string& name : names) {
    const std::string address = address_bytes(name);
    const std::string& bytes = address.empty() ? name : address;
    DFS_CHECK(succeeds(gnutls_x509_crt_set_subject_alt_name(
        made, address.empty() ? GNUTLS_SAN_DNSNAME : GNUTLS_SAN_IPADDRESS, bytes.data(),
        static_cast<unsigned>(bytes.size()), GNUTLS_FSAN_APPEND)));
  }
  return signed_by(issuer, draft);
}

Result<CertificateFacts> facts_of(const std::string& chain) {
  DFS_VALUE(const X509 first, first_in(chain));
  DFS_VALUE(const std::string digest,
            bytes_by(gnutls_x509_crt_get_fingerprint, first.get(), GNUTLS_DIG_SHA256));
  std::string fingerprint;
  for (const char digit : to_hex(digest)) {
    if (fingerprint.size() % 3 == 2) fingerprint += ':';
    fingerprint += static_cast<char>(std::toupper(digit));
  }
  return CertificateFacts{int64_t{1000} * gnutls_x509_crt_get_activation_time(first.get()),
                          int64_t{1000} * gnutls_x509_crt_get_expiration_time(first.get()),
                          fingerprint, alternative_names(first)};
}

Result<void> check_pair(const Pair& pair, int64_t now_ms) {
  DFS_VALUE(const X509 first, first_in(pair.chain));
  DFS_VALUE(const PrivateKey key, key_in(pair.key));
  DFS_VALUE(const std::string wanted, bytes_by(gnutls_x509_crt_get_key_id, first.get(), 0U));
  DFS_VALUE(const std::string given, bytes_by(gnutls_x509_privkey_get_key_id, key.get(), 0U));
  if (wanted != given) {
    return {Code::usage,
            "the key does not fit the first certificate of the chain; give the two files of one "
            "renewal, with the server's certificate first"};
  }
  DFS_VALUE(const CertificateFacts facts, facts_of(pair.chain));
  if (facts.ends_ms <= now_ms) return {Code::usage, "the certificate has ended; renew it first"};
  if (facts.begins_ms > now_ms + kClockSlackMs)
    return {Code::usage, "the certificate is not valid yet; store it later, or check the clocks"};
  return check_loads(pair);
}

}  // namespace dfs::tls
