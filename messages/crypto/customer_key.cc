#include "messages/crypto/customer_key.h"

namespace dfs {

namespace {

// A key check is the number of an object, and a secret that is wrapped like the key of that object.
Blob join_key_check(ObjectId object, const std::string& wrapped) {
  Blob check;
  for (int shift = 56; shift >= 0; shift -= 8) check.bytes += static_cast<char>(object >> shift);
  check.bytes += wrapped;
  return check;
}

}  // namespace

Blob make_key_check(const WrappingKey& key, const RandomBytes& random) {
  return join_key_check(0, wrap(key, object_key_purpose(0), std::string(kKeyBytes, '\0'), random));
}

Blob key_check_of(ObjectId object, const Seal& seal) {
  return join_key_check(object, seal.key.bytes);
}

bool fits_key_check(const WrappingKey& key, const Blob& check) {
  const std::string_view bytes = check.bytes;
  if (bytes.size() != kKeyCheckBytes) return false;
  ObjectId object = 0;
  for (const char byte : bytes.substr(0, sizeof object)) {
    object = object << 8 | static_cast<uint8_t>(byte);
  }
  return unwrap(key, object_key_purpose(object), bytes.substr(sizeof object)).ok();
}

}  // namespace dfs
