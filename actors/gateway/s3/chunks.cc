#include "actors/gateway/s3/chunks.h"

#include <algorithm>

#include "actors/gateway/http/text.h"
#include "actors/gateway/s3/formats/errors.h"

namespace dfs::gateway::s3 {

namespace {

Error bad_chunks(const std::string& why) {
  return fault("IncompleteBody", "the chunks of the body are not valid: " + why);
}

}  // namespace

Result<void> ChunkDecoder::add(std::string_view bytes, Decoded& out) {
  while (!bytes.empty()) {
    if (next_ == Next::content) {
      const std::string_view content = bytes.substr(0, left_in_chunk_);
      out.bytes += content;
      bytes.remove_prefix(content.size());
      left_in_chunk_ -= content.size();
      if (left_in_chunk_ == 0) next_ = Next::end_of_chunk;
      continue;
    }
    const auto [line, rest] = cut_at(bytes, '\n');
    if (line_.size() + line.size() > kLineBytesMax) return bad_chunks("a line is too long");
    line_ += line;
    if (line.size() == bytes.size()) break;
    bytes = rest;
    DFS_CHECK(take_line(std::exchange(line_, {}), out));
  }
  return {};
}

Result<void> ChunkDecoder::take_line(std::string_view line, Decoded& out) {
  if (next_ == Next::header) return take_header(trimmed(line), out);
  if (next_ == Next::end_of_chunk) {
    if (line != "\r") return bad_chunks("a chunk does not end where its size says");
    if (signed_) out.ends.push_back({out.bytes.size(), signature_});
    next_ = Next::header;
    return {};
  }
  // Some SDKs put empty lines between the trailers.
  if (++trailer_lines_ > kTrailerLinesMax) return bad_chunks("there are too many trailers");
  const auto [name, value] = cut_at(trimmed(line), ':');
  if (name.empty() || trailers_.emplace(lower_case(name), trimmed(value)).second) return {};
  return bad_chunks("a trailer is there twice");
}

Result<void> ChunkDecoder::take_header(std::string_view line, Decoded& out) {
  const auto [digits, extension] = cut_at(line, ';');
  const auto [name, signature] = cut_at(extension, '=');
  const std::optional<uint64_t> size = whole_number(digits, 16);
  if (!size) return bad_chunks("a size is no hex number");
  if (name != (signed_ ? "chunk-signature" : "")) {
    return bad_chunks("their signatures do not fit x-amz-content-sha256");
  }
  if (*size > left_ || (*size == 0 && left_ > 0)) {
    return bad_chunks("their sizes do not add up to x-amz-decoded-content-length");
  }
  if (signed_ && *size < std::min(left_, kSignedChunkBytesMin)) {
    return fault("InvalidChunkSizeError", "only the last chunk may have fewer than 8192 bytes");
  }
  signature_ = signature;
  left_ -= *size;
  left_in_chunk_ = *size;
  next_ = *size > 0 ? Next::content : Next::trailer;
  if (*size == 0 && signed_) out.ends.push_back({out.bytes.size(), signature_});
  return {};
}

Result<void> ChunkDecoder::finish() const {
  if (next_ == Next::trailer && line_.empty()) return {};
  return bad_chunks("the body ends too early");
}

}  // namespace dfs::gateway::s3
