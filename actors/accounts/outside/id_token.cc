#include "actors/accounts/outside/id_token.h"

extern "C" {
#include <jose/b64.h>
#include <jose/jws.h>
}

#include <algorithm>

#include "actors/accounts/outside/outside.h"
#include "messages/crypto/hashes.h"
#include "messages/reasons.h"

namespace dfs::lock {

namespace {

constexpr double kTokenSkewSeconds = 120;

Json decoded_object(const std::string& part) {
  std::string text(part.size(), '\0');
  const size_t size = jose_b64_dec_buf(part.data(), part.size(), text.data(), text.size());
  return size > text.size() ? nullptr : json_object_in({text.data(), size});
}

// Only signatures with a public key count. "none" has no key, and the key of HMAC is no secret
// here.
std::string key_type_of(const std::string& algorithm) {
  for (const char* bits : {"256", "384", "512"}) {
    if (algorithm == std::string("RS") + bits || algorithm == std::string("PS") + bits)
      return "RSA";
    if (algorithm == std::string("ES") + bits) return "EC";
  }
  return {};
}

bool is_signed(const json_t* parts, const json_t* header, const json_t* keys) {
  const std::string type = key_type_of(json_text(header, "alg"));
  const std::string id = json_text(header, "kid");
  const json_t* const list = json_object_get(keys, "keys");
  for (size_t i = 0; !type.empty() && i < json_array_size(list); ++i) {
    const json_t* const key = json_array_get(list, i);
    if (json_text(key, "kty") != type || (!id.empty() && json_text(key, "kid") != id)) continue;
    if (jose_jws_ver(nullptr, parts, nullptr, key, false)) return true;
  }
  return false;
}

bool is_for_client(const json_t* claims, const IdTokenTerms& terms) {
  const std::string& client = terms.client;
  const json_t* const audience = json_object_get(claims, "aud");
  bool named = json_text(audience) == client;
  for (size_t i = 0; i < json_array_size(audience); ++i) {
    named |= json_text(json_array_get(audience, i)) == client;
  }
  if (terms.of_program) return named;
  const std::string party = json_text(claims, "azp");
  return named && (party.empty() ? json_array_size(audience) <= 1 : party == client);
}

}  // namespace

Result<Json> verified_claims(const std::string& token, const json_t* keys,
                             const IdTokenTerms& terms) {
  const auto bad_token = [&](const std::string& why, const char* cause = reason::kAnswer) {
    return outside_refusal(cause, "the provider's token " + why + "; " +
                                      (terms.of_program ? "get a new one" : "log in again") +
                                      ", or ask an administrator");
  };
  if (std::ranges::count(token, '.') != 2) return bad_token("is no signed JWT");
  const size_t first = token.find('.');
  const size_t second = token.rfind('.');
  const std::string head = token.substr(0, first);
  const std::string payload = token.substr(first + 1, second - first - 1);
  const Json parts(json_pack("{s:s,s:s,s:s}", "protected", head.c_str(), "payload", payload.c_str(),
                             "signature", token.c_str() + second + 1));
  const Json header = decoded_object(head);
  Json claims = decoded_object(payload);
  if (!parts || !header || !claims || json_object_get(header.get(), "crit") != nullptr) {
    return bad_token("is no signed JWT");
  }
  if (!is_signed(parts.get(), header.get(), keys)) {
    return bad_token("has no valid signature of the provider");
  }
  if (json_text(claims.get(), "iss") != terms.issuer) return bad_token("names another issuer");
  if (!is_for_client(claims.get(), terms)) {
    return bad_token(terms.of_program ? "is for another audience" : "is for another client");
  }
  if (!terms.of_program && !same_secret(json_text(claims.get(), "nonce"), terms.nonce)) {
    return bad_token("belongs to another log-in");
  }
  const double now = static_cast<double>(terms.now_ms) / 1000;
  const auto time = [&](const char* name) {
    return json_number_value(json_object_get(claims.get(), name));
  };
  if (terms.of_program && time("exp") <= now) return bad_token("has expired", reason::kExpired);
  if (time("exp") + kTokenSkewSeconds < now) return bad_token("has expired, or a clock is wrong");
  if (std::max(time("iat"), time("nbf")) - kTokenSkewSeconds > now) {
    return bad_token("is not valid yet, so a clock is wrong");
  }
  const std::string subject = json_text(claims.get(), "sub");
  if (subject.empty() || subject.size() > 255) return bad_token("names no subject");
  return claims;
}

}  // namespace dfs::lock
