#include "messages/packs/pack_format.h"

#include "messages/codec.h"
#include "messages/crypto/cipher.h"
#include "messages/crypto/hashes.h"
#include "messages/encoding/crc32c.h"
#include "messages/key_wrap.h"

namespace dfs {

namespace {

constexpr std::string_view kPackMagic = "ZPK1";
constexpr std::string_view kZeroNonce("\0\0\0\0\0\0\0\0\0\0\0\0", kNonceBytes);

struct PackTable {
  std::vector<PackEntry> entries;
  DFS_FIELDS(entries)
};

void append_big_endian(std::string& to, uint64_t number, size_t bytes) {
  while (bytes-- > 0) to.push_back(static_cast<char>(number >> (8 * bytes)));
}

void append_sealed(std::string& pack, std::string_view pack_key, std::string_view bytes) {
  const PackMember member = member_at(pack_key, pack.size(), bytes.size());
  pack.resize(member.stored().end());
  uint8_t* const out = reinterpret_cast<uint8_t*>(pack.data()) + member.offset;
  encrypt(Cipher::aes_256_gcm, member.key.bytes, kZeroNonce, {},
          reinterpret_cast<const uint8_t*>(bytes.data()), bytes.size(), out, out + bytes.size());
}

Error not_a_pack() {
  return {Code::corrupt, "the object does not begin with the table of a pack"};
}

}  // namespace

SealedPack seal_pack(std::string_view key, const std::vector<PackItem>& items) {
  PackTable table;
  size_t size = kPackHeaderBytes + kTagBytes;
  for (const PackItem& item : items) {
    PackEntry& entry = table.entries.emplace_back(item.entry);
    entry.length = item.bytes.size();
    entry.crc32c = crc32c(item.bytes);
    size += entry.length + kTagBytes;
  }
  const std::string encoded = encode(table);
  SealedPack pack;
  pack.bytes.reserve(size + encoded.size());
  pack.bytes += kPackMagic;
  append_big_endian(pack.bytes, encoded.size() + kTagBytes, 4);
  append_sealed(pack.bytes, key, encoded);
  for (const PackItem& item : items) {
    pack.offsets.push_back(pack.bytes.size());
    append_sealed(pack.bytes, key, item.bytes);
  }
  return pack;
}

PackMember member_at(std::string_view pack_key, uint64_t offset, uint64_t length) {
  std::string place = "zdfs pack member";
  append_big_endian(place, offset, 8);
  return {offset, length, Blob{hmac_sha256(pack_key, place)}};
}

Result<std::string> open_member(const PackMember& member, std::string_view stored) {
  std::string bytes(member.length, '\0');
  const auto* const in = reinterpret_cast<const uint8_t*>(stored.data());
  if (stored.size() == member.stored().length &&
      decrypt(Cipher::aes_256_gcm, member.key.bytes, kZeroNonce, {}, in, bytes.size(),
              in + bytes.size(), reinterpret_cast<uint8_t*>(bytes.data()))) {
    return bytes;
  }
  return Error{Code::corrupt, "the bytes at offset " + std::to_string(member.offset) +
                                  " of a pack are not those that were sealed there"};
}

uint64_t proof_of_member(std::string_view secret, ObjectId member) {
  std::string claim = "zdfs proof of a member";
  append_big_endian(claim, member, 8);
  uint64_t proof = 0;
  for (const char byte : hmac_sha256(secret, claim).substr(0, sizeof proof)) {
    proof = proof << 8 | static_cast<uint8_t>(byte);
  }
  return proof;
}

std::string transit_key_of(std::string_view secret) {
  return secret.empty() ? std::string() : hmac_sha256(secret, "zdfs transit key of packs 1");
}

SealingKeys transit_keys_of(const SealingKeys& secrets) {
  SealingKeys keys = transit_key_of(secrets.present());
  for (const std::string& other : secrets.others()) keys.learn(transit_key_of(other));
  return keys;
}

// No key of a pool has the id 0.
bool is_in_transit(const Blob& pack_key) {
  return pack_key.bytes.size() == kWrapBytes + kKeyBytes && wrapped_with(pack_key.bytes) == 0;
}

Blob into_transit(const std::string& transit_key, ObjectId pack, const Blob& bare,
                  const RandomBytes& random) {
  return {wrap({0, transit_key}, object_key_purpose(pack), bare.bytes, random)};
}

Result<Blob> out_of_transit(const SealingKeys& transit_key, ObjectId pack, const Blob& wrapped) {
  if (transit_key.present().size() == kKeyBytes) {
    Result<std::string> bare = unwrap({0, transit_key.present(), transit_key.others()},
                                      object_key_purpose(pack), wrapped.bytes);
    if (bare) return Blob{std::move(*bare)};
  }
  return Error{Code::corrupt,
               "the key of the pack is not the one that was planned for it; give every head the "
               "same sealing.key"};
}

Result<bool> end_transit(const SealingKeys& transit_key, StoredPack& pack) {
  if (!is_in_transit(pack.key)) return false;
  DFS_VALUE(pack.key, out_of_transit(transit_key, pack.object.layout.object, pack.key));
  return true;
}

Result<uint64_t> end_of_table(std::string_view header) {
  if (header.size() < kPackHeaderBytes || !header.starts_with(kPackMagic)) return not_a_pack();
  uint64_t length = 0;
  for (const char byte : header.substr(kPackMagic.size(), 4)) {
    length = length << 8 | static_cast<uint8_t>(byte);
  }
  if (length < kTagBytes || length > kBodyBytesMax) return not_a_pack();
  return kPackHeaderBytes + length;
}

Result<std::vector<PlacedEntry>> open_table(std::string_view pack_key, std::string_view beginning) {
  DFS_VALUE(uint64_t offset, end_of_table(beginning));
  const uint64_t stored = offset - kPackHeaderBytes;
  DFS_VALUE(const std::string encoded,
            open_member(member_at(pack_key, kPackHeaderBytes, stored - kTagBytes),
                        beginning.substr(kPackHeaderBytes, stored)));
  Result<PackTable> table = decode<PackTable>(encoded);
  if (!table || table->entries.size() > kPackMembersMax) return not_a_pack();
  std::vector<PlacedEntry> placed;
  for (PackEntry& entry : table->entries) {
    const uint64_t length = entry.length;
    if (length == 0 || length > kMemberBytesMax) return not_a_pack();
    placed.push_back({offset, std::move(entry)});
    offset += length + kTagBytes;
  }
  return placed;
}

}  // namespace dfs
