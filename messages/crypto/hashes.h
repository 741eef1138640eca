// MD5, SHA-1 and SHA-256 by OpenSSL, and the signatures of S3 that build on them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "messages/encoding/hex.h"

struct evp_md_ctx_st;

namespace dfs {

enum class HashKind : uint8_t { md5, sha1, sha256 };

class Hash {
 public:
  explicit Hash(HashKind kind);
  void add(std::string_view bytes);
  std::string finish();  // returns raw bytes, and starts again

 private:
  void start();

  HashKind kind_;
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> context_;
};

std::string hash_bytes(HashKind kind, std::string_view bytes);
std::string hmac_sha256(std::string_view key, std::string_view text);

std::string to_base64(std::string_view bytes);
std::optional<std::string> from_base64(std::string_view text);

// AWS Signature Version 4. A signing key is good for one day ("20261225") and one region.
std::string s3_signing_key(std::string_view secret, std::string_view day, std::string_view region,
                           std::string_view service = "s3");
std::string s3_signature(std::string_view signing_key, std::string_view text);  // in hex
std::string s3_signature_v2(std::string_view secret, std::string_view text);    // in base64
// Compares in constant time.
bool same_secret(std::string_view a, std::string_view b);

}  // namespace dfs
