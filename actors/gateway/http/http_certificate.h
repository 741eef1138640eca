// A TLS certificate with its chain and its key, ready for connections.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "messages/result.h"

struct gnutls_certificate_credentials_st;

namespace dfs::gateway {

struct CertificateText {
  std::string chain;  // PEM
  std::string key;
  bool operator==(const CertificateText&) const = default;
};

class Certificate {
 public:
  // `usage`: one of the two cannot be read, or they do not belong together.
  static Result<std::shared_ptr<const Certificate>> parse(const CertificateText& text);
  Certificate() = default;
  ~Certificate();
  Certificate(const Certificate&) = delete;
  Certificate& operator=(const Certificate&) = delete;

  const CertificateText& text() const { return text_; }
  int64_t ends_ms() const { return ends_ms_; }
  // Call it before the handshake of this session of GnuTLS. The certificate must outlive its use.
  void show_in(void* session) const;

 private:
  CertificateText text_;
  gnutls_certificate_credentials_st* credentials_ = nullptr;
  int64_t ends_ms_ = 0;
};

}  // namespace dfs::gateway
