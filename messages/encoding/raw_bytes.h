// Strings as the unsigned bytes that the libraries of cryptography take.
#pragma once

#include <string>
#include <string_view>

namespace dfs {

inline unsigned char* bytes_of(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}
inline const unsigned char* bytes_of(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

}  // namespace dfs
