// Content that only the key of an S3 client opens (SSE-C).
//
// Such content is always an object with a seal (seal.h). The gateway wraps the key of the object
// with the customer's key, where a head would use the key of the pool. The file keeps a key check.
// That marks the content, and tells the right key from a wrong one.
#pragma once

#include "messages/key_wrap.h"

namespace dfs {

inline constexpr size_t kKeyCheckBytes = sizeof(ObjectId) + kWrapBytes + kKeyBytes;

// No key of a pool has the id 0.
inline WrappingKey customer_key(std::string bytes) {
  return {0, std::move(bytes)};
}
// Of a seal whose key is wrapped.
inline bool has_customer_key(const Seal& seal) {
  return seal.cipher != Cipher::none &&
         seal.key.bytes.starts_with(std::string(sizeof(KeyId), '\0'));
}

// Each call gives other bytes, so nobody sees which files have the same key.
Blob make_key_check(const WrappingKey& key, const RandomBytes& random);
// A rebuild knows only the seal of an object.
Blob key_check_of(ObjectId object, const Seal& seal);
bool fits_key_check(const WrappingKey& key, const Blob& check);

}  // namespace dfs
