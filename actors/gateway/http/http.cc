#include "actors/gateway/http/http.h"

#include <algorithm>

#include "actors/gateway/http/occupancy.h"
#include "actors/gateway/http/text.h"
#include "messages/crypto/hashes.h"
#include "messages/types.h"
#include "messages/utf8.h"

namespace dfs::gateway {

namespace {

// Held for a reader that is busy with what it read last.
constexpr size_t kReadAheadBytes = 256 * 1024;

// An answer may keep so many bytes without a content, which counts it among the downloads.
constexpr uint64_t kUncountedBytes = 128 * 1024;

class FailedContent : public Content {
 public:
  explicit FailedContent(Error error) : error_(std::move(error)) {}
  Task<Result<Pieces>> next() override { co_return error_; }

 private:
  const Error error_;
};

Task<Result<Payload>> all_bytes_of(Content& content, uint64_t size) {
  std::string joined;
  while (joined.size() < size) {
    DFS_AWAIT_VALUE(const Pieces pieces, content.next());
    if (pieces.empty()) co_return Error{Code::corrupt, "the content is shorter than its length"};
    if (pieces.front().size() == size) co_return pieces.front();
    for (const Payload& piece : pieces) joined += piece.view();
  }
  co_return Payload::of(std::move(joined));
}

int hex_digit(char c) {
  if (c >= '0' && c <= '9') return c - '0';
  if (c >= 'a' && c <= 'f') return c - 'a' + 10;
  if (c >= 'A' && c <= 'F') return c - 'A' + 10;
  return -1;
}

template <class Map>
std::string value_of(const Map& map, std::string_view name) {
  const auto found = map.find(name);
  return found == map.end() ? std::string() : found->second;
}

std::string escaped(std::string_view text, std::string_view kept) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string out;
  for (const char c : text) {
    const bool plain = (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                       kept.find(c) != kept.npos;
    if (plain) {
      out.push_back(c);
    } else {
      const auto byte = static_cast<unsigned char>(c);
      out += {'%', kDigits[byte >> 4], kDigits[byte & 15]};
    }
  }
  return out;
}

}  // namespace

Task<void> gather_short_content(const HttpRequest& request, HttpResponse& response) {
  const uint64_t size = response.content_size;
  if (response.content == nullptr || !response.gathered.empty() || request.method == "HEAD")
    co_return;
  if (size == 0 || size > (response.content->ahead() ? kPartBytes : kUncountedBytes)) co_return;
  Result<Payload> bytes = DFS_AWAIT(all_bytes_of(*response.content, size));
  if (!bytes) {
    response.content = std::make_shared<FailedContent>(bytes.error());
    co_return;
  }
  response.gathered = std::move(*bytes);
  if (size <= kUncountedBytes) response.content.reset();
}

Task<std::string> RequestBody::read(size_t size) {
  if (elsewhere_) co_return DFS_AWAIT(elsewhere_(size));
  wanted_ = size;
  while (bytes_.size() < size && !ended_) {
    if (room) room();
    DFS_AWAIT(changed_.wait());
  }
  std::string taken;
  if (bytes_.size() <= size) {
    taken.swap(bytes_);
  } else if (bytes_.size() < 2 * size) {  // the rest is the smaller copy
    taken = std::exchange(bytes_, bytes_.substr(size));
    taken.resize(size);
  } else {
    taken = bytes_.substr(0, size);
    bytes_.erase(0, size);
  }
  wanted_ = 0;
  if (room) room();
  co_return taken;
}

bool RequestBody::take(std::string_view bytes) {
  if (bytes_.size() >= std::max(wanted_, kReadAheadBytes)) return false;
  const size_t expected = std::min<uint64_t>(size_, wanted_ + kReadAheadBytes);
  if (bytes_.capacity() < expected) bytes_.reserve(expected);
  bytes_.append(bytes);
  if (wanted_ > 0 && bytes_.size() >= wanted_) changed_.notify();
  return true;
}

void RequestBody::end() {
  ended_ = true;
  changed_.notify();
}

Result<void> HttpRequest::take_share(const std::string& party) const {
  const std::shared_ptr<Occupant> connection = occupant.lock();
  if (connection == nullptr || connection->begin_request(party)) return {};
  return Error{Code::busy,
               "you have your share of the requests that this gateway serves at once; send fewer",
               {},
               1000};
}

std::string HttpRequest::header(std::string_view name) const {
  return value_of(headers, name);
}

std::string HttpRequest::parameter(std::string_view name) const {
  return value_of(query, name);
}

bool HttpRequest::flag(std::string_view name) const {
  const std::string value = parameter(name);
  return value == "1" || value == "true";
}

std::string HttpRequest::cookie(std::string_view name) const {
  const std::string cookies = header("cookie");
  const std::string wanted = std::string(name) + "=";
  for (size_t at = 0; at < cookies.size();) {
    const size_t end = std::min(cookies.find(';', at), cookies.size());
    const std::string_view cookie = std::string_view(cookies).substr(at, end - at);
    if (cookie.starts_with(wanted)) return std::string(cookie.substr(wanted.size()));
    at = std::min(cookies.find_first_not_of("; ", end), cookies.size());
  }
  return {};
}

std::optional<std::string> HttpRequest::authorization(std::string_view scheme) const {
  const std::string shown = header("authorization");
  const auto [name, rest] = cut_at(shown, ' ');
  return lower_case(name) == scheme ? std::optional(std::string(trimmed(rest))) : std::nullopt;
}

std::optional<std::pair<std::string, std::string>> HttpRequest::credentials() const {
  const std::string both = from_base64(authorization("basic").value_or("")).value_or("");
  const size_t colon = both.find(':');
  if (colon == std::string::npos) return std::nullopt;
  return std::pair(both.substr(0, colon), both.substr(colon + 1));
}

std::string* HttpResponse::header(std::string_view name) {
  const auto found = std::find_if(headers.begin(), headers.end(),
                                  [&](const auto& each) { return each.first == name; });
  return found == headers.end() ? nullptr : &found->second;
}

bool is_plain_text(std::string_view text) {
  for (size_t at = 0; at < text.size();) {
    const size_t size = utf8_length(text, at);
    const auto byte = static_cast<unsigned char>(text[at]);
    if (size == 0 || byte < 0x20 || byte == 0x7f) return false;
    at += size;
  }
  return true;
}

Result<std::string> unescaped(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] != '%') {
      out.push_back(text[i]);
      continue;
    }
    const int high = i + 2 < text.size() ? hex_digit(text[i + 1]) : -1;
    const int low = i + 2 < text.size() ? hex_digit(text[i + 2]) : -1;
    if (high < 0 || low < 0) {
      return Result<std::string>(Code::invalid,
                                 "a % in the address has no two hex digits after it");
    }
    out.push_back(static_cast<char>(high * 16 + low));
    i += 2;
  }
  if (out.find('\0') == out.npos) return out;
  return Result<std::string>(Code::invalid, "the address has the control character NUL in it");
}

Result<std::string> decoded(std::string_view text) {
  DFS_VALUE(std::string out, unescaped(text));
  DFS_CHECK(check_no_controls(out));
  return out;
}

Result<void> check_no_controls(std::string_view text) {
  if (std::ranges::none_of(text, [](unsigned char c) { return c < 0x20 || c == 0x7f; })) return {};
  return Error{Code::invalid,
               "the address has control characters in it; a path with some is "
               "written bytes:/a%0Ab, and its % as %25 in the address"};
}

std::string encoded(std::string_view text) {
  return escaped(text, "-._~");
}

std::string encoded_path(std::string_view path) {
  return escaped(path, "-._~/");
}

std::string xml_text(std::string_view text) {
  std::string out;
  for (size_t at = 0; at < text.size(); ++at) {
    const auto byte = static_cast<unsigned char>(text[at]);
    if (byte < ' ' || byte == '<' || byte == '>' || byte == '&') {
      out += "&#" + std::to_string(byte) + ";";
    } else if (byte < 0x80) {
      out += text[at];
    } else if (const size_t size = utf8_length(text, at); size > 0) {
      out += text.substr(at, size);
      at += size - 1;
    } else {
      out += "\xEF\xBF\xBD";
    }
  }
  return out;
}

}  // namespace dfs::gateway
