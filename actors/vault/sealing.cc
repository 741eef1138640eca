#include "actors/vault/sealing.h"

#include <zstd.h>

#include <optional>

#include "actors/table.h"
#include "actors/vault/bucket.h"
#include "actors/vault/format.h"
#include "messages/crypto/cipher.h"
#include "messages/crypto/hashes.h"
#include "messages/encoding/crc32c.h"

namespace dfs::vault {

namespace {

constexpr char kPlain = 0;
constexpr char kZstd = 1;
constexpr size_t kFlagBytes = 2;  // the format, and one of the two above
constexpr size_t kHeaderBytes = kFlagBytes + kNonceBytes;
constexpr int kZstdLevel = 1;
constexpr size_t kSampleBytes = 16 * 1024;
constexpr size_t kSamples = 4;

// The result begins with room for the header. Nothing unless it saves a tenth.
std::optional<std::string> compressed(std::string_view value) {
  const size_t limit = value.size() - value.size() / 10;
  std::string out(kHeaderBytes + limit + kTagBytes, '\0');
  const size_t size =
      ZSTD_compress(out.data() + kHeaderBytes, limit, value.data(), value.size(), kZstdLevel);
  if (ZSTD_isError(size) != 0) return std::nullopt;
  out.resize(kHeaderBytes + size);
  return out;
}

bool may_shrink(std::string_view value) {
  if (value.size() <= kSamples * kSampleBytes) return true;
  for (size_t i = 0; i < kSamples; ++i) {
    if (compressed(value.substr(value.size() / kSamples * i, kSampleBytes))) return true;
  }
  return false;
}

Result<Payload> decompressed(std::string_view bytes) {
  const Error damaged{Code::corrupt, "it does not decompress"};
  const unsigned long long size = ZSTD_getFrameContentSize(bytes.data(), bytes.size());
  if (size > kValueBytesMax) return damaged;
  std::string value(size, '\0');
  if (ZSTD_decompress(value.data(), size, bytes.data(), bytes.size()) != size) return damaged;
  return Payload::of(std::move(value));
}

// Each name has its own key, and almost always one value. The nonce separates the rare others, such
// as the output of another version of zstd.
std::string nonce_for(std::string_view own_key, std::string_view flags, std::string_view body) {
  std::string facts(flags);
  append_u64(facts, body.size());
  append_u32(facts, crc32c(body));
  return hmac_sha256(own_key, facts).substr(0, kNonceBytes);
}

}  // namespace

std::string key_of_vault(std::string_view secret, const std::string& cluster) {
  return hmac_sha256(secret, "zdfs key of the vault 1:" + cluster);
}

std::string seal_value(std::string_view key, const std::string& name,
                       const std::vector<std::string_view>& pieces) {
  size_t size = 0;
  for (const std::string_view piece : pieces) size += piece.size();
  DFS_ASSERT(size <= kValueBytesMax);
  std::string out;
  out.reserve(kHeaderBytes + size + kTagBytes);
  out.resize(kHeaderBytes);
  for (const std::string_view piece : pieces) out += piece;
  const std::string_view value = std::string_view(out).substr(kHeaderBytes);
  std::optional<std::string> smaller = may_shrink(value) ? compressed(value) : std::nullopt;
  const std::string flags{static_cast<char>(kFormat), smaller ? kZstd : kPlain};
  if (smaller) out = std::move(*smaller);

  const size_t body_bytes = out.size() - kHeaderBytes;
  const std::string own_key = hmac_sha256(key, "cipher:" + name);
  const std::string nonce = nonce_for(hmac_sha256(key, "nonce:" + name), flags,
                                      std::string_view(out).substr(kHeaderBytes));
  out.replace(0, kHeaderBytes, flags + nonce);
  out.resize(out.size() + kTagBytes);
  auto* const body = reinterpret_cast<uint8_t*>(out.data()) + kHeaderBytes;
  encrypt(Cipher::aes_256_gcm, own_key, nonce, flags, body, body_bytes, body, body + body_bytes);
  return out;
}

Result<Payload> open_value(std::string_view key, const std::string& name, std::string sealed) {
  if (sealed.size() < kHeaderBytes + kTagBytes) return Error{Code::corrupt, "it is cut off"};
  const std::string flags = sealed.substr(0, kFlagBytes);
  const size_t body_bytes = sealed.size() - kHeaderBytes - kTagBytes;
  auto* const body = reinterpret_cast<uint8_t*>(sealed.data()) + kHeaderBytes;
  if (!decrypt(Cipher::aes_256_gcm, hmac_sha256(key, "cipher:" + name),
               sealed.substr(kFlagBytes, kNonceBytes), flags, body, body_bytes, body + body_bytes,
               body)) {
    return Error{Code::corrupt, "its seal is broken"};
  }
  if (flags[0] != static_cast<char>(kFormat)) {
    return Error{Code::unsupported, "a newer version has written it; install that version"};
  }
  const Payload value = Payload::of(std::move(sealed)).slice(kHeaderBytes, body_bytes);
  if (flags[1] == kZstd) return decompressed(value.view());
  return value;
}

}  // namespace dfs::vault
