#include "actors/client/trees/local/pack_batches.h"

#include <algorithm>

#include "messages/doors/packs.h"

namespace dfs::trees {

namespace {

constexpr uint64_t kOwnPackBytesMin = 128 * 1024;

std::string_view remote_directory(const Move* move) {
  return std::string_view(move->remote).substr(0, move->remote.rfind('/'));
}

}  // namespace

bool fits_into_pack(const Move& move) {
  return move.bytes > kTinyBytesMax && move.bytes <= kPackedFileBytesMax;
}

bool is_worth_a_pack(const MoveBatch& batch) {
  uint64_t bytes = 0;
  for (const Move* move : batch) bytes += move->bytes;
  return batch.size() > 1 && bytes >= kOwnPackBytesMin;
}

std::deque<MoveBatch> batches_for_packs(const MoveBatch& moves, bool by_directory) {
  MoveBatch ordered = moves;
  if (by_directory) std::ranges::stable_sort(ordered, {}, remote_directory);
  std::deque<MoveBatch> batches;
  uint64_t bytes = 0;
  size_t path_bytes = 0;
  for (const Move* move : ordered) {
    const bool fits =
        !batches.empty() && batches.back().size() < kPackedFilesMax &&
        bytes + move->bytes <= kPackBytes &&
        path_bytes + move->remote.size() <= kPackPathBytesMax &&
        (!by_directory || remote_directory(move) == remote_directory(batches.back().front()));
    if (!fits) {
      batches.emplace_back();
      bytes = path_bytes = 0;
    }
    batches.back().push_back(move);
    bytes += move->bytes;
    path_bytes += move->remote.size();
  }
  return batches;
}

}  // namespace dfs::trees
