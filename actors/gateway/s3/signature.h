// The signatures of Amazon in headers, URLs, forms and chunks, as pure functions.
#pragma once

#include <string>

#include "actors/gateway/http/http.h"
#include "actors/gateway/s3/formats/form.h"

namespace dfs::gateway::s3 {

inline constexpr const char* kUnsignedPayload = "UNSIGNED-PAYLOAD";
inline constexpr const char* kSessionTokenField = "x-amz-security-token";
// Of URLs and forms. They are no headers, although their names look so.
inline constexpr const char* kSignatureFields =
    "x-amz-algorithm x-amz-credential x-amz-expires x-amz-signature x-amz-signedheaders";
inline constexpr int64_t kSkewMsMax = 15 * 60'000LL;

// What a request claims. It is true if the signing key gives `signature` for `text`.
struct Signed {
  std::string access_key = {};
  std::string region = {};
  std::string date = {};   // "20261225T093000Z"
  std::string scope = {};  // "20261225/zdfs/s3/aws4_request"
  int64_t signed_ms = 0;
  std::string text = {};
  std::string signature = {};
  bool version2 = false;  // then it has no region, date or scope
  std::string session_token = {};
  std::string other_text = {};  // of Version 2: it has the path as it was sent
};
bool has_signature(const HttpRequest& request);
// Version 4. Checks the form, the date, the end of a presigned URL, and that all x-amz headers are
// signed.
Result<Signed> signature_of(const HttpRequest& request, int64_t now_ms);
Result<Signed> signature_for_sts(HttpRequest request, std::string_view body, int64_t now_ms);
// Its text is the policy in base64. Nothing if the form has no signature.
Result<std::optional<Signed>> signature_of_form(const FormFields& fields, int64_t now_ms);
Error too_skewed(int64_t now_ms);

bool has_signature_v2(const HttpRequest& request);
// `top` is "/BUCKET" if the host names a bucket, and else empty.
Result<Signed> signature_v2_of(const HttpRequest& request, const std::string& top, int64_t now_ms);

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
