// Takes the framing "aws-chunked" off a body. It checks the form, and leaves signatures to others.
//
//   SIZE[;chunk-signature=HEX] CRLF  bytes CRLF  …  0[;chunk-signature=HEX] CRLF  trailers  CRLF
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "messages/result.h"

namespace dfs::gateway::s3 {

struct Decoded {
  struct ChunkEnd {
    size_t offset = 0;  // in `bytes`
    std::string signature;
  };
  std::string bytes;
  std::vector<ChunkEnd> ends = {};  // of signed chunks
};

class ChunkDecoder {
 public:
  static constexpr size_t kLineBytesMax = 256;
  static constexpr size_t kTrailerLinesMax = 8;
  static constexpr uint64_t kSignedChunkBytesMin = 8192;  // except for the last one

  // `size`: of the content, as the request announces it.
  ChunkDecoder(uint64_t size, bool is_signed) : left_(size), signed_(is_signed) {}

  // Takes the next bytes of the body, cut anywhere, and appends to `out`.
  Result<void> add(std::string_view bytes, Decoded& out);
  Result<void> finish() const;  // at the end of the body
  const std::map<std::string, std::string>& trailers() const { return trailers_; }

 private:
  enum class Next : uint8_t { header, content, end_of_chunk, trailer };
  Result<void> take_line(std::string_view line, Decoded& out);
  Result<void> take_header(std::string_view line, Decoded& out);

  uint64_t left_;  // of the content, after the present chunk
  const bool signed_;
  Next next_ = Next::header;
  uint64_t left_in_chunk_ = 0;
  std::string line_;
  std::string signature_;
  size_t trailer_lines_ = 0;
  std::map<std::string, std::string> trailers_;
};

}  // namespace dfs::gateway::s3
