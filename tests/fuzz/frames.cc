// The readers of compressed objects and of members of packs. The input is the sizes, a page of the
// index, and the frames.
#include "messages/frames/frames.h"

#include "messages/crypto/cipher.h"
#include "messages/encoding/crc32c.h"
#include "messages/packs/pack_format.h"

namespace {

using namespace dfs;

// The page gets its right checksum, so that the rest of the reader runs.
void read_any_object(std::string_view input) {
  const auto number = [&](size_t at) -> uint64_t {
    return static_cast<uint8_t>(input[at]) << 12 | static_cast<uint8_t>(input[at + 1]);
  };
  const Compression sizes{Compression::kZstd, number(0), input.size()};
  if (sizes.invalid() != nullptr) return;
  std::string index(input.substr(4, FramePage::place(sizes, 0).length - 4));
  const std::string_view frames = input.substr(4 + index.size());
  const uint32_t sum = crc32c(index);
  for (int shift = 24; shift >= 0; shift -= 8) index += static_cast<char>(sum >> shift);
  const Result<FramePage> page = FramePage::parse(sizes, 0, index);
  if (!page) return;
  const uint64_t offset = number(2) % sizes.plain_bytes;
  const FileRange wanted{offset, std::min(sizes.plain_bytes - offset, 2 * kFrameBytes)};
  const FileRange stored = page->stored(wanted);
  DFS_ASSERT(stored.length > 0 && stored.end() <= frames.size());
  const Result<std::string> got = page->expand(wanted, frames.substr(stored.offset, stored.length));
  DFS_ASSERT(!got || got->size() == wanted.length);
}

void damage_good_frame(std::string_view input) {
  const std::string content = std::string(input).append(input);
  std::optional<std::string> frame = compress_frame(content);
  if (!frame) return;
  (*frame)[crc32c(input) % frame->size()] ^= input[0];
  std::string out(content.size(), '\0');
  DFS_ASSERT(expand_frame(*frame, out.data(), out.size()) ? out == content : input[0] != 0);
}

// A client has the key of its own pack. So it can give any frames the right tags.
void read_any_member(std::string_view input) {
  const auto byte = [&](size_t at) -> uint32_t { return static_cast<uint8_t>(input[at]); };
  std::string stored(input.substr(4));
  const auto size = static_cast<uint32_t>(stored.size());
  const uint64_t length = byte(0) << 9 | byte(1);
  MemberFrames frames{size};
  if (length > kFrameBytes) frames = {byte(2), size - byte(2)};
  if (length == 0 || !are_frames_of(length, frames)) return;
  const PackMember member = member_at(std::string(kKeyBytes, 'k'), 0, length, frames);
  stored.resize(member.stored().length);
  PartCipher(Cipher::aes_256_gcm, member.key.bytes, 0, true)
      .seal({}, reinterpret_cast<uint8_t*>(stored.data()), size);
  const uint64_t offset = length * byte(3) / 256;
  const FileRange wanted{offset, length - offset};
  const FileRange range = stored_range(member, wanted);
  DFS_ASSERT(range.end() <= stored.size());
  const auto got = open_member(member, wanted, stored.substr(range.offset, range.length));
  DFS_ASSERT(!got || got->size() == wanted.length);
}

void damage_good_pack(std::string_view input) {
  const std::string key(kKeyBytes, 'k');
  const std::string content = std::string(input).append(input);
  SealedPack pack = seal_pack(key, {{{}, content}}, PackFormat::compressed);
  pack.bytes[crc32c(input) % pack.bytes.size()] ^= input[0];
  const Result<std::vector<PlacedEntry>> table = open_table(key, pack.bytes);
  DFS_ASSERT(table || input[0] != 0);
  if (!table) return;
  const auto& [offset, entry] = table->at(0);
  const auto got =
      open_member(member_at(key, offset, entry.length, entry.frames), pack.bytes.substr(offset));
  DFS_ASSERT(got ? *got == content : input[0] != 0);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  if (size < 4) return 0;
  read_any_object(input);
  damage_good_frame(input);
  read_any_member(input);
  damage_good_pack(input);
  return 0;
}
