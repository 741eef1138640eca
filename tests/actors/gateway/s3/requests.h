// Requests of S3 from text, and their way through the checks of signature and body.
#pragma once

#include <doctest/doctest.h>

#include "actors/gateway/http/text.h"
#include "actors/gateway/s3/body_check.h"
#include "actors/gateway/s3/formats/errors.h"

namespace dfs::gateway::s3 {

// From Amazon's documentation. It opens nothing.
inline constexpr const char* kExampleSecret = "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY";

// "ok", or the name that S3 has for the error.
template <class T>
std::string verdict_of(const Result<T>& result) {
  return result ? "ok" : error_name(result.error());
}

// `head`: a line "METHOD TARGET", and a line for each header.
inline HttpRequest request_from(std::string_view head, uint64_t body_bytes = 0) {
  const auto [first, headers] = cut_at(head, '\n');
  const auto [method, target] = cut_at(first, ' ');
  const auto [path, query] = cut_at(target, '?');
  HttpRequest request;
  request.method = method;
  request.path = *unescaped(path);
  for (const std::string_view item : items_of(query, '&')) {
    const auto [name, value] = cut_at(item, '=');
    request.query[*unescaped(name)] = *unescaped(value);
  }
  for (const std::string_view line : items_of(headers, '\n')) {
    const auto [name, value] = cut_at(line, ':');
    request.headers[lower_case(name)] = trimmed(value);
  }
  const bool in_chunks = request.headers.contains("transfer-encoding");
  request.body = std::make_shared<RequestBody>(in_chunks ? RequestBody::kUnknownSize : body_bytes);
  return request;
}

inline std::string with_replaced(std::string text, std::string_view from, std::string_view to) {
  REQUIRE(text.find(from) != text.npos);
  return text.replace(text.find(from), from.size(), to);
}

// The terms of a request that was signed with kExampleSecret.
inline Result<BodyTerms> signed_terms(const HttpRequest& request, int64_t now_ms) {
  DFS_VALUE(const Signed claim, signature_of(request, now_ms));
  CHECK(claim.access_key == "AKIAIOSFODNN7EXAMPLE");
  const std::string key = s3_signing_key(kExampleSecret, claim.date.substr(0, 8), claim.region);
  if (s3_signature(key, claim.text) != claim.signature) return fault("SignatureDoesNotMatch", "");
  return terms_of(request, SignatureChain(claim, key));
}

// The checked content of a body that arrives in pieces of `step` bytes.
inline Result<std::string> checked_content(const BodyTerms& terms, std::string_view body,
                                           size_t step = 1 << 20) {
  ChunkDecoder decoder(terms.size, terms.signed_chunks);
  BodyCheck check(terms);
  std::string content;
  for (size_t at = 0; at < body.size(); at += step) {
    Decoded piece;
    if (terms.chunked) {
      DFS_CHECK(decoder.add(body.substr(at, step), piece));
    } else {
      piece.bytes = body.substr(at, step);
    }
    check.add_to_md5(piece);
    check.add_to_others(piece);
    content += piece.bytes;
  }
  if (terms.chunked) DFS_CHECK(decoder.finish());
  DFS_VALUE(const BodySums sums, check.finish(decoder.trailers()));
  CHECK(sums.md5 == hash_bytes(HashKind::md5, content));
  return content;
}

}  // namespace dfs::gateway::s3
