#include "actors/gateway/http/forms.h"

#include <arpa/inet.h>
#include <netinet/in.h>

#include <algorithm>
#include <array>
#include <cctype>

#include "actors/gateway/http/text.h"

namespace dfs::gateway {

namespace {

// Whether `text` has only letters, digits and `others`.
bool is_made_of(std::string_view text, std::string_view others) {
  return std::ranges::all_of(text, [&](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 || others.contains(c);
  });
}

std::string address_text(int family, const void* address) {
  std::array<char, INET6_ADDRSTRLEN> text{};
  return inet_ntop(family, address, text.data(), text.size()) != nullptr ? text.data() : "";
}

}  // namespace

Result<RequestTarget> request_target(std::string_view method, std::string_view text) {
  if (text.starts_with('/') || (text == "*" && method == "OPTIONS")) {
    return RequestTarget{std::string(text), {}};
  }
  const auto [scheme, rest] = cut_at(text, ':');
  if (is_among(lower_case(scheme), "http https") && rest.starts_with("//")) {
    const auto [host, path] = cut_at(rest.substr(2), '/');
    if (is_host(host) && !host.empty() && !host.starts_with(':')) {
      return RequestTarget{"/" + std::string(path), std::string(host)};
    }
  }
  return Error{Code::invalid, "the target of the request is neither /PATH nor http://HOST/PATH"};
}

bool is_host(std::string_view text) {
  const bool literal = text.starts_with('[');
  const size_t end = std::min(text.find(literal ? ']' : ':'), text.size());
  if (literal && end == text.size()) return false;
  const std::string_view name = literal ? text.substr(1, end - 1) : text.substr(0, end);
  const std::string_view port = text.substr(literal ? end + 1 : end);
  return is_made_of(name, literal ? ":.%-_~" : "-._~%!$&'()*+,;=") &&
         (port.empty() || (port[0] == ':' && port.find_first_not_of("0123456789", 1) == port.npos));
}

bool is_field(std::string_view name, std::string_view value) {
  constexpr std::string_view kNeverInValue("\0\r\n", 3);
  return !name.empty() && is_made_of(name, "!#$%&'*+-.^_`|~") &&
         value.find_first_of(kNeverInValue) == value.npos;
}

Result<void> check_transfer_coding(std::string_view codings, std::string_view version) {
  if (version == "HTTP/1.0") return {Code::invalid, "HTTP/1.0 has no Transfer-Encoding"};
  // libmicrohttpd reads chunks only after exactly this word.
  const std::string lower = lower_case(codings);
  if (lower == "chunked") return {};
  std::vector<std::string_view> items = items_of(lower, ',');
  std::erase(items, "");
  if (items.size() > 1 && items.back() == "chunked" && std::ranges::count(items, "chunked") == 1) {
    return {Code::unsupported, "the only transfer coding of this server is chunked"};
  }
  return {Code::invalid, "the body has no known end; send Transfer-Encoding: chunked"};
}

std::string client_network(const std::string& address) {
  const std::string plain(cut_at(address, '%').first);  // without the interface of a local address
  in_addr four{};
  if (inet_pton(AF_INET, plain.c_str(), &four) == 1) return plain;
  in6_addr six{};
  if (inet_pton(AF_INET6, plain.c_str(), &six) != 1) return {};
  if (IN6_IS_ADDR_V4MAPPED(&six)) return address_text(AF_INET, &six.s6_addr[12]);
  std::fill(&six.s6_addr[8], std::end(six.s6_addr), 0);
  return address_text(AF_INET6, &six) + "/64";
}

}  // namespace dfs::gateway
