// Any bytes as a body in the framing "aws-chunked". The result must not depend on where the input
// is cut, and the content is never longer than announced.
#include <cstdint>

#include "actors/gateway/s3/chunks.h"

namespace {

using dfs::gateway::s3::ChunkDecoder;

struct ChunksRead {
  std::string content;
  std::vector<std::pair<size_t, std::string>> ends;
  std::map<std::string, std::string> trailers;
  std::string error;
  bool operator==(const ChunksRead&) const = default;
};

ChunksRead read_chunks(std::string_view body, uint64_t announced, bool is_signed, size_t step) {
  ChunkDecoder decoder(announced, is_signed);
  ChunksRead read;
  dfs::Result<void> result;
  for (size_t at = 0; result && at < body.size(); at += step) {
    dfs::gateway::s3::Decoded piece;
    result = decoder.add(body.substr(at, step), piece);
    for (const auto& [offset, signature] : piece.ends) {
      DFS_ASSERT(is_signed && offset <= piece.bytes.size());
      read.ends.emplace_back(read.content.size() + offset, signature);
    }
    read.content += piece.bytes;
    DFS_ASSERT(read.content.size() <= announced);
  }
  if (result) result = decoder.finish();
  if (!result) read.error = result.error().text;
  if (result) DFS_ASSERT(read.content.size() == announced);
  // No byte is left without a signature.
  if (result && is_signed) DFS_ASSERT(!read.ends.empty() && read.ends.back().first == announced);
  read.trailers = decoder.trailers();
  DFS_ASSERT(read.trailers.size() <= ChunkDecoder::kTrailerLinesMax);
  return read;
}

}  // namespace

// The first three bytes are flags, the announced size, and the size of the pieces.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size < 3) return 0;
  const bool is_signed = (data[0] & 1) != 0;
  uint64_t announced = data[1];
  // Chance alone finds neither this word, nor a signed chunk long enough to have a successor.
  std::string body;
  for (size_t i = 3; i < size; ++i) {
    body += data[i] == '$' ? ";chunk-signature=" : std::string(1, static_cast<char>(data[i]));
  }
  const bool long_chunk = data[0] == 0xff;
  if (long_chunk) {
    body.insert(0, "2000;chunk-signature=a\r\n" + std::string(0x2000, 'x'));
    announced += 0x2000;
  }
  const ChunksRead whole = read_chunks(body, announced, is_signed, body.size());
  DFS_ASSERT(whole == read_chunks(body, announced, is_signed, data[2] + (long_chunk ? 999 : 2)));
  if (!long_chunk) DFS_ASSERT(whole == read_chunks(body, announced, is_signed, 1));
  return 0;
}
