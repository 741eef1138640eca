// Patterns in which * stands for any text, and ? for one character of UTF-8.
#pragma once

#include <string_view>

namespace dfs::gateway::s3 {

inline bool fits_pattern(std::string_view pattern, std::string_view text) {
  size_t at = 0;
  size_t after_star = pattern.npos;
  size_t star_end = 0;  // in the text
  for (size_t read = 0; read < text.size();) {
    if (at < pattern.size() && pattern[at] == '*') {
      after_star = ++at;
      star_end = read;
    } else if (at < pattern.size() && pattern[at] == '?') {
      ++at;
      ++read;
      while (read < text.size() && (text[read] & 0xC0) == 0x80) ++read;
    } else if (at < pattern.size() && pattern[at] == text[read]) {
      ++at;
      ++read;
    } else if (after_star != pattern.npos) {
      at = after_star;
      read = ++star_end;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('*', at) == pattern.npos;
}

}  // namespace dfs::gateway::s3
