// One HTTP request and its answer, between libmicrohttpd and a flow.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "actors/gateway/http/connection.h"
#include "actors/gateway/http/http.h"
#include "actors/gateway/http/proxies.h"
#include "actors/gateway/http/traffic.h"

struct MHD_Connection;

namespace dfs::gateway {

// What all exchanges of a server have in common.
struct HttpHost {
  Bus& bus;
  Traffic& traffic;
  HttpAnswer answer;
  std::function<void()> goes_on;  // called when a connection that rested does no longer
  bool verbatim = false;          // as in HttpSettings
  bool secure = false;            // the server speaks TLS
  Proxies proxies;
};

// The server calls these in their order, and one again that made the connection rest. False: the
// connection is to be closed.
class HttpExchange {
 public:
  static constexpr size_t kHeaderBytesMax = 16 * 1024;  // all of a request
  // Of a verbatim request: so much of its body is read in vain before the connection is closed.
  static constexpr uint64_t kDroppedBytesMax = 128 << 20;

  // A content of this size goes from its own memory to the socket, past libmicrohttpd.
  static constexpr uint64_t kDirectBytesMin = 2 << 20;

  HttpExchange(HttpHost& host, MHD_Connection* connection, HttpConnection& socket)
      : host_(host), connection_(connection), socket_(socket) {}
  ~HttpExchange();
  HttpExchange(const HttpExchange&) = delete;
  HttpExchange& operator=(const HttpExchange&) = delete;

  // The headers are there.
  bool begin(const char* url, const char* method, const char* version);
  // Again, until it is `decided` whether the client may send the body.
  bool decide();
  bool decided() const { return decided_; }
  // Some of the body. What stays in `size` is to be offered again.
  bool take(const char* data, size_t* size);
  // All of it was there.
  bool finish();

  // An answer without an end ends now.
  void end_stream();
  // Its flow is destroyed, and the connection does not rest any more.
  void abandon();

 private:
  void read_headers();
  Result<std::string> read_target(const char* url);
  Result<std::string> decode(std::string_view text) const {
    return host_.verbatim ? unescaped(text) : decoded(text);
  }
  Task<void> run(std::shared_ptr<HttpRequest> request);
  Task<void> pump();
  bool may_write_directly() const;
  long write(char* out, size_t size);
  void write_directly();
  std::string_view unwritten() const;
  void advance(size_t bytes);
  void count_sent(size_t bytes);
  bool queue();
  void refuse(int status, const std::string& text);
  void rest();
  void wake();

  HttpHost& host_;
  MHD_Connection* connection_;
  HttpConnection& socket_;
  std::shared_ptr<HttpRequest> request_ = std::make_shared<HttpRequest>();
  std::optional<HttpResponse> response_;
  size_t header_bytes_ = 0;
  uint64_t dropped_bytes_ = 0;
  std::optional<Error> fault_;  // of the headers or the query
  bool is_http_1_1_ = false;
  bool body_wanted_ = false;
  bool decided_ = false;
  bool resting_ = false;

  // Content on its way out.
  std::deque<Pieces> chunks_;
  size_t piece_ = 0;    // of the first chunk: the one that is being sent
  size_t written_ = 0;  // of that piece
  uint64_t left_ = 0;   // of the content
  bool is_direct_ = false;
  bool all_read_ = false;
  bool broken_ = false;
  Signal taken_;

  TaskScope scope_;  // last: its flows use all of the above
};

}  // namespace dfs::gateway
