#include "actors/gateway/http/http_exchange.h"

#include <arpa/inet.h>
#include <microhttpd.h>
#include <netdb.h>
#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <cstring>

#include "actors/gateway/http/forms.h"
#include "actors/gateway/http/text.h"
#include "messages/types.h"

namespace dfs::gateway {

namespace {

constexpr int kDirectPiecesMax = 8;  // before others in the poll loop have their turn

// The bytes that libmicrohttpd gives a socket at once. Each answer keeps a buffer of that size, so
// only a long one with memory to spare gets a large buffer.
size_t write_bytes(const HttpResponse& response, bool is_direct) {
  if (is_direct) return 64 << 10;
  const bool is_long =
      response.content_size != Content::kUnknownSize && response.content_size >= 8 << 20;
  const bool has_memory = response.content != nullptr && response.content->ahead();
  return is_long && has_memory ? 512 << 10 : 128 << 10;
}

// What two parties could read in two ways is read by nobody.
constexpr std::array<std::string_view, 5> kSingle = {"authorization", "content-length", "cookie",
                                                     "host", "x-csrf"};

std::string source_of(MHD_Connection* connection) {
  const auto* info = MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS);
  if (info == nullptr) return {};
  const sockaddr* address = info->client_addr;
  const socklen_t size =
      address->sa_family == AF_INET6 ? sizeof(sockaddr_in6) : sizeof(sockaddr_in);
  std::array<char, 64> text{};
  const int failed =
      getnameinfo(address, size, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST);
  return failed != 0 ? std::string() : text.data();
}

// Calls `each(name, value)` for the headers, or for the parameters of the query.
template <class Each>
void for_each_value(MHD_Connection* connection, MHD_ValueKind kind, Each each) {
  const auto pass = [](void* to, MHD_ValueKind, const char* name, size_t name_size,
                       const char* value, size_t size) {
    const std::string_view text = value == nullptr ? "" : std::string_view(value, size);
    (*static_cast<Each*>(to))(std::string_view(name, name_size), text);
    return MHD_YES;
  };
  MHD_get_connection_values_n(connection, kind, pass, &each);
}

// Whether a header went on in a second line (RFC 9112, 5.2). libmicrohttpd 0.9.75 adds that line to
// the name, in new memory. Only then does the value lie before the name. Version 1.0 refuses such a
// request itself.
bool was_folded(std::string_view name, std::string_view value) {
  return MHD_VERSION < 0x01000000 && std::less<const char*>()(value.data(), name.data());
}

}  // namespace

HttpExchange::~HttpExchange() {
  scope_.clear();
  if (const auto occupant = request_->occupant.lock()) occupant->end_request();
}

void HttpExchange::read_headers() {
  for_each_value(
      connection_, MHD_HEADER_KIND, [this](std::string_view name, std::string_view value) {
        header_bytes_ += name.size() + value.size();
        const std::string key = lower_case(name);
        if (was_folded(name, value)) {
          fault_ = Error{Code::invalid, "a header goes on in a second line"};
        } else if (!is_field(name, value)) {
          fault_ = Error{Code::invalid, "a header has a character that HTTP does not allow there"};
        }
        // Blanks around a value are no part of it. But libmicrohttpd goes by them in this one.
        if (key != "transfer-encoding") value = trimmed(value);
        const bool single = std::find(kSingle.begin(), kSingle.end(), key) != kSingle.end();
        const auto [known, fresh] = request_->headers.emplace(key, value);
        if (fresh) return;
        known->second.append(host_.verbatim ? "," : ", ")
            .append(value);  // as one list: RFC 9110, 5.3
        if (single) fault_ = Error{Code::invalid, "the header " + key + " is there twice"};
      });
  for_each_value(connection_, MHD_GET_ARGUMENT_KIND,
                 [this](std::string_view name, std::string_view value) {
                   Result<std::string> key = decode(name);
                   Result<std::string> text = decode(value);
                   if (key && text) {
                     const auto [known, is_new] = request_->query.emplace(*key, *text);
                     if (!is_new)
                       request_->repeated.emplace_back(*key, std::exchange(known->second, *text));
                   } else {
                     fault_ = key ? text.error() : key.error();
                   }
                 });
}

// The decoded path.
Result<std::string> HttpExchange::read_target(const char* url) {
  if (!is_host(request_->header("host"))) {
    return Result<std::string>(Code::invalid, "the header Host is not HOST or HOST:PORT");
  }
  DFS_VALUE(const RequestTarget target, request_target(request_->method, url));
  if (!target.host.empty()) request_->headers.insert_or_assign("host", target.host);
  request_->sent_path = target.path;
  return unescaped(target.path);
}

bool HttpExchange::begin(const char* url, const char* method, const char* version) {
  request_->method = method;
  request_->occupant = socket_.occupant();
  request_->source = source_of(connection_);
  request_->secure = host_.secure;
  read_headers();
  const std::string length = request_->header("content-length");
  const bool chunked = request_->headers.contains("transfer-encoding");
  if (chunked && !length.empty()) {
    fault_ = Error{Code::invalid, "there are both Content-Length and Transfer-Encoding"};
  } else if (chunked) {
    const auto known = check_transfer_coding(request_->header("transfer-encoding"), version);
    if (!known) fault_ = known.error();
  }
  // libmicrohttpd has refused what is no number.
  request_->body = std::make_shared<RequestBody>(
      chunked ? RequestBody::kUnknownSize : std::strtoull(length.c_str(), nullptr, 10));
  is_http_1_1_ = std::string_view(version) == MHD_HTTP_VERSION_1_1;
  const auto* head = MHD_get_connection_info(connection_, MHD_CONNECTION_INFO_REQUEST_HEADER_SIZE);
  if (head != nullptr && !chunked)
    socket_.count_request(head->header_size + request_->body->size());
  request_->body->room = [this] {
    body_wanted_ = true;
    wake();
  };
  Result<std::string> path = read_target(url);
  if (header_bytes_ > kHeaderBytesMax) {
    refuse(MHD_HTTP_REQUEST_HEADER_FIELDS_TOO_LARGE, "the headers are longer than 16 KiB");
  } else if (std::strlen(url) > 3 * kPathBytesMax) {
    refuse(MHD_HTTP_URI_TOO_LONG, "the address is longer than any path can be");
  } else if (fault_ && fault_->code == Code::unsupported) {
    refuse(MHD_HTTP_NOT_IMPLEMENTED, fault_->text);
  } else if (!path || fault_) {
    refuse(MHD_HTTP_BAD_REQUEST, path ? fault_->text : path.error().text);
  } else if (*path == "*") {
    response_ = HttpResponse{MHD_HTTP_OK};
  } else {
    request_->path = std::move(*path);
    const Result<void> unwrapped = host_.proxies.unwrap(*request_);
    if (unwrapped) scope_.spawn(run(request_));
    if (!unwrapped) refuse(MHD_HTTP_BAD_REQUEST, unwrapped.error().text);
  }
  return decide();
}

// Whoever asks with "Expect: 100-continue" hears of an answer before they send the body in vain.
bool HttpExchange::decide() {
  const bool has_body = request_->body->size() > 0;
  decided_ = response_ || body_wanted_ || !has_body;
  // S3 clients that do not ask read no answer before they have sent their body.
  const bool drains = host_.verbatim && !request_->fault && !request_->headers.contains("expect") &&
                      request_->body->size() <= kDroppedBytesMax;
  if (response_ && has_body && !drains) return queue();
  if (!decided_) rest();
  return true;
}

void HttpExchange::refuse(int status, const std::string& text) {
  const Code code = status == MHD_HTTP_NOT_IMPLEMENTED ? Code::unsupported : Code::invalid;
  if (host_.verbatim) {
    request_->fault = Error{code, text};
    return scope_.spawn(run(request_));
  }
  HttpResponse response;
  response.status = status;
  response.headers = {{"Content-Type", "application/json"}, {"Connection", "close"}};
  response.body =
      "{\"error\":" + json_quote(name_of(code)) + ",\"text\":" + json_quote(text) + "}\n";
  response_ = std::move(response);
}

Task<void> HttpExchange::run(std::shared_ptr<HttpRequest> request) {
  HttpResponse response = DFS_AWAIT(host_.answer(request));
  DFS_AWAIT(gather_short_content(*request, response));
  response_ = std::move(response);
  wake();
}

// Bytes of the body. They are dropped once there is an answer, which the client gets when it has
// sent everything: many read no answer before that.
bool HttpExchange::take(const char* data, size_t* size) {
  if (response_ && host_.verbatim) dropped_bytes_ += *size;
  if (dropped_bytes_ > kDroppedBytesMax) return false;
  request_->received_bytes += *size;  // first, because the reader goes on inside of take()
  if (response_ || request_->body->take({data, *size})) {
    host_.traffic.bytes_received += std::exchange(*size, 0);
  } else {
    request_->received_bytes -= *size;
    rest();
  }
  return true;
}

bool HttpExchange::finish() {
  if (!response_) request_->body->end();
  if (response_) return queue();
  rest();
  return true;
}

void HttpExchange::end_stream() {
  if (!response_ || !response_->content || !response_->content->endless()) return;
  all_read_ = true;
  wake();
}

void HttpExchange::abandon() {
  scope_.clear();
  wake();
}

void HttpExchange::rest() {
  if (std::exchange(resting_, true)) return;
  MHD_suspend_connection(connection_);
}

void HttpExchange::wake() {
  if (!std::exchange(resting_, false)) return;
  MHD_resume_connection(connection_);
  host_.goes_on();
}

void HttpExchange::count_sent(size_t bytes) {
  host_.traffic.bytes_sent += bytes;
  if (request_->sent_bytes) *request_->sent_bytes += bytes;
}

bool HttpExchange::queue() {
  MHD_Response* response = nullptr;
  // Both say how long the content is, and send none of it.
  const bool silent = request_->method == MHD_HTTP_METHOD_HEAD || response_->status == 304;
  const bool is_gathered = !response_->gathered.empty();
  if (!is_gathered && (response_->content != nullptr || response_->status == 304)) {
    left_ = response_->content_size;
    is_direct_ = !silent && may_write_directly();
    const uint64_t size = response_->content_size == Content::kUnknownSize
                              ? MHD_SIZE_UNKNOWN
                              : response_->content_size;
    const auto read = [](void* self, uint64_t, char* out, size_t room) {
      return static_cast<HttpExchange*>(self)->write(out, room);
    };
    response = MHD_create_response_from_callback(size, write_bytes(*response_, is_direct_), read,
                                                 this, nullptr);
    if (!silent) scope_.spawn(pump());
  } else {
    const std::string_view all = is_gathered ? response_->gathered.view() : response_->body;
    response = MHD_create_response_from_buffer(all.size(), const_cast<char*>(all.data()),
                                               MHD_RESPMEM_PERSISTENT);
    if (!silent) count_sent(all.size());
  }
  if (response == nullptr) return false;
  // Before an empty body, libmicrohttpd may send no "100 Continue". boto3 then misreads the next
  // answer on this connection.
  const bool is_misread = request_->body->size() == 0 && request_->headers.contains("expect");
  if (is_misread || socket_.occupant()->gives_way()) {
    (void)MHD_add_response_header(response, MHD_HTTP_HEADER_CONNECTION, "close");
  }
  for (const auto& [name, value] : response_->headers) {
    if (MHD_add_response_header(response, name.c_str(), value.c_str()) == MHD_NO) {
      host_.bus.log(Level::error, "a header of an answer is no good", {{"name", name}});
    }
  }
  const MHD_Result queued =
      MHD_queue_response(connection_, static_cast<unsigned>(response_->status), response);
  MHD_destroy_response(response);
  return queued == MHD_YES;
}

// Reads ahead of what is written.
Task<void> HttpExchange::pump() {
  const std::shared_ptr<Content> content = response_->content;
  while (!all_read_ && !broken_) {
    while (chunks_.size() > (content->ahead() ? 1 : 0)) DFS_AWAIT(taken_.wait());
    Result<Pieces> chunk = DFS_AWAIT(content->next());
    if (!chunk) {
      broken_ = true;
      host_.bus.log(Level::warn, "an answer ended before its end",
                    {{"why", chunk.error().describe()}});
    } else if (chunk->empty()) {
      all_read_ = true;
    } else {
      for (const Payload& piece : *chunk) count_sent(piece.size());
      chunks_.push_back(std::move(*chunk));
    }
    wake();
  }
}

// libmicrohttpd copies all that it sends from a callback, and knows only those bytes. After direct
// writes, it takes the answer for unfinished, and ends the connection. The server then gives it the
// same socket again. That would lose a further request that it has read already.
bool HttpExchange::may_write_directly() const {
  if (left_ < kDirectBytesMin || left_ == Content::kUnknownSize || host_.secure) return false;
  const std::string wish = lower_case(request_->header("connection"));
  return is_http_1_1_ && (wish.empty() || wish == "keep-alive") && request_->body->size() == 0 &&
         socket_.has_only_counted_bytes();
}

// Of the piece that is being sent.
std::string_view HttpExchange::unwritten() const {
  return chunks_.front()[piece_].view().substr(written_, left_);
}

void HttpExchange::advance(size_t bytes) {
  left_ -= bytes;
  written_ += bytes;
  Payload& piece = chunks_.front()[piece_];
  if (written_ < piece.size()) return;
  piece = {};  // its memory is given back
  written_ = 0;
  if (++piece_ < chunks_.front().size()) return;
  piece_ = 0;
  chunks_.pop_front();
  taken_.notify();
}

// As far as the socket has room. libmicrohttpd gets the next bytes, so it waits for more room, and
// meets the errors and the timeout. It also gets the last byte, because only right after a write of
// its own does it let go of an ended connection at once.
void HttpExchange::write_directly() {
  for (int i = 0; i < kDirectPiecesMax && !chunks_.empty() && left_ > 1; ++i) {
    const std::string_view bytes = unwritten().substr(0, left_ - 1);
    const size_t sent = socket_.send(bytes.data(), bytes.size());
    advance(sent);
    if (sent < bytes.size()) return;
  }
}

long HttpExchange::write(char* out, size_t size) {
  if (is_direct_) write_directly();
  if (is_direct_ && left_ == 0) {
    socket_.keep();
    host_.goes_on();
    return MHD_CONTENT_READER_END_OF_STREAM;
  }
  if (chunks_.empty()) {
    const bool is_chunked = is_http_1_1_ && response_->content_size == Content::kUnknownSize;
    const bool ends_connection = broken_ || (all_read_ && !is_chunked);
    if (ends_connection && !host_.secure) socket_.end_output();  // its close may come much later
    if (broken_) return MHD_CONTENT_READER_END_WITH_ERROR;
    if (all_read_) return MHD_CONTENT_READER_END_OF_STREAM;
    rest();
    return 0;
  }
  const size_t taken = unwritten().copy(out, size);
  advance(taken);
  return static_cast<long>(taken);
}

}  // namespace dfs::gateway
