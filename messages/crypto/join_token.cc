#include "messages/crypto/join_token.h"

#include <sodium.h>

#include <array>

#include "messages/encoding/raw_bytes.h"
#include "messages/result.h"

namespace dfs {

namespace {

std::string hex(const unsigned char* bytes, size_t size) {
  constexpr const char* kDigits = "0123456789abcdef";
  std::string text;
  for (size_t i = 0; i < size; ++i) {
    text.push_back(kDigits[bytes[i] >> 4]);
    text.push_back(kDigits[bytes[i] & 15]);
  }
  return text;
}

}  // namespace

std::string make_join_token() {
  std::array<unsigned char, 16> bytes{};
  DFS_ASSERT(sodium_init() >= 0);
  randombytes_buf(bytes.data(), bytes.size());
  return hex(bytes.data(), bytes.size());
}

std::string hash_of_token(std::string_view token) {
  std::array<unsigned char, crypto_hash_sha256_BYTES> bytes{};
  crypto_hash_sha256(bytes.data(), bytes_of(token), token.size());
  return hex(bytes.data(), bytes.size());
}

}  // namespace dfs
