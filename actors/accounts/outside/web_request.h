// One blocking HTTP request, with libcurl. It follows no redirection.
#pragma once

#include <chrono>
#include <string>

#include "messages/result.h"

namespace dfs::lock {

struct WebRequest {
  std::string url;
  std::string form = {};           // not empty: a POST
  std::string authorization = {};  // the value of that header
  std::string authorities = {};    // a file; empty: those of the system
  std::chrono::milliseconds timeout = {};
  bool is_json = false;     // `form` is JSON
  std::string method = {};  // in place of GET or POST
};
struct WebAnswer {
  static constexpr size_t kBytesMax = 1 << 20;
  long status = 0;
  std::string body;
};

// `unavailable` if no whole answer came.
Result<WebAnswer> send_web_request(const WebRequest& request);

struct WebAddress {
  bool secure = false;    // https
  bool loopback = false;  // it stays on this machine
};
// `invalid` unless it is http:// or https:// with a host, and without a user and a fragment.
Result<WebAddress> parse_web_address(const std::string& url);

// `invalid` unless nobody else can read or change what travels to that address and back.
Result<void> check_private_line(const std::string& url);
// `text` as a value in a query or a form.
std::string form_value(const std::string& text);

}  // namespace dfs::lock
