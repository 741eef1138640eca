// How the content of an encrypted pool is kept. Clients encrypt and decrypt; storage nodes see only
// ciphertext; heads keep the keys.
//
// A file that has blocks is one object with a key of its own, made by the client that writes it.
// What is stored of it are parts of kPartBytes, the last one shorter: each is kSealedPartBytes of
// the content, encrypted, and a tag (cipher.h). So blocks are as long as any, and all that moves,
// checks or repairs them needs no key. The object's key is kept wrapped with its pool's key
// (key_wrap.h), which only the heads have.
//
// In a *framed* object, each 8 KiB of a part end with a tag of their own. So a small read needs no
// whole part. A compressed object is encrypted after its compression.
//
// S3 can ask for the same in a plain pool. The *server key* then takes the place of the pool's key.
// The heads derive it from their sealing.key. Such content is always an object of its own.
#pragma once

#include <cstdint>

#include "messages/compression.h"
#include "messages/ids.h"
#include "messages/message.h"
#include "messages/types.h"

namespace dfs {

inline constexpr size_t kKeyBytes = 32;  // of an object, and of a pool
inline constexpr size_t kTagBytes = 16;
inline constexpr size_t kSealedPartBytes = kPartBytes - kTagBytes;  // content of a full part
inline constexpr size_t kSealedFrameBytes = 8 * 1024;               // as stored
inline constexpr size_t kWrapBytes = 48;  // that a wrapped secret is longer than the secret
inline constexpr size_t kWrappedBytesMax = kWrapBytes + kPathBytesMax;

inline constexpr KeyId kServerKeyId = 0x5353452d53330001;

enum class Cipher : uint8_t {
  none = 0,
  aes_256_gcm = 1,
  chacha20_poly1305 = 2,  // of writers without AES instructions
};

// How many bytes are stored of so much content, and the other way round. Each `unit` of the stored
// bytes ends with a tag.
constexpr uint64_t sealed_bytes(uint64_t content, uint64_t unit = kPartBytes) {
  return content + (content + unit - kTagBytes - 1) / (unit - kTagBytes) * kTagBytes;
}
constexpr uint64_t content_bytes(uint64_t stored, uint64_t unit = kPartBytes) {
  return stored - (stored + unit - 1) / unit * kTagBytes;
}

// How the content of one object has become its stored bytes. Empty if they are the same.
struct Seal {
  Cipher cipher = Cipher::none;
  Blob key = {};        // the object's, wrapped with its pool's
  uint32_t crc32c = 0;  // of all that is stored; the file's own is of its content
  // Not 0: key and parts are bound to this number, and not to that of the object. Content may have
  // it when it has come back from the vault.
  ObjectId made_for = 0;
  bool framed = false;
  Compression compression = {};  // also without a cipher

  ObjectId bound_to(ObjectId own) const { return made_for != 0 ? made_for : own; }
  bool changes_bytes() const { return cipher != Cipher::none || compression.is_set(); }
  bool has_frames() const { return framed || compression.is_set(); }
  uint64_t unit() const { return framed ? kSealedFrameBytes : kPartBytes; }
  // The cipher alone turns these sizes into each other.
  uint64_t encrypted_size(uint64_t plain) const {
    return cipher == Cipher::none ? plain : sealed_bytes(plain, unit());
  }
  uint64_t decrypted_size(uint64_t stored) const {
    return cipher == Cipher::none ? stored : content_bytes(stored, unit());
  }
  // These two take the size of the whole object.
  uint64_t stored_size(uint64_t content) const {
    return encrypted_size(compression.is_set() ? compression.bytes : content);
  }
  uint64_t content_size(uint64_t stored) const {
    return compression.is_set() ? compression.plain_bytes : decrypted_size(stored);
  }
  bool fits(uint64_t content) const { return content_size(stored_size(content)) == content; }
  bool operator==(const Seal&) const = default;
  static constexpr size_t kFieldsWrittenAlways = 3;
  DFS_FIELDS(cipher, key, crc32c, made_for, framed, compression)
  // Says what makes no sense, or returns nullptr.
  const char* invalid() const {
    if (cipher > Cipher::chacha20_poly1305) return "the cipher is not known";
    if (framed && cipher == Cipher::none) return "frames without a cipher";
    if (const char* why = compression.invalid()) return why;
    const size_t wrapped = cipher == Cipher::none ? 0 : kWrapBytes + kKeyBytes;
    return key.bytes.size() != wrapped ? "the object's key is not a wrapped key" : nullptr;
  }
};

// A pool's key as a head keeps it: bare, or wrapped with the key of keys that all heads were
// started with.
struct KeptKey {
  KeyId id = 0;  // random; 0: none
  Blob key = {};
  bool wrapped = false;
  DFS_FIELDS(id, key, wrapped)
};

}  // namespace dfs
