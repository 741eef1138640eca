#include "actors/client/trees/zip_names.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>

#include "messages/encoding/crc32c.h"
#include "messages/namespace.h"
#include "messages/utf8.h"

namespace dfs {

namespace {

// Windows ignores the case, all from the first dot on, and spaces before that dot.
bool is_windows_device(std::string_view name) {
  constexpr std::array<std::string_view, 6> kDevices = {"con", "prn",    "aux",
                                                        "nul", "conin$", "conout$"};
  std::string stem(name.substr(0, name.find('.')));
  stem.erase(stem.find_last_not_of(' ') + 1);
  std::ranges::transform(stem, stem.begin(), [](unsigned char c) { return std::tolower(c); });
  if (!stem.starts_with("com") && !stem.starts_with("lpt")) {
    return std::ranges::contains(kDevices, stem);
  }
  const std::string port = stem.substr(3);
  const bool is_digit = port.size() == 1 && port[0] >= '0' && port[0] <= '9';
  return is_digit || port == "¹" || port == "²" || port == "³";
}

enum class PercentSign : uint8_t { kept, escaped };

std::string with_zip_escapes(std::string_view name, PercentSign percent) {
  constexpr std::string_view kDigits = "0123456789ABCDEF";
  std::string out;
  for (size_t at = 0; at < name.size();) {
    const auto byte = static_cast<unsigned char>(name[at]);
    const size_t length = utf8_length(name, at);
    const bool dropped = at + 1 == name.size() && (byte == '.' || byte == ' ');
    if (length == 0 || byte < ' ' || byte == '\\' || byte == ':' || dropped ||
        (byte == '%' && percent == PercentSign::escaped) || (at == 0 && is_windows_device(name))) {
      out += {'%', kDigits[byte >> 4], kDigits[byte & 15]};
      ++at;
    } else {
      out += name.substr(at, length);
      at += length;
    }
  }
  return out;
}

std::string without_zip_escapes(std::string_view name) {
  std::string out;
  for (size_t at = 0; at < name.size(); ++at) {
    auto byte = static_cast<unsigned char>(name[at]);
    if (byte == '%' && at + 2 < name.size()) {
      const char* const digits = name.data() + at + 1;
      if (std::from_chars(digits, digits + 2, byte, 16).ptr == digits + 2) at += 2;
    }
    out.push_back(static_cast<char>(byte));
  }
  return out;
}

// Also true of a harmless name that another name turns into.
bool needs_zip_escapes(std::string name) {
  while (with_zip_escapes(name, PercentSign::kept) == name) {
    std::string other = without_zip_escapes(name);
    if (other == name || with_zip_escapes(other, PercentSign::escaped) != name) return false;
    name = std::move(other);
  }
  return true;
}

std::string zip_name(std::string_view name) {
  if (!needs_zip_escapes(std::string(name))) return std::string(name);
  std::string out = with_zip_escapes(name, PercentSign::escaped);
  if (out.size() <= kNameBytesMax) return out;
  const std::string ending = "~" + std::to_string(zip_crc32(name));
  out.resize(kNameBytesMax - ending.size());
  while (!is_utf8(out)) out.pop_back();
  return out + ending;
}

}  // namespace

std::string zip_path(std::string_view path) {
  std::string out;
  for (size_t slash = path.find('/'); slash != path.npos; slash = path.find('/')) {
    out += zip_name(path.substr(0, slash)) + '/';
    path.remove_prefix(slash + 1);
  }
  return out + zip_name(path);
}

}  // namespace dfs
