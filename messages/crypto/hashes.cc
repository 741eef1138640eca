#include "messages/crypto/hashes.h"

#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <sodium.h>

#include <array>

#include "messages/crypto/libcrypto.h"
#include "messages/encoding/raw_bytes.h"
#include "messages/result.h"

namespace dfs {

namespace {

// OpenSSL would otherwise search its providers for each hash.
const EVP_MD* hash_method(HashKind kind) {
  const auto fetch = DFS_CRYPTO(EVP_MD_fetch);
  static const std::array<const EVP_MD*, 3> methods = {fetch(nullptr, "MD5", nullptr),
                                                       fetch(nullptr, "SHA1", nullptr),
                                                       fetch(nullptr, "SHA256", nullptr)};
  return methods.at(static_cast<size_t>(kind));
}

}  // namespace

Hash::Hash(HashKind kind)
    : kind_(kind), context_(DFS_CRYPTO(EVP_MD_CTX_new)(), DFS_CRYPTO(EVP_MD_CTX_free)) {
  DFS_ASSERT(context_ != nullptr);
  start();
}

void Hash::start() {
  DFS_ASSERT(DFS_CRYPTO(EVP_DigestInit_ex)(context_.get(), hash_method(kind_), nullptr) == 1);
}

void Hash::add(std::string_view bytes) {
  DFS_ASSERT(DFS_CRYPTO(EVP_DigestUpdate)(context_.get(), bytes.data(), bytes.size()) == 1);
}

std::string Hash::finish() {
  std::string sum(EVP_MAX_MD_SIZE, '\0');
  unsigned size = 0;
  DFS_ASSERT(DFS_CRYPTO(EVP_DigestFinal_ex)(context_.get(), bytes_of(sum), &size) == 1);
  sum.resize(size);
  start();
  return sum;
}

std::string hash_bytes(HashKind kind, std::string_view bytes) {
  Hash hash(kind);
  hash.add(bytes);
  return hash.finish();
}

std::string to_base64(std::string_view bytes) {
  std::string text(sodium_base64_encoded_len(bytes.size(), sodium_base64_VARIANT_ORIGINAL), '\0');
  sodium_bin2base64(text.data(), text.size(), bytes_of(bytes), bytes.size(),
                    sodium_base64_VARIANT_ORIGINAL);
  text.pop_back();
  return text;
}

std::optional<std::string> from_base64(std::string_view text) {
  std::string bytes(text.size(), '\0');
  size_t size = 0;
  const int failed = sodium_base642bin(bytes_of(bytes), bytes.size(), text.data(), text.size(),
                                       nullptr, &size, nullptr, sodium_base64_VARIANT_ORIGINAL);
  return failed == 0 ? std::optional(bytes.substr(0, size)) : std::nullopt;
}

std::string hmac_sha256(std::string_view key, std::string_view text) {
  std::string mac(crypto_auth_hmacsha256_BYTES, '\0');
  crypto_auth_hmacsha256_state state;
  crypto_auth_hmacsha256_init(&state, bytes_of(key), key.size());
  crypto_auth_hmacsha256_update(&state, bytes_of(text), text.size());
  crypto_auth_hmacsha256_final(&state, bytes_of(mac));
  return mac;
}

std::string s3_signing_key(std::string_view secret, std::string_view day, std::string_view region,
                           std::string_view service) {
  const std::string of_region = hmac_sha256(hmac_sha256("AWS4" + std::string(secret), day), region);
  return hmac_sha256(hmac_sha256(of_region, service), "aws4_request");
}

std::string s3_signature(std::string_view signing_key, std::string_view text) {
  return to_hex(hmac_sha256(signing_key, text));
}

std::string s3_signature_v2(std::string_view secret, std::string_view text) {
  std::string mac(20, '\0');
  const auto made =
      DFS_CRYPTO(HMAC)(hash_method(HashKind::sha1), secret.data(), static_cast<int>(secret.size()),
                       bytes_of(text), text.size(), bytes_of(mac), nullptr);
  DFS_ASSERT(made != nullptr);
  return to_base64(mac);
}

bool same_secret(std::string_view a, std::string_view b) {
  return a.size() == b.size() && sodium_memcmp(a.data(), b.data(), a.size()) == 0;
}

}  // namespace dfs
