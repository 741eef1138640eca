// Compressed frames with their index, and encrypted frames.
#include "messages/frames/frames.h"

#include <doctest/doctest.h>

#include <random>

#include "messages/crypto/cipher.h"
#include "messages/encoding/raw_bytes.h"

namespace dfs {
namespace {

// Each third frame does not shrink.
std::string mixed_frames(size_t size) {
  std::mt19937 random(1);
  std::string bytes(size, 'x');
  for (size_t i = 0; i < size; i += i / kFrameBytes % 3 == 1 ? 1 : 512)
    bytes[i] = static_cast<char>(random());
  return bytes;
}

struct FramedObject {
  explicit FramedObject(size_t size) : content(mixed_frames(size)) {
    const FramedBytes framed = compress_frames(content);
    FrameIndexWriter index;
    for (const uint32_t length : framed.lengths) index.add(length);
    bytes = framed.bytes + std::move(index).finish();
    sizes = {Compression::kZstd, size, bytes.size()};
  }
  std::string stored(FileRange range) const { return bytes.substr(range.offset, range.length); }
  Result<FramePage> page(uint64_t number) const {
    return FramePage::parse(sizes, number, stored(FramePage::place(sizes, number)));
  }
  Result<std::string> read(FileRange range) const {
    DFS_VALUE(const FramePage own, page(range.offset / kPageContentBytes));
    return own.expand(range, stored(own.stored(range)));
  }

  std::string content;
  std::string bytes;
  Compression sizes;
};

}  // namespace

TEST_SUITE("messages") {
  TEST_CASE("frames: each range of a compressed object has its content") {
    for (const size_t size :
         {size_t{100}, kFrameBytes, 3 * kFrameBytes + 1, kPageContentBytes + 9}) {
      const FramedObject object(size);
      REQUIRE(object.sizes.invalid() == nullptr);
      std::mt19937 random(2);
      for (int i = 0; i < 50; ++i) {
        const uint64_t offset = i == 0 ? size - 1 : random() % size;
        const uint64_t length = std::min({1 + random() % (3 * kFrameBytes), size - offset,
                                          kPageContentBytes - offset % kPageContentBytes});
        CHECK((*object.read({offset, length}) == object.content.substr(offset, length)));
      }
    }
  }

  TEST_CASE("frames: what does not shrink stays as it is, and a read takes only its own bytes") {
    const FramedObject object(3 * kFrameBytes);
    CHECK(compress_frames(object.content.substr(kFrameBytes, kFrameBytes)).bytes.empty());
    CHECK(object.page(0)->stored({kFrameBytes + 10, 4096}).length == 4096);
    CHECK(object.page(0)->is_stored_plain({kFrameBytes + 10, 4096}));
    CHECK_FALSE(object.page(0)->is_stored_plain({kFrameBytes - 1, 2}));
  }

  TEST_CASE("frames: no changed bit of a frame or of the index gives other content") {
    FramedObject object(20'000);
    size_t refused = 0;
    for (size_t bit = 0; bit < object.bytes.size() * 8; ++bit) {
      object.bytes[bit / 8] ^= static_cast<char>(1 << bit % 8);
      const Result<std::string> got = object.read({0, 20'000});
      refused += got.code() == Code::corrupt ? 1 : 0;
      CHECK((!got || *got == object.content));
      object.bytes[bit / 8] ^= static_cast<char>(1 << bit % 8);
    }
    CHECK(refused > object.bytes.size() * 7);
  }

  TEST_CASE("frames: a frame with more or less content than its place is damaged") {
    std::string out(kFrameBytes, '\0');
    for (const size_t size : {kFrameBytes - 1, 100 * kFrameBytes}) {
      const std::string frame = *compress_frame(std::string(size, 'x'));
      CHECK(expand_frame(frame, out.data(), out.size()).code() == Code::corrupt);
    }
  }

  TEST_CASE("frames: an encrypted frame opens alone, and only at its place") {
    constexpr size_t kStep = kSealedFrameBytes - kTagBytes;
    const std::string content = mixed_frames(2 * kStep + 5);
    for (const Cipher kind : {Cipher::aes_256_gcm, Cipher::chacha20_poly1305}) {
      const PartCipher cipher(kind, std::string(kKeyBytes, 'k'), 7, true);
      std::string stored = content;
      stored.resize(sealed_bytes(content.size(), kSealedFrameBytes));
      cipher.seal({1, 2}, bytes_of(stored), content.size());
      std::string out(content.size(), '\0');
      CHECK(cipher.open({1, 2}, bytes_of(stored), stored.size(), bytes_of(out)));
      CHECK((out == content));
      const auto opens_second_at = [&](PartPlace place) {
        return cipher.open(place, bytes_of(stored) + kSealedFrameBytes, kSealedFrameBytes,
                           bytes_of(out));
      };
      CHECK(opens_second_at({1, 2, 1}));
      CHECK((out.substr(0, kStep) == content.substr(kStep, kStep)));
      CHECK_FALSE(opens_second_at({1, 2, 0}));
      CHECK_FALSE(opens_second_at({1, 3, 1}));
    }
  }
}

}  // namespace dfs
