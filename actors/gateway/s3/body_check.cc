#include "actors/gateway/s3/body_check.h"

#include "actors/gateway/http/text.h"
#include "actors/gateway/s3/formats/errors.h"

namespace dfs::gateway::s3 {

namespace {

Result<std::string> checksum_in(const std::string& text, const Algorithm& algorithm) {
  std::optional<std::string> sum = from_base64(text);
  if (sum && sum->size() == algorithm.bytes) return std::move(*sum);
  return fault("InvalidRequest",
               std::string(algorithm.header) + " is missing, or no sum in base64");
}

Result<void> read_framing(const HttpRequest& request, BodyTerms& terms) {
  const std::string form = request.header("x-amz-content-sha256");
  terms.signed_chunks = form == "STREAMING-AWS4-HMAC-SHA256-PAYLOAD" ||
                        form == "STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER";
  terms.chunked = terms.signed_chunks || form == "STREAMING-UNSIGNED-PAYLOAD-TRAILER";
  terms.checksum_follows = request.headers.contains("x-amz-trailer");
  if (!terms.chunked && !form.empty() && form != kUnsignedPayload) {
    if (form.starts_with("STREAMING-")) return not_implemented("x-amz-content-sha256: " + form);
    terms.sha256 = from_hex(lower_case(form)).value_or("");
    if (terms.sha256.size() != 32)
      return fault("InvalidArgument", "x-amz-content-sha256 is no sum");
  }
  const std::string length = request.header("x-amz-decoded-content-length");
  const bool claims_chunks =
      !length.empty() || request.header("content-encoding").contains("aws-chunked");
  if ((claims_chunks && !terms.chunked) || (terms.checksum_follows && !form.ends_with("TRAILER"))) {
    return fault("InvalidRequest", "x-amz-content-sha256 does not announce the chunks or trailer");
  }
  terms.size = terms.chunked ? whole_number(length).value_or(RequestBody::kUnknownSize)
                             : request.body->size();
  if (terms.size != RequestBody::kUnknownSize) return {};
  return fault("MissingContentLength", "the request does not say how long its content is");
}

Result<void> read_checksum(const HttpRequest& request, BodyTerms& terms) {
  const std::string trailer = lower_case(request.header("x-amz-trailer"));
  size_t named = 0;
  for (const Algorithm& algorithm : kAlgorithms) {
    const bool in_header = request.headers.contains(algorithm.header);
    if (!in_header && trailer != algorithm.header) continue;
    terms.algorithm = &algorithm;
    if (!in_header) continue;
    ++named;
    DFS_VALUE(terms.checksum, checksum_in(request.header(algorithm.header), algorithm));
  }
  if (named + (terms.checksum_follows ? 1 : 0) > 1) {
    return fault("InvalidRequest", "the request has more than one x-amz-checksum");
  }
  if (terms.checksum_follows && !terms.algorithm) return not_implemented("the trailer " + trailer);
  const std::string wanted = request.header("x-amz-sdk-checksum-algorithm");
  if (wanted.empty() || terms.algorithm != nullptr) return {};
  terms.algorithm = algorithm_named(wanted);
  return terms.algorithm ? Result<void>() : not_implemented("the checksum " + wanted);
}

Result<BodyTerms> with_sums(const HttpRequest& request, BodyTerms terms) {
  DFS_CHECK(read_checksum(request, terms));
  if (!request.headers.contains("content-md5")) return terms;
  terms.md5 = from_base64(request.header("content-md5")).value_or("");
  if (terms.md5.size() == 16) return terms;
  return fault("InvalidDigest", "Content-MD5 is no MD5 sum in base64");
}

}  // namespace

Result<BodyTerms> terms_of(const HttpRequest& request, const std::optional<SignatureChain>& chain) {
  BodyTerms terms;
  DFS_CHECK(read_framing(request, terms));
  if (terms.signed_chunks) terms.chain = chain;
  return with_sums(request, std::move(terms));
}

Result<BodyTerms> sums_of(const HttpRequest& request) {
  return with_sums(request, {});
}

BodyCheck::BodyCheck(BodyTerms terms) : terms_(std::move(terms)) {
  if (terms_.chain || !terms_.sha256.empty()) sha256_.emplace(HashKind::sha256);
  if (terms_.algorithm != nullptr) checksum_.emplace(*terms_.algorithm);
}

void BodyCheck::add_to_others(const Decoded& piece) {
  const std::string_view bytes = piece.bytes;
  if (checksum_) checksum_->add(bytes);
  if (!sha256_) return;
  size_t begin = 0;
  for (const auto& [end, signature] : piece.ends) {
    sha256_->add(bytes.substr(begin, end - begin));
    if (!terms_.chain->accepts_chunk(sha256_->finish(), signature)) forged_ = true;
    begin = end;
  }
  sha256_->add(bytes.substr(begin));
}

Result<void> BodyCheck::check_signatures() const {
  if (!forged_) return {};
  return fault("SignatureDoesNotMatch", "the signature of a chunk or trailer does not match");
}

Result<void> BodyCheck::take_trailers(std::map<std::string, std::string> trailers) {
  constexpr const char* kSignature = "x-amz-trailer-signature";
  if (terms_.checksum_follows) {
    const std::string name = terms_.algorithm->header;
    DFS_VALUE(terms_.checksum, checksum_in(trailers[name], *terms_.algorithm));
    const std::string line = name + ":" + trailers[name] + "\n";
    if (terms_.chain && !terms_.chain->accepts_trailers(line, trailers[kSignature])) forged_ = true;
    trailers.erase(name);
  }
  trailers.erase(kSignature);
  if (trailers.empty()) return {};
  return fault("InvalidRequest", "the body has a trailer that x-amz-trailer does not announce");
}

Result<BodySums> BodyCheck::finish(std::map<std::string, std::string> trailers) {
  DFS_CHECK(take_trailers(std::move(trailers)));
  DFS_CHECK(check_signatures());
  const auto differs = [](const char* code, const std::string& header) {
    return fault(code, "the body does not match its " + header + "; nothing was stored");
  };
  BodySums sums{md5_.finish(), terms_.algorithm, checksum_ ? checksum_->finish() : ""};
  if (!terms_.sha256.empty() && terms_.sha256 != sha256_->finish()) {
    return differs("XAmzContentSHA256Mismatch", "x-amz-content-sha256");
  }
  if (!terms_.md5.empty() && terms_.md5 != sums.md5) return differs("BadDigest", "Content-MD5");
  if (terms_.checksum.empty() || terms_.checksum == sums.checksum) return sums;
  return differs("BadDigest", terms_.algorithm->header);
}

}  // namespace dfs::gateway::s3
