// AWS Signature Version 4 in headers, in URLs and in chunks, as pure functions.
#pragma once

#include <string>

#include "actors/gateway/http/http.h"

namespace dfs::gateway::s3 {

inline constexpr const char* kUnsignedPayload = "UNSIGNED-PAYLOAD";

// What a request claims. It is true if the signing key gives `signature` for `text`.
struct Signed {
  std::string access_key;
  std::string region;
  std::string date;   // "20261225T093000Z"
  std::string scope;  // "20261225/zdfs/s3/aws4_request"
  int64_t signed_ms = 0;
  std::string text;
  std::string signature;
};
// Checks the form, the date, the end of a presigned URL, and that all x-amz headers are signed.
Result<Signed> signature_of(const HttpRequest& request, int64_t now_ms);

// Each signature in a body also signs the one before it.
class SignatureChain {
 public:
  SignatureChain(const Signed& seed, std::string signing_key);
  // `sha256`: of the chunk, in raw bytes.
  bool accepts_chunk(std::string_view sha256, std::string signature);
  // `trailers`: lines "name:value\n".
  bool accepts_trailers(std::string_view trailers, std::string signature);

 private:
  bool accepts(const char* kind, const std::string& hashes, std::string signature);

  std::string signing_key_;
  std::string date_and_scope_;
  std::string last_;
};

}  // namespace dfs::gateway::s3
