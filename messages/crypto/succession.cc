#include "messages/crypto/succession.h"

#include <sodium.h>

#include <algorithm>
#include <array>
#include <set>

#include "messages/cluster.h"
#include "messages/crypto/join_token.h"
#include "messages/encoding/hex.h"

namespace dfs {

namespace {

constexpr size_t kCurveBytes = 32;  // of a point and of a scalar
constexpr size_t kEndorsementBytes = 2 * kCurveBytes + crypto_sign_BYTES;
constexpr const char* kEndorsedContext = "zdfs next cluster key 1 ";

using CurveNumber = std::array<unsigned char, kCurveBytes>;
using WideNumber = std::array<unsigned char, 2 * kCurveBytes>;

const unsigned char* octets_of(const std::string& bytes) {
  return reinterpret_cast<const unsigned char*>(bytes.data());
}

std::string spelled(const CurveNumber& number) {
  return {number.begin(), number.end()};
}

CurveNumber reduced(const WideNumber& wide) {
  CurveNumber scalar{};
  crypto_core_ed25519_scalar_reduce(scalar.data(), wide.data());
  return scalar;
}

CurveNumber hashed_scalar(const std::string& bytes) {
  WideNumber hash{};
  crypto_hash_sha512(hash.data(), octets_of(bytes), bytes.size());
  return reduced(hash);
}

// RFC 7748, section 5.
CurveNumber secret_scalar(const std::string& secret) {
  WideNumber wide{};
  std::copy_n(octets_of(secret), kCurveBytes, wide.begin());
  wide[0] &= 248U;
  wide[kCurveBytes - 1] &= 127U;
  wide[kCurveBytes - 1] |= 64U;
  return reduced(wide);
}

std::string times_base(const CurveNumber& scalar) {
  CurveNumber point{};
  DFS_ASSERT(crypto_scalarmult_ed25519_base_noclamp(point.data(), scalar.data()) == 0);
  return spelled(point);
}

// RFC 8032, section 5.1.6. crypto_sign() takes only a seed, and no scalar.
std::string endorsement_of(const std::string& secret, const std::string& successor) {
  const std::string message = kEndorsedContext + successor;
  const CurveNumber scalar = secret_scalar(secret);
  const CurveNumber nonce = hashed_scalar("zdfs endorsement nonce 1 " + secret + message);
  const std::string signer = times_base(scalar);
  const std::string commitment = times_base(nonce);
  const CurveNumber challenge = hashed_scalar(commitment + signer + message);
  CurveNumber product{};
  CurveNumber proof{};
  crypto_core_ed25519_scalar_mul(product.data(), challenge.data(), scalar.data());
  crypto_core_ed25519_scalar_add(proof.data(), product.data(), nonce.data());
  return to_hex(signer + successor + commitment + spelled(proof));
}

struct Succession {
  std::string former;
  std::string successor;
};

std::optional<Succession> proven_by(const std::string& endorsement) {
  DFS_ASSERT(sodium_init() >= 0);
  const std::string bytes = from_hex(endorsement).value_or("");
  if (bytes.size() != kEndorsementBytes) return std::nullopt;
  const std::string successor = bytes.substr(kCurveBytes, kCurveBytes);
  const std::string message = kEndorsedContext + successor;
  CurveNumber former{};
  if (crypto_sign_verify_detached(octets_of(bytes) + 2 * kCurveBytes, octets_of(message),
                                  message.size(), octets_of(bytes)) != 0 ||
      crypto_sign_ed25519_pk_to_curve25519(former.data(), octets_of(bytes)) != 0) {
    return std::nullopt;
  }
  return Succession{to_hex(spelled(former)), to_hex(successor)};
}

Result<std::string> curve_bytes(const std::string& key) {
  DFS_ASSERT(sodium_init() >= 0);
  if (is_public_key(key)) return from_hex(key).value_or("");
  return Error{Code::invalid, "a key of the cluster must have 64 hex digits"};
}

}  // namespace

Result<std::string> public_key_of(const std::string& secret) {
  DFS_VALUE(const std::string bytes, curve_bytes(secret));
  CurveNumber key{};
  DFS_ASSERT(crypto_scalarmult_base(key.data(), octets_of(bytes)) == 0);
  return to_hex(spelled(key));
}

Result<void> endorse(std::vector<std::string>& chain, const std::string& secret,
                     const std::string& successor) {
  DFS_VALUE(const std::string own, curve_bytes(secret));
  DFS_VALUE(const std::string next, curve_bytes(successor));
  const std::string made = endorsement_of(own, next);
  if (!std::ranges::contains(chain, made)) chain.push_back(made);
  while (chain.size() > kEndorsementsMax) chain.erase(chain.begin());
  return {};
}

std::vector<std::string> successors_in(const ClusterCard& card,
                                       const std::vector<std::string>& trusted) {
  if (card.endorsements.size() > kEndorsementsMax) return {};
  std::set<std::string> reached(trusted.begin(), trusted.end());
  std::vector<std::string> found;
  for (const std::string& endorsement : card.endorsements) {
    const std::optional<Succession> step = proven_by(endorsement);
    if (!step || !reached.contains(step->former) || !reached.insert(step->successor).second)
      continue;
    if (std::ranges::contains(card.cluster_keys, step->successor)) found.push_back(step->successor);
  }
  return found;
}

std::vector<std::string> former_keys_of(const HeadKeys& keys) {
  std::vector<std::string> former;
  for (const std::string& endorsement : keys.endorsements) {
    const std::optional<Succession> step = proven_by(endorsement);
    if (step && !std::ranges::contains(keys.cluster_keys, step->former))
      former.push_back(step->former);
  }
  return former;
}

Result<HeadKeys> keys_after(HeadKeys keys, const KeyOrder& order) {
  const Blob secret = order.secret.bytes.empty() ? keys.cluster_secret : order.secret;
  DFS_VALUE(const std::string served, public_key_of(secret.bytes));
  if (order.keys.empty() || order.keys.front() != served ||
      !std::ranges::all_of(order.keys, is_public_key)) {
    return Error{Code::invalid, "the new public keys do not fit the secret of this head"};
  }
  if (secret != keys.cluster_secret)
    DFS_CHECK(endorse(keys.endorsements, keys.cluster_secret.bytes, served));
  keys.cluster_keys = order.keys;
  keys.cluster_secret = secret;
  return keys;
}

std::string holder_word_of(const HeadKeys& keys) {
  const Blob& first = keys.sealing_ring.empty() ? keys.sealing_secret : keys.sealing_ring.front();
  return hash_of_token("zdfs holder of keys 1 " + first.bytes);
}

}  // namespace dfs
