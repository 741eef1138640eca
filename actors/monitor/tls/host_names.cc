#include "actors/monitor/tls/host_names.h"

#include <arpa/inet.h>

#include <algorithm>
#include <array>

#include "messages/cluster/tls.h"

namespace dfs::tls {

std::string address_bytes(const std::string& name) {
  std::array<char, 16> bytes{};
  if (name.contains('\0')) return {};
  if (::inet_pton(AF_INET, name.c_str(), bytes.data()) == 1) return {bytes.data(), 4};
  if (::inet_pton(AF_INET6, name.c_str(), bytes.data()) == 1) return {bytes.data(), 16};
  return {};
}

std::string host_name(std::string text) {
  constexpr size_t kLabelBytesMax = 63;
  for (char& letter : text) {
    if (letter >= 'A' && letter <= 'Z') letter = static_cast<char>(letter - 'A' + 'a');
  }
  if (text.starts_with('[') && text.ends_with(']')) text = text.substr(1, text.size() - 2);
  if (!address_bytes(text).empty()) return text;
  size_t label = text.starts_with("*.") ? 2 : 0;
  if (text.size() > kTlsNameBytesMax || text.find_first_not_of("0123456789.") == text.npos ||
      text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-_.", label) != text.npos) {
    return {};
  }
  while (label <= text.size()) {
    const size_t end = std::min(text.find('.', label), text.size());
    if (end == label || end - label > kLabelBytesMax) return {};
    label = end + 1;
  }
  return text;
}

std::string host_of_url(const std::string& url) {
  const size_t scheme = url.find("://");
  if (scheme == url.npos) return {};
  const std::string rest = url.substr(scheme + 3);
  const size_t end = rest.starts_with('[') ? rest.find(']') + 1 : rest.find_first_of(":/#");
  return rest.starts_with('*') ? "" : host_name(rest.substr(0, end));
}

bool is_private_name(const std::string& name) {
  const std::string bytes = address_bytes(name);
  if (bytes.empty()) {
    constexpr std::array kEnds = {".local", ".localdomain", ".lan", ".internal", ".home.arpa"};
    const auto is_its_end = [&](const char* end) { return name.ends_with(end); };
    return !name.starts_with('*') &&
           (!name.contains('.') || std::ranges::any_of(kEnds, is_its_end));
  }
  const auto first = static_cast<unsigned char>(bytes[0]);
  const auto second = static_cast<unsigned char>(bytes[1]);
  if (bytes.size() == 16) return (first & 0xfe) == 0xfc || name == "::1";
  return first == 10 || first == 127 || (first == 172 && (second & 0xf0) == 16) ||
         (first == 192 && second == 168) || (first == 100 && (second & 0xc0) == 64);
}

}  // namespace dfs::tls
