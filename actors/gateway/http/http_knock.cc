#include "actors/gateway/http/http_knock.h"

#include <gnutls/gnutls.h>
#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <charconv>
#include <cstring>
#include <memory>

namespace dfs::gateway {

namespace {

constexpr int kKnockSeconds = 5;

class KnockLine {
 public:
  KnockLine() = default;
  ~KnockLine() {
    if (session_ != nullptr) gnutls_deinit(session_);
    if (credentials_ != nullptr) gnutls_certificate_free_credentials(credentials_);
    if (socket_ >= 0) ::close(socket_);
  }
  KnockLine(const KnockLine&) = delete;
  KnockLine& operator=(const KnockLine&) = delete;

  // Linux takes the address of all interfaces for that of the loopback.
  Result<void> connect(const std::string& address) {
    const size_t colon = address.rfind(':');
    std::string host = address.substr(0, colon);
    if (host.starts_with('[')) host = host.substr(1, host.size() - 2);
    addrinfo wanted{};
    wanted.ai_socktype = SOCK_STREAM;
    addrinfo* found = nullptr;
    if (getaddrinfo(host.c_str(), address.substr(colon + 1).c_str(), &wanted, &found) != 0)
      return {Code::unavailable, "has a name without an address"};
    const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> owner(found, &freeaddrinfo);
    socket_ = ::socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    const auto limit = [this](int option) {
      const timeval longest{kKnockSeconds, 0};
      return ::setsockopt(socket_, SOL_SOCKET, option, &longest, sizeof longest) == 0;
    };
    if (socket_ >= 0 && limit(SO_SNDTIMEO) && limit(SO_RCVTIMEO) &&
        ::connect(socket_, found->ai_addr, found->ai_addrlen) == 0) {
      return {};
    }
    const int error = errno == EINPROGRESS ? ETIMEDOUT : errno;
    return {Code::unavailable, std::string("takes no connection: ") + std::strerror(error)};
  }

  Result<void> begin_tls() {
    int code = gnutls_certificate_allocate_credentials(&credentials_);
    if (code == 0)
      code = gnutls_init(&session_, GNUTLS_CLIENT | GNUTLS_NO_SIGNAL | GNUTLS_NO_TICKETS);
    if (code == 0) code = gnutls_set_default_priority(session_);
    if (code == 0) code = gnutls_credentials_set(session_, GNUTLS_CRD_CERTIFICATE, credentials_);
    if (code == 0) {
      gnutls_transport_set_int(session_, socket_);
      gnutls_handshake_set_timeout(session_, kKnockSeconds * 1000);
      code = gnutls_handshake(session_);
    }
    if (code == 0) return {};
    return {Code::unavailable, std::string("fails in TLS: ") + gnutls_strerror(code)};
  }

  // The first bytes of the answer; empty: none came.
  std::string ask(const std::string& request) {
    const ssize_t sent = session_ != nullptr
                             ? gnutls_record_send(session_, request.data(), request.size())
                             : ::send(socket_, request.data(), request.size(), MSG_NOSIGNAL);
    if (sent != std::ssize(request)) return {};
    std::string answer(4096, '\0');
    size_t filled = 0;
    while (filled < answer.size()) {
      const size_t room = answer.size() - filled;
      const ssize_t size = session_ != nullptr ? gnutls_record_recv(session_, &answer[filled], room)
                                               : ::recv(socket_, &answer[filled], room, 0);
      if (size <= 0) break;
      filled += static_cast<size_t>(size);
    }
    answer.resize(filled);
    return answer;
  }

 private:
  int socket_ = -1;
  gnutls_certificate_credentials_t credentials_ = nullptr;
  gnutls_session_t session_ = nullptr;
};

}  // namespace

Result<KnockAnswer> knock_at(const OwnDoor& door, const std::string& token,
                             const std::string& body) {
  constexpr std::string_view kProtocol = "HTTP/1.1 ";
  KnockLine line;
  DFS_CHECK(line.connect(door.address));
  if (door.is_secure) DFS_CHECK(line.begin_tls());
  const std::string text =
      line.ask("PUT /health/live HTTP/1.1\r\nHost: " + door.address + "\r\n" + kKnockHeader + ": " +
               token + "\r\nContent-Length: " + std::to_string(body.size()) +
               "\r\nConnection: close\r\n\r\n" + body);
  const size_t blank_line = text.find("\r\n\r\n");
  if (!text.starts_with(kProtocol) || blank_line == std::string::npos)
    return Error{Code::unavailable, "gives no answer"};
  KnockAnswer answer{0, text.substr(blank_line + 4)};
  std::from_chars(&text[kProtocol.size()], &text[blank_line], answer.status);
  return answer;
}

}  // namespace dfs::gateway
