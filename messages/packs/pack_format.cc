#include "messages/packs/pack_format.h"

#include "messages/codec.h"
#include "messages/crypto/cipher.h"
#include "messages/crypto/hashes.h"
#include "messages/encoding/crc32c.h"
#include "messages/frames/frames.h"
#include "messages/key_wrap.h"

namespace dfs {

namespace {

constexpr std::string_view kPackMagic = "ZPK1";
constexpr std::string_view kFramedPackMagic = "ZPK2";
constexpr size_t kTableLengthBytes = 4;
constexpr uint64_t kBytesOfOneTag = kSealedFrameBytes - kTagBytes;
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

Error wrong_member(const PackMember& member) {
  return {Code::corrupt, "the bytes at offset " + std::to_string(member.offset) +
                             " of a pack are not those that were sealed there"};
}

PartCipher cipher_of_frames(const PackMember& member) {
  return {Cipher::aes_256_gcm, member.key.bytes, 0, true};
}

void append_framed(std::string& pack, const PackMember& member, std::string_view frames) {
  pack += frames;
  pack.resize(member.stored().end());
  uint8_t* const own = reinterpret_cast<uint8_t*>(pack.data()) + member.offset;
  cipher_of_frames(member).seal({}, own, frames.size());
}

FramedBytes frames_of_member(std::string_view content, PackFormat format) {
  if (format == PackFormat::compressed) {
    FramedBytes smaller = compress_frames(content);
    if (!smaller.bytes.empty()) return smaller;
  }
  FramedBytes plain;
  if (format == PackFormat::plain || content.size() <= kFrameBytes) return plain;
  for (size_t offset = 0; offset < content.size(); offset += kFrameBytes)
    plain.lengths.push_back(static_cast<uint32_t>(content.substr(offset, kFrameBytes).size()));
  return plain;
}

// The index that an object with these frames has.
FramePage index_of_member(const PackMember& member) {
  FrameIndexWriter writer;
  Compression sizes{Compression::kZstd, member.length, index_bytes_for(member.length)};
  for (const uint32_t length : member.frames) {
    writer.add(length);
    sizes.bytes += length;
  }
  Result<FramePage> page = FramePage::parse(sizes, 0, std::move(writer).finish());
  DFS_ASSERT(page.ok());
  return std::move(*page);
}

// A tag proves only all of its bytes.
FileRange with_whole_tags(const PackMember& member, FileRange frames) {
  const uint64_t begin = frames.offset / kBytesOfOneTag * kSealedFrameBytes;
  const uint64_t end = (frames.end() + kBytesOfOneTag - 1) / kBytesOfOneTag * kSealedFrameBytes;
  return {member.offset + begin, std::min(end, member.stored().length) - begin};
}

uint64_t table_length_in(std::string_view bytes) {
  uint64_t length = 0;
  for (const char byte : bytes.substr(0, kTableLengthBytes))
    length = length << 8 | static_cast<uint8_t>(byte);
  return length;
}

std::string compress_table(const std::string& encoded) {
  std::string stored;
  append_big_endian(stored, encoded.size(), kTableLengthBytes);
  return stored + compress_frame(encoded, false).value_or(encoded);
}

Result<std::string> expand_table(std::string_view stored) {
  const uint64_t length = table_length_in(stored);
  if (stored.size() < kTableLengthBytes || length > kBodyBytesMax) return not_a_pack();
  stored.remove_prefix(kTableLengthBytes);
  if (stored.size() == length) return std::string(stored);
  std::string encoded(length, '\0');
  DFS_CHECK(expand_frame(stored, encoded.data(), length));
  return encoded;
}

}  // namespace

SealedPack seal_pack(std::string_view key, const std::vector<PackItem>& items, PackFormat format) {
  PackTable table;
  std::vector<std::string> shrunk;  // empty: the bytes of the item stay
  size_t size = kPackHeaderBytes + kTagBytes;
  bool has_frames = false;
  for (const PackItem& item : items) {
    FramedBytes framed = frames_of_member(item.bytes, format);
    PackEntry& entry = table.entries.emplace_back(item.entry);
    entry.length = item.bytes.size();
    entry.crc32c = crc32c(item.bytes);
    entry.frames = std::move(framed.lengths);
    shrunk.push_back(std::move(framed.bytes));
    size += bytes_in_pack(entry.length, entry.frames);
    has_frames = has_frames || !entry.frames.empty();
  }
  const std::string encoded = has_frames ? compress_table(encode(table)) : encode(table);
  SealedPack pack;
  pack.bytes.reserve(size + encoded.size());
  pack.bytes += has_frames ? kFramedPackMagic : kPackMagic;
  append_big_endian(pack.bytes, encoded.size() + kTagBytes, kTableLengthBytes);
  append_sealed(pack.bytes, key, encoded);
  for (size_t i = 0; i < items.size(); ++i) {
    const PackEntry& entry = table.entries[i];
    const uint64_t offset = pack.offsets.emplace_back(pack.bytes.size());
    if (entry.frames.empty()) {
      append_sealed(pack.bytes, key, items[i].bytes);
      continue;
    }
    append_framed(pack.bytes, member_at(key, offset, entry.length, entry.frames),
                  shrunk[i].empty() ? items[i].bytes : shrunk[i]);
    pack.framed.push_back({offset, entry.frames});
  }
  return pack;
}

PackMember member_at(std::string_view pack_key, uint64_t offset, uint64_t length,
                     MemberFrames frames) {
  std::string place = "zdfs pack member";
  append_big_endian(place, offset, 8);
  return {offset, length, Blob{hmac_sha256(pack_key, place)}, std::move(frames)};
}

Result<std::string> open_member(const PackMember& member, std::string_view stored) {
  return open_member(member, {0, member.length}, stored);
}

FileRange stored_range(const PackMember& member, FileRange wanted) {
  if (member.frames.empty()) return member.stored();
  return with_whole_tags(member, index_of_member(member).stored(wanted));
}

Result<std::string> open_member(const PackMember& member, FileRange wanted,
                                std::string_view stored) {
  if (!are_frames_of(member.length, member.frames) ||
      stored.size() != stored_range(member, wanted).length) {
    return wrong_member(member);
  }
  std::string bytes(stored.size() - kTagBytes, '\0');
  const auto* const in = reinterpret_cast<const uint8_t*>(stored.data());
  auto* const out = reinterpret_cast<uint8_t*>(bytes.data());
  if (member.frames.empty()) {
    if (!decrypt(Cipher::aes_256_gcm, member.key.bytes, kZeroNonce, {}, in, bytes.size(),
                 in + bytes.size(), out)) {
      return wrong_member(member);
    }
    if (wanted.length < bytes.size()) return bytes.substr(wanted.offset, wanted.length);
    return bytes;
  }
  const FramePage index = index_of_member(member);
  const FileRange frames = index.stored(wanted);
  const PartPlace place{.frame = static_cast<uint32_t>(frames.offset / kBytesOfOneTag)};
  if (!cipher_of_frames(member).open(place, in, stored.size(), out)) return wrong_member(member);
  return index.expand(
      wanted, std::string_view(bytes).substr(frames.offset % kBytesOfOneTag, frames.length));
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
  const bool is_known = header.starts_with(kPackMagic) || header.starts_with(kFramedPackMagic);
  if (header.size() < kPackHeaderBytes || !is_known) return not_a_pack();
  const uint64_t length = table_length_in(header.substr(kPackMagic.size()));
  if (length < kTagBytes || length > kBodyBytesMax) return not_a_pack();
  return kPackHeaderBytes + length;
}

Result<std::vector<PlacedEntry>> open_table(std::string_view pack_key, std::string_view beginning) {
  DFS_VALUE(uint64_t offset, end_of_table(beginning));
  const uint64_t stored = offset - kPackHeaderBytes;
  DFS_VALUE(std::string encoded,
            open_member(member_at(pack_key, kPackHeaderBytes, stored - kTagBytes),
                        beginning.substr(kPackHeaderBytes, stored)));
  if (beginning.starts_with(kFramedPackMagic)) {
    DFS_VALUE(encoded, expand_table(encoded));
  }
  Result<PackTable> table = decode<PackTable>(encoded);
  if (!table || table->entries.size() > kPackMembersMax) return not_a_pack();
  std::vector<PlacedEntry> placed;
  for (PackEntry& entry : table->entries) {
    const uint64_t length = entry.length;
    if (length == 0 || length > kMemberBytesMax || !are_frames_of(length, entry.frames))
      return not_a_pack();
    placed.push_back({offset, std::move(entry)});
    offset += bytes_in_pack(length, placed.back().entry.frames);
  }
  return placed;
}

}  // namespace dfs
