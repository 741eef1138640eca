// The bytes of a compressed object, before its encryption (actors/client/frames.md). This is a
// format on disk, so it never changes. Numbers are big-endian.
//
//   frame … | page …
//   page:  offset of its first frame u64 | (stored length − 1) u16 for each frame | CRC-32C u32
//
// A frame has 64 KiB of content; the last one may have less. It is a frame of zstd with a checksum
// if it is shorter than its content. Otherwise it is that content. A page of the index describes
// 256 frames. Its checksum begins with the number of the page as its first value.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "messages/doors/slices.h"
#include "messages/result.h"

namespace dfs {

// Nothing unless it saves a sixteenth. `tries_first`: a sample decides whether the work pays.
std::optional<std::string> compress_frame(std::string_view content, bool tries_first = true);
// Writes exactly `size` bytes, and allocates nothing that depends on `stored`. Error: `corrupt`.
Result<void> expand_frame(std::string_view stored, char* out, size_t size);

struct FramedBytes {
  std::string bytes;              // empty if no frame has shrunk
  std::vector<uint32_t> lengths;  // as stored
};
// The same content gives the same bytes.
FramedBytes compress_frames(std::string_view content);

class FrameIndexWriter {
 public:
  void add(uint32_t stored_length);
  std::string finish() &&;

 private:
  void end_page();

  std::string bytes_;
  uint64_t frames_ = 0;
  uint64_t offset_ = 0;
};

// A page of the index. It finds and expands any range of its 16 MiB of content.
class FramePage {
 public:
  // `object` must be valid, and have this page.
  static FileRange place(const Compression& object, uint64_t number);
  static Result<FramePage> parse(const Compression& object, uint64_t number,
                                 std::string_view bytes);

  // The stored bytes that this range needs. It is not empty.
  FileRange stored(FileRange content) const;
  bool is_stored_plain(FileRange content) const;
  // `bytes` are those of stored(content). Error: `corrupt`.
  Result<std::string> expand(FileRange content, std::string_view bytes) const;

 private:
  struct Frame {
    FileRange content;
    FileRange stored;
    bool is_plain() const { return content.length == stored.length; }
  };
  Frame frame_at(uint64_t content_offset) const;

  FileRange content_;
  uint64_t begin_ = 0;             // of its stored bytes
  std::vector<uint32_t> offsets_;  // from there: of each frame, and of the end
};

}  // namespace dfs
