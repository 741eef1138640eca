// What is in the sink already: of an interrupted download, or of this one, read back.
#include <algorithm>
#include <cstdio>

#include "actors/client/transfers/download.h"
#include "messages/encoding/crc32c.h"

namespace dfs {

namespace {

// Without its times, which may be set while the content stays.
std::string content_id(const InodeInfo& info) {
  std::string id;
  for (const uint64_t number : {info.ino, info.object, info.version, uint64_t{info.crc32c}}) {
    id += std::to_string(number) + " ";
  }
  return id;
}

}  // namespace

// The checksum of content that is in the sink, or fails where it is shorter.
Task<Result<uint32_t>> Download::read_back(uint64_t offset, uint64_t length) {
  auto crc = std::make_shared<uint32_t>(0);
  DFS_AWAIT_OK(call_sink([crc, offset, length](Sink& sink) -> Result<void> {
    std::string bytes(std::min<uint64_t>(length, kPartBytes), '\0');
    for (uint64_t done = 0; done < length;) {
      const size_t wanted = std::min<uint64_t>(bytes.size(), length - done);
      const Result<size_t> got = sink.read(offset + done, bytes.data(), wanted);
      if (!got) return got.error();
      if (*got != wanted)
        return {Code::local_io, "the local file is shorter than what was written"};
      *crc = crc32c_combine(*crc, crc32c(std::string_view(bytes).substr(0, wanted)), wanted);
      done += wanted;
    }
    return {};
  }));
  co_return *crc;
}

// Takes what an interrupted download of the same content has noted. It is believed when it is read.
Task<void> Download::take_up() {
  if (!notes_.worth_it(info_.size)) co_return;
  TransferBegun begun{path_, content_id(info_), info_.size};
  std::optional<Unfinished> unfinished = DFS_AWAIT(notes_.take_up(begun));
  if (unfinished && !unfinished->blocks.empty()) {
    notes_.resumed(unfinished->done_bytes());
    for (BlockDone& block : unfinished->blocks) kept_[block.index] = std::move(block);
    sink_->keep(true);
    co_return;
  }
  DFS_AWAIT(notes_.begin(std::move(begun), {}));
}

// Whether the block was moved by an interrupted download and is still what it was.
Task<bool> Download::is_there(uint32_t block) {
  const auto noted = kept_.find(block);
  if (noted == kept_.end()) co_return false;
  const uint64_t length = content_length(block_length(block));
  const Result<uint32_t> crc =
      DFS_AWAIT(read_back(content_length(block * info_.block_bytes), length));
  if (!crc || *crc != noted->second.crc32c) co_return false;
  block_crcs_[block] = *crc;
  bytes_resumed_ += length;
  arrived_ += block_length(block);
  transfer_.progressed(block_length(block));
  transfer_.changed.notify();
  co_return true;
}

// All of it, from the disk: what was written there is not believed.
Task<Result<void>> Download::verify(SinkCall rest, uint32_t crc) {
  DFS_AWAIT_OK(call_sink([rest = std::move(rest)](Sink& sink) -> Result<void> {
    if (rest) DFS_CHECK(rest(sink));
    return sink.settle();
  }));
  DFS_AWAIT_VALUE(const uint32_t read, read_back(0, wanted_bytes()));
  if (read == crc) co_return Result<void>();
  char sums[64];
  std::snprintf(sums, sizeof sums, "%08x instead of %08x", read, crc);
  co_return Error{Code::corrupt,
                  "what was written here of " + path_ + " reads back with the checksum " + sums +
                      "; nothing was kept. The local disk or memory is at fault",
                  {{"path", path_}}};
}

}  // namespace dfs
