// The one-time password of the administrator of a new cluster.
#pragma once

#include <string>
#include <string_view>

#include "messages/secure_random.h"

namespace dfs::lock {

// Letters and digits that are not taken for one another, about 5 bits each.
inline std::string new_first_password(const RandomBytes& random_bytes) {
  constexpr std::string_view kLetters = "abcdefghijkmnpqrstuvwxyz23456789";
  constexpr size_t kCount = 20;
  static_assert(kLetters.size() == 32);
  const std::string bytes = random_bytes(kCount);
  std::string password;
  for (size_t i = 0; i < kCount; ++i) {
    if (i > 0 && i % 5 == 0) password.push_back('-');
    password.push_back(kLetters[static_cast<unsigned char>(bytes[i]) % kLetters.size()]);
  }
  return password;
}

}  // namespace dfs::lock
