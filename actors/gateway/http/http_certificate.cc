#include "actors/gateway/http/http_certificate.h"

#include <gnutls/gnutls.h>
#include <gnutls/x509.h>

#include <array>

namespace dfs::gateway {

namespace {

gnutls_datum_t datum_of(std::string& text) {
  return {reinterpret_cast<unsigned char*>(text.data()), static_cast<unsigned>(text.size())};
}

// GnuTLS itself takes an Ed25519 key for any certificate of that kind.
int check_key(gnutls_certificate_credentials_t credentials, gnutls_x509_crt_t certificate) {
  gnutls_x509_privkey_t key = nullptr;
  if (gnutls_x509_crt_get_pk_algorithm(certificate, nullptr) < GNUTLS_PK_EDDSA_ED25519) return 0;
  int status = gnutls_certificate_get_x509_key(credentials, 0, &key);
  if (status < 0) return status;
  std::array<unsigned char, 64> given{};
  std::array<unsigned char, 64> wanted{};
  size_t size = given.size();
  status = gnutls_x509_privkey_get_key_id(key, 0, given.data(), &size);
  if (status >= 0) status = gnutls_x509_crt_get_key_id(certificate, 0, wanted.data(), &size);
  gnutls_x509_privkey_deinit(key);
  return status >= 0 && given != wanted ? GNUTLS_E_CERTIFICATE_KEY_MISMATCH : status;
}

// Checks the key of the first certificate, and reads its end. Returns a status of GnuTLS.
int read_first(gnutls_certificate_credentials_t credentials, int64_t& ends_ms) {
  gnutls_datum_t bytes{};
  gnutls_x509_crt_t first = nullptr;
  int status = gnutls_certificate_get_crt_raw(credentials, 0, 0, &bytes);
  if (status >= 0) status = gnutls_x509_crt_init(&first);
  if (status < 0) return status;
  status = gnutls_x509_crt_import(first, &bytes, GNUTLS_X509_FMT_DER);
  if (status >= 0) status = check_key(credentials, first);
  if (status >= 0) ends_ms = int64_t{1000} * gnutls_x509_crt_get_expiration_time(first);
  gnutls_x509_crt_deinit(first);
  return status;
}

}  // namespace

Result<std::shared_ptr<const Certificate>> Certificate::parse(const CertificateText& text) {
  CertificateText copy = text;
  const gnutls_datum_t chain = datum_of(copy.chain);
  const gnutls_datum_t key = datum_of(copy.key);
  auto made = std::make_shared<Certificate>();
  made->text_ = text;
  int status = gnutls_certificate_allocate_credentials(&made->credentials_);
  if (status >= 0) {
    status =
        gnutls_certificate_set_x509_key_mem(made->credentials_, &chain, &key, GNUTLS_X509_FMT_PEM);
  }
  if (status >= 0) status = read_first(made->credentials_, made->ends_ms_);
  if (status >= 0) return std::shared_ptr<const Certificate>(std::move(made));
  return Error{Code::usage, std::string("the certificate is no good (") + gnutls_strerror(status) +
                                "); check the files of tls-certificate and tls-key"};
}

Certificate::~Certificate() {
  if (credentials_ != nullptr) gnutls_certificate_free_credentials(credentials_);
}

void Certificate::show_in(void* session) const {
  // After a failure the session keeps the certificate of the start.
  (void)gnutls_credentials_set(static_cast<gnutls_session_t>(session), GNUTLS_CRD_CERTIFICATE,
                               credentials_);
}

}  // namespace dfs::gateway
