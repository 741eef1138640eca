#include "messages/crypto/grant.h"

#include <sodium.h>

#include <algorithm>
#include <array>
#include <bit>
#include <utility>

#include "messages/reasons.h"
#include "messages/secure_random.h"
#include "messages/ticket.h"

namespace dfs {

namespace {

// A signature of something else with the same key must not pass for one of these.
constexpr std::string_view kGrantContext = "zdfs grant 2:";
constexpr std::string_view kWarrantContext = "zdfs warrant 1:";
constexpr std::string_view kTagKeyContext = "zdfs tag key 1:";
constexpr size_t kGrantTagBytes = 16;

const unsigned char* unsigned_bytes(std::string_view text) {
  return reinterpret_cast<const unsigned char*>(text.data());
}

// BLAKE2b.
std::string keyed_hash(std::string_view key, std::string_view bytes, size_t size) {
  std::string hash(size, '\0');
  crypto_generichash(reinterpret_cast<unsigned char*>(hash.data()), size, unsigned_bytes(bytes),
                     bytes.size(), unsigned_bytes(key), key.size());
  return hash;
}

std::string tag_key_of(std::string_view grant_key, NodeId node) {
  return keyed_hash(grant_key, std::string(kTagKeyContext) + std::to_string(node), kGrantKeyBytes);
}

Error refusal(const char* reason, std::string text) {
  return Error{Code::denied, std::move(text), {{"reason", reason}}};
}

Error malformed() {
  return refusal(reason::kMalformed, "these bytes are no grant");
}

Error forged() {
  return refusal(reason::kForged, "this grant was not made by a head of this cluster");
}

template <class Fields>
std::string signed_fields(const Fields& fields, std::string_view context, std::string_view secret) {
  std::string bytes = encode(fields);
  bytes += signature_of(context, bytes, secret);
  return bytes;
}

const char* verb_of(BlockRight right) {
  if (right == BlockRight::inside) return "look inside";
  return right == BlockRight::write ? "write" : "read";
}

}  // namespace

std::string make_grant_key() {
  return secure_random(kGrantKeyBytes);
}

uint64_t holder_of(std::string_view user) {
  std::array<unsigned char, sizeof(uint64_t)> hash{};
  static_assert(hash.size() < crypto_generichash_BYTES_MIN);
  std::array<unsigned char, crypto_generichash_BYTES_MIN> whole{};
  crypto_generichash(whole.data(), whole.size(),
                     reinterpret_cast<const unsigned char*>(user.data()), user.size(), nullptr, 0);
  std::copy_n(whole.begin(), hash.size(), hash.begin());
  return std::max<uint64_t>(std::bit_cast<uint64_t>(hash), 1);
}

GrantSigner::GrantSigner(std::string_view keys) : keys_(keys) {
  DFS_ASSERT(are_grant_keys(keys));
  for (size_t at = 0; at < keys.size(); at += kGrantKeyBytes) {
    SignKeys pair = make_sign_keys(keys.substr(at, kGrantKeyBytes));
    if (at == 0) secret_ = std::move(pair.secret);
    verify_keys_ += pair.verify_key;
  }
}

std::string GrantSigner::sign(const Grant& grant) const {
  DFS_ASSERT(grant.warrant.bytes.size() <= kWarrantBytesMax);
  std::string bytes = signed_fields(grant, kGrantContext, secret_);
  DFS_ASSERT(bytes.size() <= kGrantBytesMax);
  return bytes;
}

std::string GrantSigner::tag_keys(NodeId node) const {
  std::string all;
  for (size_t at = 0; at < keys_.size(); at += kGrantKeyBytes) {
    all += tag_key_of(std::string_view(keys_).substr(at, kGrantKeyBytes), node);
  }
  return all;
}

std::string GrantSigner::sign(Grant grant, std::span<const NodeId> nodes) const {
  DFS_ASSERT(nodes.size() <= kGrantTagsMax && grant.warrant.bytes.empty());
  grant.tags = {};
  const std::string fields = encode(grant);
  const std::string_view key = std::string_view(keys_).substr(0, kGrantKeyBytes);
  for (const NodeId node : nodes) {
    grant.tags.bytes += keyed_hash(tag_key_of(key, node), fields, kGrantTagBytes);
  }
  return sign(grant);
}

std::string GrantSigner::sign(const Warrant& warrant) const {
  std::string bytes = signed_fields(warrant, kWarrantContext, secret_);
  DFS_ASSERT(bytes.size() <= kWarrantBytesMax);
  return bytes;
}

void GrantJudge::learn(std::string verify_keys) {
  DFS_ASSERT(are_grant_keys(verify_keys));
  if (verify_keys == verify_keys_) return;
  verify_keys_ = std::move(verify_keys);
  tag_keys_.clear();
  grants_.clear();
  warrants_.clear();
}

// A field of a later version is missing from the bytes that this hashes. Then no tag fits.
bool GrantJudge::has_own_tag(Grant grant) const {
  const std::string tags = std::exchange(grant.tags.bytes, {});
  if (tags.empty() || tag_keys_.empty()) return false;
  const std::string fields = encode(grant);
  for (size_t key = 0; key + kGrantKeyBytes <= tag_keys_.size(); key += kGrantKeyBytes) {
    const std::string own =
        keyed_hash(std::string_view(tag_keys_).substr(key, kGrantKeyBytes), fields, kGrantTagBytes);
    for (size_t at = 0; at + kGrantTagBytes <= tags.size(); at += kGrantTagBytes) {
      if (sodium_memcmp(own.data(), tags.data() + at, kGrantTagBytes) == 0) return true;
    }
  }
  return false;
}

bool GrantJudge::is_of_head(std::string_view context, std::string_view fields,
                            std::string_view signature) const {
  const std::string_view keys = verify_keys_;
  for (size_t at = 0; at < keys.size(); at += kVerifyKeyBytes) {
    if (is_signed(context, fields, signature, keys.substr(at, kVerifyKeyBytes))) return true;
  }
  return false;
}

Result<Warrant> GrantJudge::open_warrant(std::string_view bytes) {
  if (const Warrant* known = warrants_.find(bytes)) return *known;
  if (bytes.size() <= kSignatureBytes || bytes.size() > kWarrantBytesMax) return malformed();
  const size_t size = bytes.size() - kSignatureBytes;
  if (!is_of_head(kWarrantContext, bytes.substr(0, size), bytes.substr(size))) return forged();
  auto warrant = decode<Warrant>(bytes.substr(0, size));
  if (!warrant) return malformed();
  warrants_.remember(bytes, *warrant);
  return warrant;
}

Result<Grant> GrantJudge::verify(std::string_view bytes) {
  const size_t size = bytes.size() - kSignatureBytes;
  const std::string_view fields = bytes.substr(0, size);
  const std::string_view signature = bytes.substr(size);
  auto grant = decode<Grant>(fields);
  if (!grant) return forged();
  if (grant->warrant.bytes.empty()) {
    if (!has_own_tag(*grant) && !is_of_head(kGrantContext, fields, signature)) return forged();
    return grant;
  }
  const auto warrant = open_warrant(grant->warrant.bytes);
  if (!warrant) return warrant.error();
  if (!is_signed(kGrantContext, fields, signature, warrant->verify_key.bytes)) return forged();
  if (grant->right == BlockRight::write) {
    return refusal(reason::kWarrant, "storage nodes do not give each other the right to write");
  }
  grant->expires_ms = std::min(grant->expires_ms, warrant->expires_ms);
  return grant;
}

void GrantJudge::remember(std::string_view bytes, Grant grant) {
  if (grants_.find(bytes) == nullptr) grants_.remember(bytes, std::move(grant));
}

Result<Grant> GrantJudge::open(std::string_view bytes) {
  DFS_ASSERT(knows_keys());
  if (bytes.empty()) {
    return refusal(reason::kMissing,
                   "blocks of this cluster are not served without a grant: ask the "
                   "monitor with PlanFile or OpenFile");
  }
  if (bytes.size() <= kSignatureBytes || bytes.size() > kGrantBytesMax) return malformed();
  if (const Grant* known = grants_.find(bytes)) return *known;
  auto grant = verify(bytes);
  if (grant) grants_.remember(bytes, *grant);
  return grant;
}

Result<Grant> GrantJudge::check(std::string_view bytes, ObjectId object, BlockRight right,
                                NodeId node, int64_t now_ms) {
  auto grant = open(bytes);
  if (!grant) return grant;
  if (grant->object != object) {
    return refusal(reason::kObject, "the grant is for object " + std::to_string(grant->object) +
                                        ", not for " + std::to_string(object));
  }
  if (grant->right != right) {
    return refusal(reason::kRight, std::string("the grant is to ") + verb_of(grant->right) +
                                       ", not to " + verb_of(right));
  }
  if (grant->node != 0 && grant->node != node) {
    return refusal(reason::kNode,
                   "the grant is for storage/" + std::to_string(grant->node) + " alone");
  }
  if (now_ms > grant->expires_ms + TicketJudge::kClockSkewMs) {
    return refusal(reason::kExpired, "the grant has expired; ask the monitor for another");
  }
  return grant;
}

}  // namespace dfs
