// A request and its answer, without sockets. Flows read the one and return the other.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "broker/task.h"
#include "messages/payload.h"

namespace dfs::gateway {

// What a client uploads, as it comes. The connection is held up while nobody reads.
class RequestBody {
 public:
  static constexpr uint64_t kUnknownSize = UINT64_MAX;
  // With `elsewhere`, that function does the work of read().
  using Read = std::function<Task<std::string>(size_t)>;
  explicit RequestBody(uint64_t size, Read elsewhere = {})
      : size_(size), elsewhere_(std::move(elsewhere)) {}

  uint64_t size() const { return size_; }  // as announced; kUnknownSize: it comes in chunks
  // The next `size` bytes; fewer only at the end. One reader at a time.
  Task<std::string> read(size_t size);

  // Of the server. False when the bytes have no room: then `room` is called once they have.
  bool take(std::string_view bytes);
  void end();
  std::function<void()> room;

 private:
  uint64_t size_;
  Read elsewhere_;
  std::string bytes_;
  size_t wanted_ = 0;
  bool ended_ = false;
  Signal changed_;
};

using ByteCount = std::atomic<uint64_t>;

class Occupant;

struct HttpRequest {
  std::string method;
  std::string path;                                         // decoded, with any bytes but NUL
  std::map<std::string, std::string, std::less<>> query;    // by decoded()
  std::map<std::string, std::string, std::less<>> headers;  // by name in lower case
  std::string source;                                       // "10.0.0.7"
  std::shared_ptr<RequestBody> body;
  std::optional<Error> fault;  // only with HttpSettings::verbatim: why it must be refused
  // Of a parameter that comes several times, `query` has the last value. Here are the others.
  std::vector<std::pair<std::string, std::string>> repeated = {};
  // What the client sees, also behind a proxy (proxies.h).
  bool secure = false;              // it uses TLS
  std::string prefix = {};          // "/files": its addresses have this before `path`
  std::string forwarded_host = {};  // the host in its addresses, if a trusted proxy tells it
  std::string sent_path = {};       // with its escapes
  uint64_t received_bytes = 0;      // of the body, so far
  std::shared_ptr<ByteCount> sent_bytes = {};  // the server adds those of the answer, if it is set
  std::weak_ptr<Occupant> occupant = {};       // its connection

  // Counts the request for `party` until its answer is sent. `busy` if that has its share.
  Result<void> take_share(const std::string& party) const;

  // Empty when it is not there.
  std::string header(std::string_view name) const;
  std::string parameter(std::string_view name) const;
  // "1" and "true" are.
  bool flag(std::string_view name) const;
  std::string cookie(std::string_view name) const;
  // What follows the scheme in Authorization, if that is `scheme`, which is in lower case here.
  std::optional<std::string> authorization(std::string_view scheme) const;
  // User and password of `Authorization: Basic`.
  std::optional<std::pair<std::string, std::string>> credentials() const;
};

using Pieces = std::vector<Payload>;  // one after the other

// The content of an answer that is not in memory as a whole.
class Content {
 public:
  static constexpr uint64_t kUnknownSize = UINT64_MAX;
  virtual ~Content() = default;
  // Some bytes; none: that was all. An error ends the connection, so that nobody takes what came
  // for the whole.
  virtual Task<Result<Pieces>> next() = 0;
  // Whether to ask for the next bytes while the last ones are still being sent.
  virtual bool ahead() const { return true; }
  // Whether it may end at any place, as a feed does when the gateway stops.
  virtual bool endless() const { return false; }
};

struct HttpResponse {
  int status = 200;
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string body = {};
  std::shared_ptr<Content> content = {};  // in place of `body`
  // Of `content`, or Content::kUnknownSize; of 304: of what is not sent.
  uint64_t content_size = 0;
  Payload gathered = {};  // all bytes of `content`, if they are in memory

  // The value of the first header with this name; null if there is none.
  std::string* header(std::string_view name);
};

// Answers a request. Begun when the headers are there, destroyed when the client is gone.
using HttpAnswer = std::function<Task<HttpResponse>(std::shared_ptr<HttpRequest>)>;

// Reads a content of up to one part into `gathered`. It then leaves in one write with the headers.
Task<void> gather_short_content(const HttpRequest& request, HttpResponse& response);

// `text` with each %XX as the byte that it stands for. `invalid` when it has control characters
// then, or a % that stands for nothing.
Result<std::string> decoded(std::string_view text);
// The same, but only NUL is refused.
Result<std::string> unescaped(std::string_view text);
// The check of decoded(), for a text without escapes.
Result<void> check_no_controls(std::string_view text);
// True of a text that is UTF-8 as in RFC 3629, without control characters.
bool is_plain_text(std::string_view text);
// `text` as one segment of a path or a value of a query.
std::string encoded(std::string_view text);
std::string encoded_path(std::string_view path);
// `text` as the content of an XML element. Bytes that are not UTF-8 become U+FFFD.
std::string xml_text(std::string_view text);

}  // namespace dfs::gateway
