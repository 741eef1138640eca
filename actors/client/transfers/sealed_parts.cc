#include "actors/client/transfers/sealed_parts.h"

#include <algorithm>

#include "messages/crypto/hashes.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

SealedParts::SealedParts(std::string key, Blob wrapped, ObjectId object, uint64_t block_bytes,
                         bool framed)
    : cipher_(std::make_shared<PartCipher>(PartCipher::choice(), std::move(key), object, framed)),
      wrapped_(std::move(wrapped)),
      object_(object),
      parts_per_block_(block_bytes / kPartBytes) {}

PartPlace SealedParts::place(uint64_t part) const {
  return {static_cast<uint32_t>(part / parts_per_block_),
          static_cast<uint32_t>(part % parts_per_block_)};
}

bool SealedParts::note(uint64_t part, const uint8_t* stored, size_t size, uint32_t crc) {
  DFS_ASSERT(size > kTagBytes && size <= kPartBytes);
  if (part >= parts_.size()) parts_.resize(part + 1);
  Sealed& known = parts_[part];
  std::string tags;
  for (size_t offset = 0; offset < size; offset += cipher_->unit()) {
    const uint8_t* const end = stored + std::min(offset + cipher_->unit(), size);
    tags.append(end - kTagBytes, end);
  }
  const std::string hash = hash_bytes(HashKind::sha256, tags);
  const auto* const tag = reinterpret_cast<const uint8_t*>(hash.data());
  if (known.size != 0) {
    return known.size == size && std::equal(known.tag.begin(), known.tag.end(), tag);
  }
  std::copy(tag, tag + kTagBytes, known.tag.begin());
  known.size = static_cast<uint32_t>(size);
  known.crc = crc;
  return true;
}

uint32_t SealedParts::content_crc() const {
  uint32_t crc = 0;
  for (const Sealed& part : parts_)
    crc = crc32c_combine(crc, part.crc, content_bytes(part.size, cipher_->unit()));
  return crc;
}

Seal SealedParts::seal() const {
  return {.cipher = cipher_->cipher(), .key = wrapped_, .framed = cipher_->unit() != kPartBytes};
}

Blob SealedParts::path(const std::string& path, const RandomBytes& random) const {
  return Blob{wrap(key_of_paths(cipher_->key()), path_purpose(object_), path, random)};
}

}  // namespace dfs
