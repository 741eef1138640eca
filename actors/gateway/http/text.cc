#include "actors/gateway/http/text.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <ctime>

namespace dfs::gateway {

std::string_view trimmed(std::string_view text) {
  constexpr std::string_view kBlanks = " \t\r\n";
  text.remove_prefix(std::min(text.find_first_not_of(kBlanks), text.size()));
  return text.substr(0, text.find_last_not_of(kBlanks) + 1);
}

std::string lower_case(std::string_view text) {
  std::string lower(text);
  for (char& c : lower) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return lower;
}

std::pair<std::string_view, std::string_view> cut_at(std::string_view text, char separator) {
  const size_t at = text.find(separator);
  return {text.substr(0, at), text.substr(at == text.npos ? text.size() : at + 1)};
}

std::vector<std::string_view> items_of(std::string_view text, char separator) {
  std::vector<std::string_view> items;
  while (!text.empty()) {
    const auto [item, rest] = cut_at(text, separator);
    items.push_back(trimmed(item));
    text = rest;
  }
  return items;
}

bool is_among(std::string_view word, std::string_view list) {
  while (!list.empty()) {
    const auto [item, rest] = cut_at(list, ' ');
    if (item.ends_with('*') ? word.starts_with(cut_at(item, '*').first) : word == item) return true;
    list = rest;
  }
  return false;
}

std::optional<uint64_t> whole_number(std::string_view text, int base) {
  uint64_t number = 0;
  const char* const end = text.data() + text.size();
  const auto [stop, error] = std::from_chars(text.data(), end, number, base);
  return error == std::errc() && stop == end ? std::optional(number) : std::nullopt;
}

std::string iso_time(int64_t unix_ms) {
  const int64_t ms = (unix_ms % 1000 + 1000) % 1000;
  const time_t seconds = (unix_ms - ms) / 1000;
  tm parts{};
  gmtime_r(&seconds, &parts);
  std::array<char, 32> text{};
  std::strftime(text.data(), text.size(), "%Y-%m-%dT%H:%M:%S.", &parts);
  return text.data() + std::to_string(1000 + ms).substr(1) + "Z";
}

std::optional<int64_t> ms_of_iso_time(const std::string& text) {
  tm parts{};
  const char* rest = strptime(text.c_str(), "%Y-%m-%dT%H:%M:%S", &parts);
  if (rest == nullptr) rest = strptime(text.c_str(), "%Y%m%dT%H%M%S", &parts);
  if (rest == nullptr) return std::nullopt;
  const int day = parts.tm_mday;
  int64_t ms = timegm(&parts) * 1000;
  if (parts.tm_mday != day) return std::nullopt;  // February 31
  if (*rest == '.') {
    ++rest;
    for (int64_t unit = 100; *rest >= '0' && *rest <= '9'; unit /= 10) ms += (*rest++ - '0') * unit;
  }
  if (strptime(rest, "%z", &parts) != text.c_str() + text.size()) return std::nullopt;
  return ms - parts.tm_gmtoff * 1000;
}

}  // namespace dfs::gateway
