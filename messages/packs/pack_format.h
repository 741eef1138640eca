// The bytes of a pack (doors/packs.h).
//
//   "ZPK1" | length of the table, 4 bytes, big-endian | table | member | member | …
//
// The table is a msgpack map whose `entries` has a PackEntry for each member. AES-256-GCM encrypts
// the table and each member, with a nonce of zeros; the tag follows, and counts in the length of
// the table. Each has a key of its own: HMAC-SHA256 with the key of the pack, of "zdfs pack member"
// and its offset as 8 bytes, big-endian. So the key of one member opens nothing else.
//
// A member may have the frames of a compressed object (frames/frames.h). Its entry and the heads
// then have their lengths, so no index follows. Its key encrypts them like the first part of a
// framed object with the number 0 (crypto/cipher.h). A pack with such a member begins with "ZPK2".
// Before its encryption, the table is then the length of the map in 4 bytes, and the map as one
// frame.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "messages/doors/packs.h"
#include "messages/feature_levels.h"
#include "messages/sealing_keys.h"
#include "messages/secure_random.h"

namespace dfs {

// A member before it is sealed, or after it was opened.
struct PackItem {
  PackEntry entry;  // seal_pack() sets `length`, `crc32c` and `frames`
  std::string bytes;
};

enum class PackFormat : uint8_t {
  plain,
  framed,      // a member above 64 KiB gets frames
  compressed,  // so does each member that shrinks
};

struct SealedPack {
  std::string bytes;
  std::vector<uint64_t> offsets;  // of the members
  std::vector<FramedMember> framed = {};
};

struct PlacedEntry {
  uint64_t offset = 0;
  PackEntry entry;
};

inline constexpr size_t kPackHeaderBytes = 8;

// `key` has kKeyBytes, and must never seal another pack.
SealedPack seal_pack(std::string_view key, const std::vector<PackItem>& items,
                     PackFormat format = PackFormat::plain);

PackMember member_at(std::string_view pack_key, uint64_t offset, uint64_t length,
                     MemberFrames frames = {});
// `stored` has the range PackMember::stored() of the pack. `corrupt` if the tag is wrong.
Result<std::string> open_member(const PackMember& member, std::string_view stored);
// The range of the pack that `wanted` needs. That is a range of the content, and is not empty. The
// frames must pass are_frames_of().
FileRange stored_range(const PackMember& member, FileRange wanted);
// `stored` has that range.
Result<std::string> open_member(const PackMember& member, FileRange wanted,
                                std::string_view stored);

// PackEntry::proof. Clients write tables too, but only the heads have the secret, and no user can
// open a table of theirs.
uint64_t proof_of_member(std::string_view secret, ObjectId member);

// The data port may be plain. So in a cluster with keys, the key of a pack passes it only wrapped:
// with the key of an encrypted pool, or else with the transit key, which heads and nodes have.
// That needs kServersLevel.
std::string transit_key_of(std::string_view secret);      // empty if `secret` is
SealingKeys transit_keys_of(const SealingKeys& secrets);  // one for each, to open
bool is_in_transit(const Blob& pack_key);
Blob into_transit(const std::string& transit_key, ObjectId pack, const Blob& bare,
                  const RandomBytes& random);
// `corrupt` if another transit key has wrapped it, or if it belongs to another pack.
Result<Blob> out_of_transit(const SealingKeys& transit_key, ObjectId pack, const Blob& wrapped);
// Gives the pack the key that the log is to have. False if it has that already.
Result<bool> end_transit(const SealingKeys& transit_key, StoredPack& pack);

// Where the table ends, by the first kPackHeaderBytes of a pack.
Result<uint64_t> end_of_table(std::string_view header);
// `beginning` has the pack at least up to the end of its table.
Result<std::vector<PlacedEntry>> open_table(std::string_view pack_key, std::string_view beginning);

}  // namespace dfs
