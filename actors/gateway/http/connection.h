// The TCP connection of an HTTP client, from its accept to its end.
#pragma once

#include <sys/socket.h>

#include <cstdint>
#include <memory>
#include <utility>

#include "actors/gateway/http/occupancy.h"

namespace dfs::gateway {

class HttpConnection {
 public:
  // It counts among the open connections as long as `seat` lives.
  HttpConnection(int socket, const sockaddr_storage& address, std::shared_ptr<const void> seat,
                 std::shared_ptr<Occupancy> port);
  ~HttpConnection();
  HttpConnection(const HttpConnection&) = delete;
  HttpConnection& operator=(const HttpConnection&) = delete;

  const sockaddr* address() const { return reinterpret_cast<const sockaddr*>(&address_); }
  socklen_t address_size() const;
  const std::shared_ptr<Occupant>& occupant() const { return occupant_; }

  int descriptor() const { return own_; }  // until lend()
  // Gives the descriptor to the server, which closes it.
  int lend();
  // Keeps the connection open beyond that, for the next lend().
  void keep();
  bool is_kept() const { return own_ >= 0; }

  // The rest is for the time between lend() and the server's close.
  void count_request(uint64_t bytes) { request_bytes_ += bytes; }
  // True if the client has sent nothing but the counted requests.
  bool has_only_counted_bytes() const;
  // Returns how many bytes the socket has taken without a wait; 0 also after an error.
  size_t send(const void* bytes, size_t size) const;
  void end_output() const;

 private:
  int own_;
  int lent_ = -1;
  const sockaddr_storage address_;
  const std::shared_ptr<const void> seat_;
  const std::shared_ptr<Occupant> occupant_;
  uint64_t request_bytes_ = 0;
};

}  // namespace dfs::gateway
