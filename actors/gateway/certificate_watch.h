// Takes a renewed certificate into use, and tells the heads when the present one ends.
#pragma once

#include <functional>
#include <memory>

#include "actors/client/client.h"
#include "actors/gateway/http/http_certificate.h"

namespace dfs::gateway {

using ReadCertificate = std::function<Result<CertificateText>()>;  // may block

class CertificateWatch {
 public:
  using Use = std::function<void(const std::shared_ptr<const Certificate>&)>;

  // Without `read`, the certificate stays as it is.
  CertificateWatch(Bus& bus, Client& client, ReadCertificate read, Use use);
  ~CertificateWatch();
  CertificateWatch(const CertificateWatch&) = delete;
  CertificateWatch& operator=(const CertificateWatch&) = delete;

  // `usage`: the certificate is no good.
  Result<void> take(const CertificateText& text);
  void start(uint32_t port);
  void stop();  // the gateway has no certificate any more
  // Reads the files now. If they are no good, the present certificate stays.
  void look();
  // Why the files were no good at the last two looks, or empty.
  std::string trouble() const { return trouble_lasts_ ? trouble_ : ""; }

 private:
  void seen(const Result<CertificateText>& text);
  void tell_heads();
  Task<void> send_note();

  Bus& bus_;
  Client& client_;
  const ReadCertificate read_;
  const Use use_;
  CertificateText text_;  // in use
  int64_t ends_ms_ = 0;
  uint32_t port_ = 0;
  std::string trouble_;  // that the log has told of
  bool trouble_lasts_ = false;
  bool reading_ = false;
  Bus::TimerId look_timer_ = 0;
  Bus::TimerId note_timer_ = 0;
  std::shared_ptr<bool> alive_ = std::make_shared<bool>(true);
  TaskScope scope_;  // last: its flows use the above
};

}  // namespace dfs::gateway
